/// What can happen to a cluster: the lines of a forecast, from its configuration alone.
///
/// For each node that is master while all is well: it dies, is stopped, gives way by order, comes back, loses its
/// link, stands still, is cut off, and each object it tracks fails, on the next node as well. A node that stays master
/// when a better one comes back (nopreempt) has lines of its own. With three nodes or more two things happen at once to
/// the master and the next one.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "vrrp/simulation/cluster.hpp"

namespace sempervivum::simulation {

struct Scenario {
  /// Identifies the event in JSON and for `--event`, as in "lb1 dies". Programs compare it.
  std::string name;
  /// What has happened before, one after the other, each with time to settle.
  std::vector<std::vector<Mishap>> before{};
  /// At once.
  std::vector<Mishap> event{};
  /// What ends it after `length`; none: it lasts.
  std::vector<Mishap> end{};
  base::Duration length{0};
  /// The network fell apart: what counts is who is master until the end, and how long two are from then on.
  bool is_parting = false;
};

/// Returns a text such as "lb1 dies", which is empty for the end of a freeze or partition.
std::string words_of(const ClusterPlan &plan, const Mishap &mishap);

/// Returns what tables and pictures call an event.
std::string title_of(const ClusterPlan &plan, const Scenario &scenario);

/// By when a cluster has come to rest, whatever has befallen it.
base::Duration time_to_settle(const ClusterPlan &plan);

/// Starts all nodes healthy and then runs the steps of `before`. The node `favoured` wins every tie.
void prepare(Cluster &cluster, const std::vector<std::vector<Mishap>> &before, std::size_t favoured = 0);

/// Who has the addresses of the first virtual router; nothing if nobody has, or several.
std::optional<std::size_t> master_of(const Cluster &cluster);

std::vector<Scenario> scenarios(const ClusterPlan &plan);

}  // namespace sempervivum::simulation
