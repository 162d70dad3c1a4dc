// When the option --reset-connections makes a reset due, in simulated clusters.
#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "catch.hpp"
#include "simulation/files.hpp"
#include "vrrp/simulation/scenarios.hpp"

namespace reset_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using Incident = simulation::NodeEvent::Kind;
using Command = vrrp::OperatorCommand::Kind;
using Mode = vrrp::ResetConnections;
using vrrp::State;
using vrrp::Why;

namespace {

std::string checked(int priority, const std::string &weight = "") {
  return script(weight) + instance("priority " + std::to_string(priority) + "\n track_script { chk }");
}

std::string grouped(const std::string &lines) {
  return "vrrp_sync_group G { group { VI_1\n VI_2 } }\n" + instance(lines) + instance(lines, "VI_2", 52);
}

simulation::ClusterPlan plan_with(const std::vector<std::string> &texts, Mode mode) {
  auto plan = Files{texts}.plans().at(0);
  for (auto &node : plan.nodes)
    for (auto &one : node.plan.instances) one.reset_connections = mode;
  return plan;
}

/// A pair at rest whose first node is master. The simulation ends no connections, so a reset stays due.
struct Pair {
  explicit Pair(Mode mode, const std::vector<std::string> &texts = {checked(150), checked(100)})
      : plan{plan_with(texts, mode)}, cluster{plan} {
    simulation::prepare(cluster, {});
  }

  void execute(const vrrp::OperatorCommand &command, base::Duration wait = 10s) {
    const auto done = [this](const std::vector<vrrp::Outcome> &outcomes) { outcome = outcomes.at(0); };
    cluster.act(0, [&](simulation::Node &it, base::Instant now) { it.execute(command, done, now); });
    cluster.run_for(wait);
  }

  void inject(Incident incident, std::size_t node) {
    cluster.inject({incident, node, "chk"});
    cluster.run_for(15s);
  }

  std::optional<base::Instant> due(std::size_t instance = 0) const { return cluster.node(0).reset_time(instance); }

  simulation::ClusterPlan plan;
  simulation::Cluster cluster;
  vrrp::Outcome outcome;
};

vrrp::Explain decision(Why why, State from, State to) { return {why, from, to, {}, {}, std::nullopt}; }

}  // namespace

TEST_CASE("connections are reset 20 ms after the successor's advert that ends a failover or maintenance") {
  const auto mode = GENERATE(Mode::automatic, Mode::always, Mode::off);
  Pair pair{mode};
  pair.execute({.kind = GENERATE(Command::failover, Command::maintenance)});
  const auto &moved = pair.cluster.node(0).decisions();
  const auto switched_over =
      std::ranges::find(moved, Why::switched_over, [](const auto &one) { return one.explanation.why; });
  REQUIRE(switched_over != moved.end());
  CHECK(pair.due() == (mode == Mode::off ? std::nullopt : std::optional{switched_over->at + 20ms}));
  CHECK(pair.outcome.ended == vrrp::EndedConnections{});
}

TEST_CASE("connections are reset 20 ms after a failover whose successor's advert has waited in the queue") {
  const bool is_group = GENERATE(false, true);
  Pair pair{Mode::automatic, is_group ? std::vector{grouped("priority 150"), grouped("priority 100")}
                                      : std::vector{checked(150), checked(100)}};
  pair.execute({}, 1ms);
  pair.cluster.inject({Incident::freezes, 0, {}});
  pair.cluster.run_for(800ms);
  pair.inject(Incident::wakes, 0);
  const auto &moved = pair.cluster.node(0).decisions();
  const auto switched_over =
      std::ranges::find(moved, Why::switched_over, [](const auto &one) { return one.explanation.why; });
  REQUIRE(switched_over != moved.end());
  CHECK(pair.due() == switched_over->at + 20ms);
  if (is_group) CHECK(pair.due(1) == pair.due(0));
}

TEST_CASE("a fault or a better router resets connections only in the mode always, and only until the VIPs come back") {
  const auto mode = GENERATE(Mode::automatic, Mode::always);
  const std::string weight = GENERATE("", "weight -60");
  Pair pair{mode, {checked(150, weight), checked(100, weight)}};
  pair.inject(Incident::script_fails, 0);
  CHECK(pair.due().has_value() == (mode == Mode::always));
  pair.inject(Incident::script_recovers, 0);
  CHECK_FALSE(pair.due());
}

