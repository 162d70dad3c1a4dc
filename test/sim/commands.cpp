// Runs of two and three nodes in which an operator gives commands (failover, back, maintenance with and without a
// name and an end, restarts, handovers) while checks fail and recover. Whenever the cluster has come to rest:
//   * exactly the nodes that were told so, and confirmed it, are in maintenance;
//   * one node has the VIP, if any node may have it;
//   * the VIP is on a node whose check passes, if there is one that is not in maintenance and that keepalived's
//     rules would let preempt the master.
// The last rule has two exceptions, which are counted. One is `failover --force`. The other is a failure that the
// held node cannot detect: the master has the higher configured priority and was only ever heard while its check
// failed, or the weight is positive and too small to cause a failover.
//
//     commands [COUNT [FIRST [endless-hold]]]
//
// `endless-hold` injects a defect, a hold that no failing check ends. Then a run must detect it. With a COUNT
// of 1 the timeline of a failed run is printed.

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstdlib>
#include <limits>
#include <map>
#include <optional>
#include <print>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/format.hpp"
#include "sim/cluster_settings.hpp"
#include "vrrp/simulation/scenarios.hpp"

namespace {

using namespace sempervivum;
using namespace std::chrono_literals;
using Failure = simulation::NodeEvent::Kind;
using Command = vrrp::OperatorCommand::Kind;
using sim::Random;

constexpr std::string_view ignored_check = "the VIP stays on a node whose check fails";

struct Totals {
  std::uint64_t commands = 0;
  std::uint64_t rests = 0;
  std::uint64_t forced = 0;
  std::uint64_t undetectable = 0;
};

/// What the test knows of a node, independently of its daemon.
struct NodeFacts {
  bool check_passes = true;
  /// When the maintenance of the whole node and that of VI_1 end.
  double node_until = 0;
  double named_until = 0;
  /// Its hold may come from `failover --force`.
  bool forced = false;
  /// The nodes that its running daemon has followed while their check passed.
  std::set<std::size_t> heard_healthy;
};

class Run {
 public:
  Run(const simulation::ClusterPlan &plan, const sim::ClusterSettings &settings, bool endless_hold, Totals &totals)
      : cluster_{plan}, settings_{settings}, endless_hold_{endless_hold}, totals_{totals}, facts_(plan.nodes.size()) {
    simulation::prepare(cluster_, {});
  }

  /// Returns the rule that was broken, or an empty string.
  std::string run(Random &random) {
    for (auto rounds = random.between(2U, 6U); rounds > 0; --rounds) {
      for (auto count = random.between(1U, 4U); count > 0; --count) {
        disturb(random, static_cast<std::size_t>(random.below(facts_.size())));
        cluster_.run_for(random.between(0s, random.chance(500) ? 1s : 5s));
      }
      cluster_.run_for(max_timed_maintenance + simulation::time_to_settle(cluster_.plan()));
      ++totals_.rests;
      if (auto wrong = check_at_rest(); !wrong.empty()) return wrong + timeline();
    }
    return {};
  }

 private:
  static constexpr std::chrono::seconds max_timed_maintenance{8};

  double time_of_day() const { return base::in_seconds(cluster_.now().time_since_epoch()); }

  void log(std::size_t node, std::string_view text) {
    events_.emplace(cluster_.now(), base::format("node {} * {}", node, text));
  }

  /// The configuration, then the events and the decisions in the order of time.
  std::string timeline() const {
    auto lines = events_;
    for (std::size_t node = 0; node < facts_.size(); ++node)
      for (const auto &[at, instance, decision] : cluster_.node(node).decisions())
        lines.emplace(
            at, base::format("node {} VI_{} {}: {}", node, instance + 1, to_string(decision.to), to_string(decision)));
    auto text = "\n" + sim::file_of(settings_, 150);
    for (const auto &[at, line] : lines)
      text += base::format("{:.4f} {}\n", base::in_seconds(at.time_since_epoch()), line);
    return text;
  }

  void disturb(Random &random, std::size_t node) {
    const auto draw = random.below(100);
    if (draw < 45) return command(random, node);
    if (draw >= 75) return restart(random, node);
    auto &passes = facts_[node].check_passes;
    passes = !passes;
    log(node, passes ? "check recovers" : "check fails");
    cluster_.inject(
        {passes ? Failure::script_recovers : Failure::script_fails, node, sim::script, random.between(0s, 1s)});
  }

  void restart(Random &random, std::size_t node) {
    facts_[node].heard_healthy.clear();
    const auto way = static_cast<std::size_t>(random.below(4));
    log(node, std::array{"handover", "killed", "crash", "stop"}[way]);
    switch (way) {
      case 0: return cluster_.act(node, [](simulation::Node &it, base::Instant now) { it.hand_over(now); });
      case 1: cluster_.act(node, [](simulation::Node &it, base::Instant) { it.kill(); }); break;
      case 2: cluster_.inject({Failure::dies, node}); break;
      default: cluster_.inject({Failure::stops, node});
    }
    cluster_.run_for(random.between(0s, 5s));
    if (random.chance(850)) cluster_.inject({Failure::starts, node});
  }

