/// What operators have said and what holds until it is ended: which instances are held as a
/// reserve (`keepalivedctl failover`), and which take no part (`keepalivedctl maintenance on`).
///
/// Both outlive reloads, restarts and crashes; a reboot ends the holds. Pure.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/address.hpp"
#include "base/strong.hpp"

namespace sempervivum::vrrp {

struct StandingOrder {
  /// Empty: all there are and will be.
  std::string instance;
  /// "root (login anna)"
  std::string by;
  /// Seconds since 1970.
  double since = 0;
  /// When it ends by itself; 0: never.
  double until = 0;
  /// Of a hold: until another router has been master.
  bool awaits_other = false;
  /// Of a hold: the master that the instance follows, and the highest priority heard from it.
  std::optional<base::IpAddress> master{};
  base::Priority master_priority{};

  bool operator==(const StandingOrder &) const = default;
};

class StandingOrders {
 public:
  using List = std::vector<StandingOrder>;

  const List &held() const { return held_; }
  const List &maintenance() const { return maintenance_; }

  /// Each replaces what was said of the same instance. The maintenance of the whole node and that of an instance
  /// are kept side by side, and each has its own end.
  void hold(StandingOrder order);
  void maintain(StandingOrder order);
  /// Null: none.
  const StandingOrder *hold_of(std::string_view instance) const;
  /// The instance's own or the whole node's, whichever lasts longer.
  const StandingOrder *maintenance_of(std::string_view instance) const;
  bool maintains_node() const { return !maintenance_.empty() && maintenance_.front().instance.empty(); }

  // All of these return whether anything has changed.

  bool release(std::string_view instance);
  /// Empty: all of them.
  bool end_maintenance(std::string_view instance);
  /// What a reload removes has no orders, should it ever come back.
  bool retain(const std::function<bool(std::string_view instance)> &exists);
  /// Ends what has had its time at `now`.
  bool expire(double now);
  /// When expire() has something to do next; 0: never.
  double next_end() const;

  bool operator==(const StandingOrders &) const = default;

 private:
  List held_;
  List maintenance_;
};

}  // namespace sempervivum::vrrp