TEST_CASE("the way back of a failover or maintenance resets connections too, also in a sync group") {
  const auto mode = GENERATE(Mode::automatic, Mode::off);
  const auto [away, back] = GENERATE(
      table<Command, Command>({{Command::failover, Command::back}, {Command::maintenance, Command::end_maintenance}}));
  Pair pair{mode, {grouped("priority 150"), grouped("priority 100")}};
  pair.execute({.kind = away});
  CHECK_FALSE(pair.cluster.node(1).reset_time(0));
  pair.execute({.kind = back});
  for (const std::size_t member : {0U, 1U})
    CHECK(pair.cluster.node(1).reset_time(member).has_value() == (mode == Mode::automatic));
}

TEST_CASE("a router that returns without having resigned resets no connections, even if it has resigned before") {
  Pair pair{Mode::automatic, {checked(150, "weight -60"), checked(100, "weight -60")}};
  pair.execute({.kind = Command::maintenance});
  pair.execute({.kind = Command::end_maintenance});
  pair.inject(Incident::script_fails, 0);
  pair.inject(Incident::script_recovers, 0);
  CHECK_FALSE(pair.cluster.node(1).reset_time(0));
}

TEST_CASE("a failover without a successor resets no connections, not even at a later fault") {
  Pair pair{Mode::automatic};
  pair.inject(Incident::dies, 1);
  pair.execute({});
  CHECK(pair.outcome.no_successor);
  CHECK_FALSE(pair.outcome.ended);
  pair.inject(Incident::starts, 1);
  pair.inject(Incident::script_fails, 0);
  CHECK_FALSE(pair.due());
}

TEST_CASE("after a forced failover the connection reset waits for a successor") {
  Pair pair{Mode::automatic};
  pair.inject(Incident::dies, 1);
  pair.execute({.forced = true});
  CHECK_FALSE(pair.due());
  pair.inject(Incident::starts, 1);
  CHECK(pair.due());
}

TEST_CASE("a failover that is undone resets no connections") {
  Pair pair{Mode::always, {checked(150, "weight -60"), checked(100, "weight -60")}};
  pair.inject(Incident::script_fails, 1);
  pair.execute({});
  CHECK_FALSE(pair.outcome.done);
  CHECK_FALSE(pair.outcome.no_successor);
  CHECK_FALSE(pair.due());
}

TEST_CASE("the connections of the members of a sync group are reset together") {
  Pair pair{Mode::automatic, {grouped("priority 150"), grouped("priority 100")}};
  pair.execute({.names = {"VI_1"}});
  CHECK(pair.due(0));
  CHECK(pair.due(0) == pair.due(1));
}

TEST_CASE("a stop resets connections only if the successor's advert arrived while the VIPs were held") {
  const auto why = GENERATE(Why::stopped_for_successor, Why::stopped_without_successor, Why::stopped);
  vrrp::ResetTracker tracker;
  tracker.on_decision(decision(why, State::master, State::init), Mode::always);
  CHECK(tracker.on_master_advert({}, {}) == (why == Why::stopped_for_successor));
}

TEST_CASE("a connection reset runs once, and stops when the instance becomes master") {
  vrrp::ResetTracker tracker;
  tracker.on_decision(decision(Why::higher_priority, State::master, State::backup), Mode::always);
  REQUIRE(tracker.on_master_advert({}, {}));
  tracker.begin();
  SECTION("finished") {
    tracker.finish({.reset = 12});
    CHECK(tracker.connections().reset == 12);
  }
  SECTION("master again") {
    CHECK(tracker.on_decision(decision(Why::preempted, State::backup, State::master), Mode::always));
  }
  CHECK_FALSE(tracker.is_pending());
  CHECK_FALSE(tracker.on_master_advert({}, {}));
}

TEST_CASE("the result of a connection reset shows the number of connections unless it is 0") {
  const auto text_with = [](std::uint64_t reset, std::uint64_t not_reset = 0) {
    vrrp::Outcome outcome{"VI_1", true, "moved"};
    outcome.add_reset_connections({reset, not_reset});
    return outcome.text;
  };
  CHECK(text_with(0) == "moved");
  CHECK(text_with(1) == "moved; 1 connection was reset");
  CHECK(text_with(2) == "moved; 2 connections were reset");
  CHECK(text_with(0, 2) == "moved; 2 connections were ended on this host only, because no reset could be sent");
}

}  // namespace reset_test
