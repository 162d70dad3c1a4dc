/// Predicts the result of a failure: the new master, and the duration of outage and split brain. The durations are
/// ranges, because they depend on when the failure happens.
///
///     for (const auto &outlook : outlooks(cluster_plans(nodes)))
///       for (const auto &forecast : outlook.forecasts)
///         if (forecast.after) …
///
/// Each scenario is run several times: right after an advert of the master, right before the next, and in between, and
/// likewise relative to the runs of the failing checks. It is also run once for each node with that node winning every
/// tie, and again with tied backups taking over at the same moment. So a result that depends on chance is listed with
/// its alternatives.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "vrrp/simulation/scenarios.hpp"

namespace sempervivum::simulation {

struct Range {
  base::Duration min{0};
  base::Duration max{0};

  void widen(base::Duration to);
  bool operator==(const Range &) const = default;
};

/// The nodes that have the VIPs at one time; exactly one in a healthy cluster.
using Holders = std::vector<std::size_t>;
/// The successive holders of the VIPs, without transient outages and overlaps.
using Succession = std::vector<Holders>;

/// One simulated run of the cluster.
struct Timeline {
  /// All changes from the start of the run. A diagram begins shortly before the event.
  std::vector<StateSample> samples;
  /// By node.
  std::vector<std::vector<Decision>> decisions;
  /// The final priorities by node and instance; empty for a node whose daemon is not running.
  std::vector<std::vector<base::Priority>> priorities;
  /// The source addresses in this run, by node and instance. An address that no file configures is a guess. A run may
  /// change that guess, so it can differ from the address in the original ClusterPlan.
  std::vector<std::vector<base::IpAddress>> sources;
  base::Instant event_at{};
  /// The time of the scenario's end, if it has one.
  std::optional<base::Instant> over_at;
  base::Instant end{};
  /// By node: since when one of its checks fails, which is before the daemon notices. No scenario repairs a check.
  std::vector<std::optional<base::Instant>> fails_from;
};

struct Forecast {
  Scenario scenario;
  /// The event degrades the cluster, so a failover is expected.
  bool is_failure = true;
  /// The holders of the VIPs before the event.
  Holders before{};
  /// Each possible succession after the event, once. An empty last entry is a lasting outage.
  std::vector<Succession> masters{};
  /// The time until another node has the VIPs; empty if none ever does.
  std::optional<Range> after{};
  /// The time in which no node has the VIPs.
  Range no_master{};
  /// The time in which two nodes have them. For a partition it counts from the end of the partition.
  Range two{};
  /// The time in which no node whose checks pass has the VIPs. It includes `no_master`.
  Range outage{};
  /// The outage may last until the failure is repaired, so `outage` is limited only by the end of the run.
  bool is_outage_endless = false;
  /// The outage is longest if two backups take over at the same moment.
  bool collision_prolongs_outage = false;
  /// The run with the longest outage, or else with the slowest failover.
  Timeline worst{};

  /// Returns whether the holders of the VIPs may change.
  bool moves() const;
  /// Returns whether the scenario may end with this number of holders.
  bool may_end_with(std::size_t holders) const;
  /// Returns whether two nodes may have the VIPs for longer than the advert that ends the overlap needs to arrive.
  bool has_split_brain() const;
};

Forecast forecast_scenario(const ClusterPlan &plan, const Scenario &scenario);

struct RouterName {
  /// The name of the instance on the first node.
  std::string name;
  std::vector<base::IpAddress> addresses;
};

/// The forecasts of all scenarios of a cluster, which `keepalivedctl simulate` shows.
struct ClusterForecast {
  /// The cluster that was simulated.
  ClusterPlan plan;
  /// All virtual routers that behave as those of `plan` do.
  std::vector<RouterName> routers{};
  /// The nodes that have the VIPs while all nodes are healthy: one, unless the files do not match.
  Holders at_rest{};
  /// The nodes in the order in which they become master when each master dies. There are several orders if nodes tie.
  std::vector<std::vector<std::size_t>> successions{};
  std::vector<Forecast> forecasts{};
};

std::vector<ClusterForecast> forecast_all(const std::vector<ClusterPlan> &plans);

}  // namespace sempervivum::simulation
