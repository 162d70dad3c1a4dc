// Lives of clusters that were made from configuration files, in the world that `keepalivedctl simulate` has
// (vrrp/simulation): whatever befalls them, when all is mended each virtual router has exactly one master, the
// best one unless it may not preempt, and the members of a sync group have the same.
//
//     lives [COUNT [FIRST [DEFECT]]]
//
// With a defect put in on purpose it is the other way round: a life has to notice it.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

#include "parser/cluster.hpp"
#include "parser/load.hpp"
#include "sim/random.hpp"
#include "vrrp/simulation/scenarios.hpp"

namespace {

using namespace sempervivum;
using namespace std::chrono_literals;
using Kind = simulation::Mishap::Kind;
using sim::Random;

constexpr auto script = "chk";
constexpr std::array<const char *, 2> interfaces{"eth0", "eth1"};
/// None, members of a group that go their own ways, a best node that leaves mastership to others, and one
/// that nobody hears.
constexpr std::array<std::string_view, 4> defects{"", "apart", "content", "unheard"};

/// What the nodes of a life have in common.
struct Habits {
  std::string protocol;
  std::string check;
  bool nopreempt = false;
  unsigned members = 1;
};

Habits choose_habits(Random &random) {
  constexpr std::array<const char *, 4> protocols{"version 2\n advert_int 1", "version 3\n advert_int 1",
                                                  "version 3\n advert_int 0.1", "version 2\n advert_int 2"};
  constexpr std::array<const char *, 4> weights{"", "weight -60", "weight 60", "weight 2"};
  Habits habits;
  habits.protocol = random.pick<const char *>(protocols);
  habits.members = random.chance(300) ? 2 : 1;
  // Members of a group have no weights.
  habits.check = habits.members > 1 ? "" : random.pick<const char *>(weights);
  habits.nopreempt = random.chance(300);
  return habits;
}

std::string file_of(const Habits &habits, unsigned priority) {
  auto text = fmt::format("vrrp_script {} {{ script /bin/true\n interval 1\n {}\n}}\n", script, habits.check);
  if (habits.members > 1) text += "vrrp_sync_group G { group { VI_1\n VI_2\n } }\n";
  for (unsigned at = 1; at <= habits.members; ++at)
    text += fmt::format(
        "vrrp_instance VI_{0} {{ state BACKUP\n interface {1}\n virtual_router_id {0}\n priority {2}\n {3}\n {4}\n"
        " virtual_ipaddress {{ 10.0.0.{0}/24 }}\n track_script {{ {5} }}\n}}\n",
        at, interfaces.at(at - 1), priority, habits.protocol, habits.nopreempt ? "nopreempt" : "", script);
  return text;
}

std::vector<parser::Loaded> choose_nodes(Random &random, const Habits &habits) {
  std::vector<parser::Loaded> nodes;
  const auto count = random.between(2U, 4U);
  for (unsigned node = 0; node < count; ++node) {
    parser::MemoryFiles files{{{"keepalived.conf", file_of(habits, 150 - 10 * node)}}};
    parser::LoadOptions options;
    options.source.file = "keepalived.conf";
    nodes.push_back(parser::load(options, files));
  }
  return nodes;
}

simulation::Mishap choose_mishap(Random &random, std::size_t nodes) {
  constexpr std::array kinds{Kind::starts,          Kind::dies,       Kind::stops,        Kind::freezes,
                             Kind::wakes,           Kind::link_fails, Kind::link_returns, Kind::script_fails,
                             Kind::cut_off,         Kind::joined,     Kind::script_fails, Kind::starts,
                             Kind::script_recovers, Kind::wakes,      Kind::gives_way};
  const auto kind = random.pick<Kind>(kinds);
  const bool is_link = kind == Kind::link_fails || kind == Kind::link_returns;
  return {.kind = kind,
          .node = static_cast<std::size_t>(random.below(nodes)),
          .object = is_link ? random.pick<const char *>(interfaces) : script,
          .next_run = random.between(0s, 1s)};
}

void mend(simulation::Cluster &cluster) {
  for (std::size_t node = 0; node < cluster.plan().nodes.size(); ++node) {
    cluster.befall({Kind::wakes, node});
    cluster.befall({Kind::joined, node});
    for (const auto *interface : interfaces) cluster.befall({Kind::link_returns, node, interface});
    cluster.befall({Kind::starts, node});
    cluster.befall({Kind::script_recovers, node, script});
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

/// What is wrong at the end; empty: nothing.
std::string live(std::uint64_t seed, std::string_view defect) {
  Random random{seed};
  const auto habits = choose_habits(random);
  const auto loaded = choose_nodes(random, habits);
  std::vector<parser::NodeFile> nodes;
  for (const auto &one : loaded) nodes.push_back({fmt::format("node {}", nodes.size()), &one});
  auto plans = simulation::cluster_plans(nodes);
  if (plans.size() != 1) return fmt::format("{} clusters instead of one", plans.size());
  put_in(defect, plans.front());
  simulation::Cluster cluster{plans.front()};
  simulation::prepare(cluster, {});
  for (auto count = random.between(1U, 12U); count > 0; --count) {
    cluster.befall(choose_mishap(random, nodes.size()));
    cluster.run_for(random.between(0s, 6s));
  }
  mend(cluster);
  const auto master = simulation::master_of(cluster);
  if (!master) return "there is not one master although all is well";
  const bool preempts = !habits.nopreempt && !cluster.node(0).router(0).is_reserve();
  if (preempts && *master != 0) return fmt::format("node {} is master, and the first one is better", *master);
  for (const auto &router : plans.front().routers)
    for (const auto &place : router)
      if (cluster.stand(place).answers != (place.node == *master)) return "a sync group is on two nodes";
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
