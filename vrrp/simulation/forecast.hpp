/// What a failure will do: who is master then, and how long nobody and how long two are, as ranges over the
/// moment at which it happens.
///
///     for (const auto &outlook : outlooks(cluster_plans(nodes)))
///       for (const auto &forecast : outlook.forecasts)
///         if (forecast.after) …
///
/// Each scenario is lived through several times: right after an advert of the master, right before the next,
/// and in between, and likewise for the runs of the checks that fail. It is also run once for each node with that
/// node winning every tie, so a result that depends on chance is listed with all its alternatives.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "vrrp/simulation/scenarios.hpp"

namespace sempervivum::simulation {

struct Range {
  base::Duration least{0};
  base::Duration most{0};

  void widen(base::Duration to);
  bool operator==(const Range &) const = default;
};

/// Nodes that have the addresses at one time: one, unless something is wrong.
using Holders = std::vector<std::size_t>;
/// One after the other, without what lasts for a moment only.
using Succession = std::vector<Holders>;

/// One life of the cluster.
struct Course {
  /// From its beginning; what is drawn begins shortly before the event.
  std::vector<Moment> moments;
  /// By node.
  std::vector<std::vector<Decision>> decisions;
  /// In the end, by node and instance; none where the daemon does not run.
  std::vector<std::vector<base::Priority>> priorities;
  base::Instant event_at{};
  /// When the scenario's end came, if it has one.
  std::optional<base::Instant> over_at;
  base::Instant end{};
};

struct Forecast {
  Scenario scenario;
  /// Something is worse than before, so that the master ought to change.
  bool is_failure = true;
  /// Who has them before.
  Holders before{};
  /// Who has them from then on, each way in which it may go once; an empty one in the end: nobody.
  std::vector<Succession> masters{};
  /// Until another node has them; nothing if none ever has.
  std::optional<Range> after{};
  Range nobody{};
  /// When the network fell apart: from its end on.
  Range two{};
  /// The one with the longest time without a master, or else until another one.
  Course worst{};

  /// Whether somebody else has the addresses then, or nobody.
  bool moves() const;
  /// How it may be in the end, for ever.
  bool may_end_with(std::size_t holders) const;
};

Forecast foresee(const ClusterPlan &plan, const Scenario &scenario);

struct RouterName {
  /// The name of the instance on the first node.
  std::string name;
  std::vector<base::IpAddress> addresses;
};

/// All that can happen to a cluster, and what comes of it: what `keepalivedctl simulate` shows.
struct Outlook {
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

std::vector<Outlook> outlooks(const std::vector<ClusterPlan> &plans);

}  // namespace sempervivum::simulation
