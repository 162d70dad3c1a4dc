// Random runs of clusters built from configuration files, in the simulator of `keepalivedctl simulate`
// (vrrp/simulation). After all failures are repaired, each virtual router must have exactly one master, the best node
// unless it may not preempt, and the members of a sync group must have the same master.
//
// Half of the runs draw --fast-failover, and are repeated without it. Where the best node preempts, both end with
// the same master. With nopreempt or a hold the master depends on the history, which the option changes: it sees short
// failures that the interval misses, and among more than two nodes a worse backup may be first. Those runs are
// counted.
//
// Half of the runs draw notify scripts that restart the service (restarts.hpp). They must come to rest.
//
//     clusters [COUNT [FIRST [DEFECT]]]
//
// With an injected DEFECT the test passes only if a run detects it.

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstdlib>
#include <map>
#include <optional>
#include <print>
#include <string>
#include <string_view>
#include <vector>

#include "base/format.hpp"
#include "sim/cluster_settings.hpp"
#include "sim/restarts.hpp"
#include "vrrp/simulation/scenarios.hpp"

namespace {

using namespace sempervivum;
using namespace std::chrono_literals;
using Kind = simulation::NodeEvent::Kind;
using sim::interfaces;
using sim::Random;
using sim::script;

/// The injected defect: none, group members that act independently, a best node that does not preempt, a node whose
/// adverts are not received, or --fast-failover without regard to notify scripts.
constexpr std::array<std::string_view, 5> defects{"", "ungrouped", "never-preempts", "adverts-lost", "ignores-notify"};

simulation::NodeEvent choose_failure(Random &random, std::size_t nodes) {
  constexpr std::array kinds{Kind::starts,          Kind::dies,       Kind::stops,          Kind::freezes,
                             Kind::wakes,           Kind::link_fails, Kind::link_returns,   Kind::script_fails,
                             Kind::cut_off,         Kind::joined,     Kind::script_fails,   Kind::starts,
                             Kind::script_recovers, Kind::wakes,      Kind::manual_failover};
  const auto kind = random.pick<Kind>(kinds);
  const bool is_link = kind == Kind::link_fails || kind == Kind::link_returns;
  return {.kind = kind,
          .node = static_cast<std::size_t>(random.below(nodes)),
          .object = is_link ? random.pick<const char *>(interfaces) : script,
          .next_run = random.between(0s, 1s)};
}

void repair_all(simulation::Cluster &cluster) {
  for (std::size_t node = 0; node < cluster.plan().nodes.size(); ++node) {
    cluster.inject({Kind::wakes, node});
    cluster.inject({Kind::joined, node});
    for (const auto *interface : interfaces) cluster.inject({Kind::link_returns, node, interface});
    cluster.inject({Kind::starts, node});
    cluster.inject({Kind::script_recovers, node, script});
  }
}

void inject_defect(std::string_view defect, simulation::ClusterPlan &plan) {
  for (auto &node : plan.nodes) {
    if (defect == "ungrouped") node.plan.groups.clear();
    if (defect == "ignores-notify") node.plan.notifies = false;
    for (auto &instance : node.plan.instances)
      instance.router.nopreempt = instance.router.nopreempt || defect == "never-preempts";
  }
  if (defect == "adverts-lost") plan.receivers.front().assign(plan.receivers.front().size(), {});
}

/// The options and the notify scripts of all daemons of a run.
struct DaemonOptions {
  std::optional<base::Duration> fast_failover;
  vrrp::AwaitLink await_link = vrrp::AwaitLink::off;
  std::optional<sim::RestartPolicy> restarts;
  unsigned rise = 1;
};

DaemonOptions choose_options(std::uint64_t seed) {
  constexpr std::array<base::Duration, 3> graces{0ms, 250ms, 1s};
  Random random{~seed};
  DaemonOptions options;
  if (random.chance(500)) options.fast_failover = random.pick<base::Duration>(graces);
  if (random.chance(200)) options.await_link = vrrp::AwaitLink::always;
  if (random.chance(500)) {
    options.restarts = sim::choose_restart_policy(random);
    options.rise = random.between(1U, 3U);
  }
  return options;
}

void set_options(const DaemonOptions &options, simulation::ClusterPlan &plan) {
  for (auto &node : plan.nodes) {
    vrrp::set_fast_failover(node.plan, options.fast_failover);
    for (auto &instance : node.plan.instances) instance.await_link = options.await_link;
    if (!options.restarts) continue;
    node.plan.notifies = true;
    node.plan.scripts.front().interval = sim::interval_beside_restarts;
    node.plan.scripts.front().rise = options.rise;
  }
}

struct FinalState {
  /// The broken invariant; empty if there is none.
  std::string wrong{};
  std::size_t master = 0;
  unsigned nodes = 0;
  bool nopreempt = false;
  /// The best node is held after a manual failover.
  bool held = false;
  std::uint64_t takeovers = 0;
};

FinalState run_seed(std::uint64_t seed, std::string_view defect, const DaemonOptions &options) {
  Random random{seed};
  const auto settings = sim::choose_settings(random);
  const auto nodes = random.between(2U, 4U);
  auto plans = sim::plans_of(settings, nodes);
  if (plans.size() != 1) return {base::format("{} clusters instead of one", plans.size())};
  set_options(options, plans.front());
  inject_defect(defect, plans.front());
  simulation::Cluster cluster{plans.front()};
  sim::Restarts restarts{cluster, options.restarts, seed};
  const auto pause = simulation::time_to_settle(cluster.plan());
  cluster.prefer(0);
  for (std::size_t node = 0; node < nodes; ++node) cluster.inject({Kind::starts, node});
  restarts.run_for(pause);
  for (auto count = random.between(1U, 12U); count > 0; --count) {
    cluster.inject(choose_failure(random, nodes));
    restarts.run_for(random.between(0s, 6s));
  }
  repair_all(cluster);
  restarts.run_for(2 * pause);
  if (options.restarts && !restarts.run_to_rest(pause, 1h)) return {"the cluster does not come to rest"};
  const auto master = simulation::master_of(cluster);
  if (!master) return {"there is not one master although all is well"};
  const bool held = cluster.node(0).router(0).is_held_backup();
  if (!settings.nopreempt && !held && *master != 0)
    return {base::format("node {} is master, and the first one is better", *master)};
  for (const auto &router : plans.front().routers)
    for (const auto &place : router)
      if (cluster.current_state(place).answers != (place.node == *master)) return {"a sync group is on two nodes"};
  return {.master = *master,
          .nodes = nodes,
          .nopreempt = settings.nopreempt,
          .held = held,
          .takeovers = restarts.takeovers()};
}

/// Counts, by kind of run, those that end with another master than without --fast-failover.
class Comparison {
 public:
  void add(const FinalState &with, const FinalState &without) {
    const auto *rule = with.nopreempt ? "nopreempt" : with.held || without.held ? "a hold" : "preemption";
    auto &count = counts_[base::format("{}, {}", rule, with.nodes == 2 ? "2 nodes" : "3 or 4 nodes")];
    ++count.runs;
    if (with.master != without.master) ++count.differ;
  }

