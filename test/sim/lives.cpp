// Random runs of clusters built from configuration files, in the simulator of `keepalivedctl simulate`
// (vrrp/simulation). After all failures are repaired, each virtual router must have exactly one master, the best node
// unless it may not preempt, and the members of a sync group must have the same master.
//
//     lives [COUNT [FIRST [DEFECT]]]
//
// With an injected DEFECT the test passes only if a run detects it.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

#include "sim/habits.hpp"
#include "vrrp/simulation/scenarios.hpp"

namespace {

using namespace sempervivum;
using namespace std::chrono_literals;
using Kind = simulation::NodeEvent::Kind;
using sim::interfaces;
using sim::Random;
using sim::script;

/// The injected defect: none, group members that act independently, a best node that does not preempt, or a node whose
/// adverts are not received.
constexpr std::array<std::string_view, 4> defects{"", "apart", "content", "unheard"};

simulation::NodeEvent choose_mishap(Random &random, std::size_t nodes) {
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

void mend(simulation::Cluster &cluster) {
  for (std::size_t node = 0; node < cluster.plan().nodes.size(); ++node) {
    cluster.inject({Kind::wakes, node});
    cluster.inject({Kind::joined, node});
    for (const auto *interface : interfaces) cluster.inject({Kind::link_returns, node, interface});
    cluster.inject({Kind::starts, node});
    cluster.inject({Kind::script_recovers, node, script});
  }
  cluster.run_for(2 * simulation::time_to_settle(cluster.plan()));
}

void put_in(std::string_view defect, simulation::ClusterPlan &plan) {
  for (auto &node : plan.nodes) {
    if (defect == "apart") node.plan.groups.clear();
    for (auto &instance : node.plan.instances)
      instance.router.nopreempt = instance.router.nopreempt || defect == "content";
  }
  if (defect == "unheard") plan.receivers.front().assign(plan.receivers.front().size(), {});
}

/// Describes what is wrong at the end of the run; empty if nothing is.
std::string live(std::uint64_t seed, std::string_view defect) {
  Random random{seed};
  const auto habits = sim::choose_habits(random);
  const auto nodes = random.between(2U, 4U);
  auto plans = sim::plans_of(habits, nodes);
  if (plans.size() != 1) return fmt::format("{} clusters instead of one", plans.size());
  put_in(defect, plans.front());
  simulation::Cluster cluster{plans.front()};
  simulation::prepare(cluster, {});
  for (auto count = random.between(1U, 12U); count > 0; --count) {
    cluster.inject(choose_mishap(random, nodes));
    cluster.run_for(random.between(0s, 6s));
  }
  mend(cluster);
  const auto master = simulation::master_of(cluster);
  if (!master) return "there is not one master although all is well";
  const bool preempts = !habits.nopreempt && !cluster.node(0).router(0).is_held_backup();
  if (preempts && *master != 0) return fmt::format("node {} is master, and the first one is better", *master);
  for (const auto &router : plans.front().routers)
    for (const auto &place : router)
      if (cluster.current_state(place).answers != (place.node == *master)) return "a sync group is on two nodes";
  return {};
}

}  // namespace

int main(int argc, char *argv[]) {
  const std::uint64_t count = argc > 1 ? std::strtoull(argv[1], nullptr, 10) : 1000;
  const std::uint64_t first = argc > 2 ? std::strtoull(argv[2], nullptr, 10) : 0;
  const std::string_view defect = argc > 3 ? argv[3] : "";
  if (std::ranges::find(defects, defect) == defects.end()) return 2;
  for (auto seed = first; seed < first + count; ++seed) {
    const auto wrong = live(seed, defect);
    if (wrong.empty()) continue;
    fmt::print("{}\nreplay: lives 1 {} {}\n", wrong, seed, defect);
    return defect.empty() ? EXIT_FAILURE : EXIT_SUCCESS;
  }
  fmt::print("{} lives: all had one master in the end\n", count);
  return defect.empty() ? EXIT_SUCCESS : EXIT_FAILURE;
}
