/// Derives the scenarios to simulate from the configuration of a cluster.
///
/// The scenarios of the master of a healthy cluster are: crash, stop, manual failover, return, link failure, freeze,
/// partition, and the failure of each tracked object, also on the next master. A node that stays master when a better
/// one returns (nopreempt) gets the same scenarios. With three or more nodes there are also simultaneous failures of
/// the master and its successor.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "vrrp/simulation/cluster.hpp"

namespace sempervivum::simulation {

struct Scenario {
  /// Identifies the event in JSON and for `--event`, as in "lb1 dies". Programs compare it.
  std::string name;
  /// The preceding steps, in order. The cluster settles after each.
  std::vector<std::vector<NodeEvent>> before{};
  /// The simultaneous events that start the scenario.
  std::vector<NodeEvent> event{};
  /// The events that end it after `length`; empty if it is permanent.
  std::vector<NodeEvent> end{};
  base::Duration length{0};
  /// The scenario is a partition: masters are recorded until its end, and the split brain is timed from its end.
  bool is_partition = false;
};

/// Returns a text such as "lb1 dies", which is empty for the end of a freeze or partition.
std::string text_of(const ClusterPlan &plan, const NodeEvent &node_event);

/// Returns the title of a scenario in tables and diagrams.
std::string title_of(const ClusterPlan &plan, const Scenario &scenario);

/// Returns whether the event makes a check of its node fail: a tracked script, interface, process, file or BFD session.
bool fails_check(const ClusterPlan &plan, const NodeEvent &node_event);

/// Returns the time within which the cluster settles after any event.
base::Duration time_to_settle(const ClusterPlan &plan);

/// Starts all nodes healthy and then runs the steps of `before`. The node `preferred` wins every tie.
void prepare(Cluster &cluster, const std::vector<std::vector<NodeEvent>> &before, std::size_t preferred = 0);

/// Returns the node that has the VIPs of the first virtual router; nothing if none or several have them.
std::optional<std::size_t> master_of(const Cluster &cluster);

std::vector<Scenario> scenarios(const ClusterPlan &plan);

}  // namespace sempervivum::simulation
