/// States when an object of VRRP is the same before and after a reload, and so keeps its state. Pure.
///
///   * An instance is known by its InstanceKey, so a new name causes no failover. Neither does adding or removing
///     unicast_src_ip. Among instances with equal keys the names decide, and then the order. Holds and maintenance
///     follow the instance, and pass to a new instance that replaces it under the same name.
///   * A sync group is known by its list of members, or else by its name.
///   * A tracked script, process, file or BFD session is known by its name, whatever its settings are.
///
/// A handover has no rules of its own. The old process applies the new file as a reload, so both use the same names.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

struct InstanceIdentity {
  InstanceKey key;
  std::string name;

  auto operator<=>(const InstanceIdentity &) const = default;
};

struct PlanDiff {
  /// Indices into the old plan.
  std::vector<std::size_t> removed;
  /// Indices into the new plan.
  std::vector<std::size_t> added;
  /// The old and the new index of each instance that stays, whether or not it has changed.
  std::vector<std::pair<std::size_t, std::size_t>> kept;
  /// The new names of those that stay under another name, by their old names.
  std::map<std::string, std::string> renamed;
};

InstanceIdentity identity_of(const InstancePlan &instance);
std::vector<InstanceIdentity> identities_of(const std::vector<InstancePlan> &instances);

/// Each list of the result is in the order of the keys.
PlanDiff diff(const std::vector<InstanceIdentity> &before, const std::vector<InstanceIdentity> &after);

/// `is_running` has an entry for each instance of a plan. Returns it with the other members of their sync groups: a new
/// member continues in the state of its group, and has no start of its own.
std::vector<bool> with_group_members(std::vector<bool> is_running, const std::vector<GroupPlan> &groups);

/// Returns false if a reload has edited the command of a track script, which then runs at once. The resolved path does
/// not count, because each update of a ConfigMap changes it.
bool is_same_script(const base::Command &before, const base::Command &after);

}  // namespace sempervivum::vrrp
