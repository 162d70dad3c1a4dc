/// Computes how a reload would change the instances, and which scripts it would run. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

struct InstanceChange {
  enum class Kind : std::uint8_t { added, removed, changed };
  Kind kind = Kind::changed;
  /// The instance before and after the reload; null where it does not exist.
  const InstancePlan *before = nullptr;
  const InstancePlan *after = nullptr;
  /// VIPs such as "10.0.0.102/24", including excluded ones.
  std::vector<std::string> new_addresses = {};
  std::vector<std::string> lost_addresses = {};
  /// Paths, without arguments.
  std::vector<std::string> scripts = {};
  /// For an added instance: the removed one that had its name or one of its VIPs.
  const InstancePlan *replaces = nullptr;
  /// Whether it still exchanges adverts with peers that keep the previous settings; empty if the plans do not tell.
  std::optional<bool> keeps_peers = true;
  /// For unicast: the peers with which it no longer does.
  std::vector<std::string> lost_peers = {};

  /// Returns the instance that has had its VIPs so far, or null.
  const InstancePlan *predecessor() const { return before != nullptr ? before : replaces; }
};

/// Returns the paths of the notify scripts that an event of the instance runs.
std::vector<std::string> scripts_at(Event event, const InstancePlan &instance);

/// Returns whether this host has an address.
using IsOwnAddress = std::function<bool(const base::IpAddress &)>;

/// Unchanged instances are omitted. Both plans must outlive the result.
std::vector<InstanceChange> preview_reload(
    const Plan &before, const Plan &after, const IsOwnAddress &is_own = [](const base::IpAddress &) { return false; });

}  // namespace sempervivum::vrrp
