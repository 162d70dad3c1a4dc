/// The lasting effects of operator commands: the instances that are held (`keepalivedctl failover`), and those in
/// maintenance (`keepalivedctl maintenance on`).
///
/// Both survive reloads, restarts and crashes; a reboot ends the holds. Pure.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/address.hpp"
#include "base/strong.hpp"

namespace sempervivum::vrrp {

struct InstanceOverride {
  /// Empty for the whole node, including instances that are added later.
  std::string instance;
  /// The operator, such as "root (login anna)".
  std::string by;
  /// Seconds since 1970.
  double since = 0;
  /// The time at which it expires; 0 for never.
  double until = 0;
  /// For a hold: the instance must not take over until another router has been master.
  bool awaits_other = false;
  /// For a hold: the master that the instance follows, and the highest priority received from it.
  std::optional<base::IpAddress> master{};
  base::Priority master_priority{};
  /// The command was given to this process, by the clock that it has seen since. That is not stored.
  bool is_given_here = false;

  bool operator==(const InstanceOverride &) const = default;
};

/// The new names of instances, by their old names.
using NewNames = std::map<std::string, std::string>;

/// Leaves a name that has no entry as it is.
void apply_new_name(const NewNames &names, std::string &name);

class InstanceOverrides {
 public:
  using List = std::vector<InstanceOverride>;

  const List &held() const { return held_; }
  const List &maintenance() const { return maintenance_; }

  /// Each function replaces the entry of the same instance. The maintenance of the whole node and that of an instance
  /// are separate entries, each with its own end.
  void hold(InstanceOverride entry);
  void maintain(InstanceOverride entry);
  /// Lets the entries follow their instances. One that takes the name of a removed instance does not get its entries.
  void rename(const NewNames &names);
  /// Returns null if the instance is not held.
  const InstanceOverride *hold_of(std::string_view instance) const;
  /// Returns the maintenance of the instance or of the whole node, whichever lasts longer; null if there is none.
  const InstanceOverride *maintenance_of(std::string_view instance) const;
  bool maintains_node() const { return !maintenance_.empty() && maintenance_.front().instance.empty(); }

  // All of these return whether anything has changed.

  bool release(std::string_view instance);
  /// An empty name ends all maintenance.
  bool end_maintenance(std::string_view instance);
  /// Drops the entries of instances that no longer exist, so that they do not apply if the name is used again.
  bool retain(const std::function<bool(std::string_view instance)> &exists);
  /// Ends the maintenance that has expired at `now`.
  bool expire(double now);
  /// Moves the times of the maintenance that was given to this process, so that a step of the clock keeps its length.
  void follow_clock(double step);
  /// Returns the time of the next expiry; 0 if there is none.
  double next_end() const;

  bool operator==(const InstanceOverrides &) const = default;

 private:
  List held_;
  List maintenance_;
};

}  // namespace sempervivum::vrrp
