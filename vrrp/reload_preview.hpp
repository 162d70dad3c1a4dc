/// What a reload would do to virtual routers, and which scripts it would run. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

struct InstanceChange {
  enum class Kind : std::uint8_t { added, removed, changed };
  Kind kind = Kind::changed;
  /// What it is called now, and after the reload; null: it is not there.
  const InstancePlan *before = nullptr;
  const InstancePlan *after = nullptr;
  /// "10.0.0.102/24", advertised or not.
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
};

/// Instances that are alike in both are not mentioned. Both plans must outlive the changes.
std::vector<InstanceChange> preview_reload(const Plan &before, const Plan &after);

}  // namespace sempervivum::vrrp
