/// Computes which instances a reload removes, adds and keeps. Pure.
///
/// Instances are matched by InstanceKey (VRID, family, interface, unicast or not) and never by name, so renaming an
/// instance causes no failover. Neither does adding or removing unicast_src_ip.
#pragma once

#include <cstddef>
#include <utility>
#include <vector>

#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

struct PlanDiff {
  /// Indices into the old plan.
  std::vector<std::size_t> removed;
  /// Indices into the new plan.
  std::vector<std::size_t> added;
  /// The old and the new index of each instance that stays, whether or not it has changed.
  std::vector<std::pair<std::size_t, std::size_t>> kept;
};

std::vector<InstanceKey> keys_of(const std::vector<InstancePlan> &instances);

PlanDiff diff(const std::vector<InstanceKey> &before, const std::vector<InstanceKey> &after);

/// Returns whether a track script keeps its verdict at a reload. The resolved path does not count, because each update
/// of a ConfigMap changes it.
bool is_same_script(const base::Command &before, const base::Command &after);

}  // namespace sempervivum::vrrp