  void add_restarts(const FinalState &with, const FinalState &without) {
    ++restarts_.runs;
    restarts_.with += with.takeovers;
    restarts_.without += without.takeovers;
  }

  void print() const {
    std::print("{} runs with --fast-failover and restarts had {} takeovers, and {} without the option\n",
               restarts_.runs, restarts_.with, restarts_.without);
    for (const auto &[kind, count] : counts_)
      std::print("{}: {} of {} end with another master than without --fast-failover\n", kind, count.differ, count.runs);
  }

 private:
  struct Count {
    std::uint64_t runs = 0;
    std::uint64_t differ = 0;
  };
  struct Takeovers {
    std::uint64_t runs = 0;
    std::uint64_t with = 0;
    std::uint64_t without = 0;
  };
  std::map<std::string, Count> counts_;
  Takeovers restarts_;
};

/// Returns the broken invariant, or an empty string.
std::string run_and_compare(std::uint64_t seed, std::string_view defect, Comparison &comparison) {
  auto options = choose_options(seed);
  const auto with = run_seed(seed, defect, options);
  if (!with.wrong.empty() || !options.fast_failover) return with.wrong;
  options.fast_failover.reset();
  const auto without = run_seed(seed, defect, options);
  comparison.add(with, without);
  if (options.restarts) comparison.add_restarts(with, without);
  return without.wrong;
}

}  // namespace

int main(int argc, char *argv[]) {
  const std::uint64_t count = argc > 1 ? std::strtoull(argv[1], nullptr, 10) : 1000;
  const std::uint64_t first = argc > 2 ? std::strtoull(argv[2], nullptr, 10) : 0;
  const std::string_view defect = argc > 3 ? argv[3] : "";
  if (std::ranges::find(defects, defect) == defects.end()) return 2;
  Comparison comparison;
  for (auto seed = first; seed < first + count; ++seed) {
    const auto wrong = run_and_compare(seed, defect, comparison);
    if (wrong.empty()) continue;
    std::print("{}\nreplay: clusters 1 {} {}\n", wrong, seed, defect);
    return defect.empty() ? EXIT_FAILURE : EXIT_SUCCESS;
  }
  comparison.print();
  std::print("{} runs: all had one master in the end\n", count);
  return defect.empty() ? EXIT_SUCCESS : EXIT_FAILURE;
}