  void command(Random &random, std::size_t node) {
    constexpr std::array kinds{Command::failover,    Command::failover,        Command::failover,       Command::back,
                               Command::maintenance, Command::end_maintenance, Command::end_maintenance};
    vrrp::OperatorCommand command{.kind = random.pick<Command>(kinds), .forced = random.chance(100), .by = "root"};
    if (random.chance(400)) command.names = {"VI_1"};
    if (command.kind == Command::maintenance && random.chance(500))
      command.until = time_of_day() + base::in_seconds(random.between(1s, max_timed_maintenance));
    if (command.kind == Command::failover && command.forced) facts_[node].forced = true;
    ++totals_.commands;
    constexpr std::array names{"failover", "back", "maintenance on", "maintenance off"};
    log(node, base::format("{}, named {}, forced {}, until {}", names[static_cast<std::size_t>(command.kind)],
                           !command.names.empty(), command.forced, command.until));
    const auto done = [this, node, command](const std::vector<vrrp::Outcome> &outcomes) {
      for (const auto &outcome : outcomes) log(node, outcome.text);
      if (std::ranges::all_of(outcomes, &vrrp::Outcome::done)) confirm(command, facts_[node]);
    };
    cluster_.act(node, [&](simulation::Node &it, base::Instant now) {
      if (endless_hold_ && command.kind == Command::failover)
        it.dispatch(0, vrrp::input::BeginSwitchover{}, now);
      else
        it.execute(command, done, now);
    });
  }

  static void confirm(const vrrp::OperatorCommand &command, NodeFacts &facts) {
    auto &until = command.names.empty() ? facts.node_until : facts.named_until;
    if (command.kind == Command::maintenance)
      until = command.until > 0 ? command.until : std::numeric_limits<double>::max();
    if (command.kind != Command::end_maintenance) return;
    until = 0;
    facts.named_until = 0;
  }

  bool is_in_maintenance(std::size_t node) const {
    return std::max(facts_[node].node_until, facts_[node].named_until) > time_of_day();
  }

  bool may_be_master(std::size_t node) const {
    const auto &daemon = cluster_.node(node);
    if (!daemon.is_running() || is_in_maintenance(node)) return false;
    if (facts_[node].forced && daemon.router(0).awaits_other()) return false;
    return facts_[node].check_passes || !settings_.check.empty();
  }

  std::string check_at_rest() {
    const auto master = simulation::master_of(cluster_);
    for (std::size_t node = 0; node < facts_.size(); ++node) {
      const auto &daemon = cluster_.node(node);
      if (!daemon.is_running()) continue;
      const auto &faults = daemon.health(0).faults;
      const bool stays_out = std::ranges::count(faults, vrrp::FaultReason::maintenance, &vrrp::Fault::reason) > 0;
      if (stays_out != is_in_maintenance(node) || (stays_out && daemon.state(0) != vrrp::State::fault))
        return base::format("the maintenance of node {} is not as it was confirmed", node);
      if (!daemon.router(0).is_held_backup()) facts_[node].forced = false;
      if (!may_be_master(node)) continue;
      if (!master) return base::format("there is not one master, although node {} may be master", node);
      if (ignores_failing_check(node, *master)) return base::format("{}: {}, not {}", ignored_check, *master, node);
      if (facts_[*master].check_passes) facts_[node].heard_healthy.insert(*master);
    }
    return {};
  }

  bool ignores_failing_check(std::size_t node, std::size_t master) {
    const auto &facts = facts_[node];
    const auto &router = cluster_.node(node).router(0);
    if (facts_[master].check_passes || !facts.check_passes || settings_.nopreempt) return false;
    if (router.priority() <= cluster_.node(master).priority(0)) return false;
    // The nodes are in the order of their configured priorities.
    const bool looks_healthy =
        (master < node && !facts.heard_healthy.contains(master)) || settings_.check == "weight 2";
    const bool undetectable = router.is_held_backup() && looks_healthy;
    if (!facts.forced && !undetectable) return true;
    ++(facts.forced ? totals_.forced : totals_.undetectable);
    return false;
  }

  simulation::Cluster cluster_;
  const sim::ClusterSettings &settings_;
  bool endless_hold_;
  Totals &totals_;
  std::vector<NodeFacts> facts_;
  std::multimap<base::Instant, std::string> events_;
};

std::string run_seed(std::uint64_t seed, bool endless_hold, Totals &totals) {
  Random random{seed};
  const auto settings = sim::choose_settings(random);
  const auto plans = sim::plans_of(settings, random.between(2U, 3U));
  if (plans.size() != 1) return base::format("{} clusters instead of one", plans.size());
  return Run{plans.front(), settings, endless_hold, totals}.run(random);
}

}  // namespace

int main(int argc, char *argv[]) {
  const std::uint64_t count = argc > 1 ? std::strtoull(argv[1], nullptr, 10) : 1000;
  const std::uint64_t first = argc > 2 ? std::strtoull(argv[2], nullptr, 10) : 0;
  const std::string_view defect = argc > 3 ? argv[3] : "";
  const bool endless_hold = defect == "endless-hold";
  if (!defect.empty() && !endless_hold) return 2;
  Totals totals;
  for (auto seed = first; seed < first + count; ++seed) {
    const auto wrong = run_seed(seed, endless_hold, totals);
    if (wrong.empty()) continue;
    std::print("{}\nreplay: commands 1 {} {}\n", count == 1 ? wrong : wrong.substr(0, wrong.find('\n')), seed, defect);
    return endless_hold && wrong.starts_with(ignored_check) ? EXIT_SUCCESS : EXIT_FAILURE;
  }
  std::print("{} runs, {} commands, {} rests: no rule broken; exceptions: {} forced, {} undetectable\n", count,
             totals.commands, totals.rests, totals.forced, totals.undetectable);
  return endless_hold ? EXIT_FAILURE : EXIT_SUCCESS;
}
