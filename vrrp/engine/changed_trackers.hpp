/// Finds the trackers with which a reload could put an instance into FAULT, or change its priority. Pure.
#pragma once

#include <string>
#include <vector>

#include "base/clock.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

struct TrackerChange {
  TrackKind kind = TrackKind::script;
  std::string name;
  /// For a process: the longest time for which fork_delay or terminate_delay keeps the old result.
  base::Duration delay{0};

  bool operator==(const TrackerChange &) const = default;
};

/// Returns each tracker of `after` once that is new or tests something else, and each that a running instance begins to
/// track or gives another weight. A removed tracker cannot fail, and neither `rise` nor `fall` makes one fail.
std::vector<TrackerChange> changed_trackers(const Plan &before, const Plan &after);

}  // namespace sempervivum::vrrp
