// The commands of keepalivedctl, executed by simulated nodes.
#include <optional>
#include <string>
#include <vector>

#include "catch.hpp"
#include "simulation/files.hpp"
#include "vrrp/driver/plan_advert.hpp"
#include "vrrp/simulation/scenarios.hpp"

namespace commands_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using Failure = simulation::NodeEvent::Kind;
using Command = vrrp::OperatorCommand::Kind;
using vrrp::State;

namespace {

std::string plain(int priority) { return instance("priority " + std::to_string(priority)); }

std::string checked(int priority, const std::string &weight = "weight -60") {
  return script(weight) + instance("priority " + std::to_string(priority) + "\n track_script { chk }");
}

/// A cluster at rest.
struct ClusterFixture {
  explicit ClusterFixture(const std::vector<std::string> &texts) : plans{Files{texts}.plans()}, cluster{plans.at(0)} {
    simulation::prepare(cluster, {});
  }

  /// Runs until the command is answered.
  vrrp::Outcome execute(std::size_t node, const vrrp::OperatorCommand &command) {
    std::optional<vrrp::Outcome> outcome;
    const auto done = [&](const std::vector<vrrp::Outcome> &outcomes) { outcome = outcomes.at(0); };
    cluster.act(node, [&](simulation::Node &it, base::Instant now) { it.execute(command, done, now); });
    for (int turn = 0; turn < 100 && !outcome; ++turn) cluster.run_for(100ms);
    REQUIRE(outcome);
    return *outcome;
  }

  std::optional<std::size_t> master_at_rest() {
    cluster.run_for(15s);
    return simulation::master_of(cluster);
  }

  std::optional<std::size_t> master_after(Failure failure, std::size_t node) {
    cluster.inject({failure, node, "chk"});
    return master_at_rest();
  }

  double time_of_day() const { return base::in_seconds(cluster.now().time_since_epoch()); }

  std::vector<simulation::ClusterPlan> plans;
  simulation::Cluster cluster;
};

}  // namespace

TEST_CASE("a hold ends when the check of the new master fails") {
  ClusterFixture fixture{{checked(150), checked(100)}};
  REQUIRE(fixture.execute(0, {}).done);
  CHECK(fixture.master_at_rest() == 1U);
  CHECK(fixture.master_after(Failure::script_fails, 1) == 0U);
}

TEST_CASE("a hold lasts while the checks of both nodes fail") {
  ClusterFixture fixture{{checked(150), checked(100)}};
  REQUIRE(fixture.execute(0, {}).done);
  fixture.master_after(Failure::script_fails, 0);
  CHECK(fixture.master_after(Failure::script_fails, 1) == 1U);
  CHECK(fixture.master_after(Failure::script_recovers, 0) == 0U);
}

TEST_CASE("a hold on the backup ends too, also if the check fails while the held daemon is stopped") {
  ClusterFixture fixture{{checked(150), checked(100)}};
  REQUIRE(fixture.execute(1, {}).done);
  fixture.master_after(Failure::stops, 1);
  CHECK(fixture.master_after(Failure::script_fails, 0) == 0U);
  CHECK(fixture.master_after(Failure::starts, 1) == 1U);
}

TEST_CASE("failover to a node whose check fails is undone unless it is forced") {
  const auto failing = GENERATE(std::size_t{0}, std::size_t{1});
  const auto healthy = 1 - failing;
  ClusterFixture fixture{{checked(150), checked(100)}};
  REQUIRE(fixture.master_after(Failure::script_fails, failing) == healthy);
  const auto refused = fixture.execute(healthy, {});
  CHECK_FALSE(refused.done);
  CHECK(refused.text.find("--force") != std::string::npos);
  CHECK(fixture.cluster.node(healthy).state(0) == State::master);
  CHECK(fixture.master_at_rest() == healthy);
  CHECK(fixture.execute(healthy, {.forced = true}).done);
  CHECK(fixture.master_at_rest() == failing);
}

TEST_CASE("maintenance refuses a successor whose check fails unless it is forced") {
  const auto failing = GENERATE(std::size_t{0}, std::size_t{1});
  const auto healthy = 1 - failing;
  ClusterFixture fixture{{checked(150), checked(100)}};
  REQUIRE(fixture.master_after(Failure::script_fails, failing) == healthy);
  const auto refused = fixture.execute(healthy, {.kind = Command::maintenance});
  CHECK_FALSE(refused.done);
  CHECK(refused.text.find("seem to fail") != std::string::npos);
  CHECK(fixture.master_at_rest() == healthy);
  SECTION("forced") { CHECK(fixture.execute(healthy, {.kind = Command::maintenance, .forced = true}).done); }
  SECTION("after the peer has recovered") {
    fixture.master_after(Failure::script_recovers, failing);
    CHECK(fixture.execute(healthy, {.kind = Command::maintenance}).done);
  }
  CHECK(fixture.master_at_rest() == failing);
}

TEST_CASE("a refused move is undone by a failback, in which this node becomes master last") {
  const std::string preemption = GENERATE("", "nopreempt", "preempt_delay 300");
  const auto kind = GENERATE(Command::failover, Command::maintenance);
  const auto node = [&](int priority) {
    return script("weight -60") + instance(preemption + "\n priority " + std::to_string(priority) +
                                           "\n track_script { chk }\n notify_master /bin/true");
  };
  ClusterFixture fixture{{node(150), node(100)}};
  REQUIRE(fixture.master_after(Failure::script_fails, 1) == 0U);
  CHECK_FALSE(fixture.execute(0, {.kind = kind}).done);
  CHECK(fixture.master_at_rest() == 0U);
  const auto last_takeover = [&](std::size_t index) {
    base::Instant last{};
    for (const auto &[at, member, decision] : fixture.cluster.node(index).decisions()) {
      CHECK(decision.to != State::fault);
      if (decision.from == State::backup && decision.to == State::master) last = at;
    }
    return last;
  };
  const auto head_start = last_takeover(0) - last_takeover(1);
  CHECK((head_start >= 250ms && head_start < 300ms));
}

TEST_CASE("a second command shares the refusal that is under way, unless it is forced") {
  const vrrp::OperatorCommand second{.kind = GENERATE(Command::failover, Command::maintenance),
                                     .forced = GENERATE(false, true)};
  const auto node = [](int priority) {
    return script("weight -60") + instance("nopreempt\n priority " + std::to_string(priority) +
                                           "\n track_script { chk }\n notify_master /bin/true");
  };
  ClusterFixture fixture{{node(150), node(100)}};
  REQUIRE(fixture.master_after(Failure::script_fails, 1) == 0U);
  fixture.cluster.act(0, [](simulation::Node &it, base::Instant now) { it.execute({}, [](const auto &) {}, now); });
  fixture.cluster.run_for(950ms);
  REQUIRE(fixture.cluster.node(1).state(0) == State::master);
  REQUIRE(fixture.cluster.node(0).router(0).in_switchover());
  CHECK(fixture.execute(0, second).done == second.forced);
  CHECK(fixture.master_at_rest() == (second.forced ? 1U : 0U));
}

TEST_CASE("with nopreempt a failing successor of a higher priority keeps the VIPs, and the command fails") {
  const auto node = [](int priority) {
    return script("weight -20") +
           instance("nopreempt\n priority " + std::to_string(priority) + "\n track_script { chk }");
  };
  ClusterFixture fixture{{node(150), node(100)}};
  REQUIRE(fixture.master_after(Failure::script_fails, 0) == 0U);
  REQUIRE(fixture.execute(0, {}).done);
  CHECK_FALSE(fixture.execute(1, {.kind = Command::maintenance}).done);
  CHECK(fixture.master_at_rest() == 0U);
  CHECK(fixture.cluster.node(1).state(0) == State::backup);
}

TEST_CASE("a hold lasts beside a third node whose priority is ours less the weight") {
  ClusterFixture fixture{{checked(100, "weight -20"), checked(90, "weight -20"), checked(80, "weight -20")}};
  REQUIRE(fixture.execute(0, {}).done);
  REQUIRE(fixture.execute(1, {}).done);
  CHECK(fixture.master_at_rest() == 2U);
}

TEST_CASE("failover on a backup says that the node is held") {
  ClusterFixture fixture{{plain(150), plain(100)}};
  const auto outcome = fixture.execute(1, {});
  CHECK(outcome.done);
  CHECK(outcome.text.find("is master already (150); this node is now held as backup") != std::string::npos);
}

TEST_CASE("a successor lacks a VIP if its advert has room for it and does not list it") {
  const auto plan_with = [](const std::string &advertised, const std::string &excluded = {}) {
    const Files files{{"vrrp_instance A {\n interface eth0\n virtual_router_id 51\n virtual_ipaddress {\n" +
                       advertised + "\n}\n virtual_ipaddress_excluded {\n" + excluded + "\n}\n}\n"}};
    return files.plans().at(0).nodes.at(0).plan.instances.at(0);
  };
  const auto missing = [&](const vrrp::InstancePlan &ours, const std::string &theirs) {
    const auto packed = vrrp::packed_addresses(plan_with(theirs));
    const auto vip = vrrp::missing_vip(ours, {ours.family, packed}, 1500);
    return vip ? vip->to_string() : "none";
  };
  const auto ours = plan_with("10.0.0.1\n10.0.0.2", "10.0.0.3");
  CHECK(missing(ours, "10.0.0.1") == "10.0.0.2");
  CHECK(missing(ours, "10.0.0.2\n10.0.0.1") == "none");
  CHECK(missing(ours, "10.0.0.9\n10.0.0.1\n10.0.0.2") == "none");
  std::string many;
  for (int host = 0; host < 256; ++host) many += "10.0.1." + std::to_string(host) + "\n";
  CHECK(missing(ours, many + "10.0.0.1\n10.0.0.2") == "none");
  CHECK(missing(plan_with("fd00::1"), "fe80::1\nfd00::1") == "none");
  CHECK(missing(plan_with("fe80::1\nfd00::1"), "fe80::2\nfd00::1") == "fe80::1");
}

TEST_CASE("maintenance begins on a backup and on a master whose own check fails, whatever the peer's check says") {
  ClusterFixture fixture{{checked(150), checked(100)}};
  fixture.master_after(Failure::script_fails, 1);
  REQUIRE(fixture.master_after(Failure::script_fails, 0) == 0U);
  const auto node = GENERATE(std::size_t{0}, std::size_t{1});
  CHECK(fixture.execute(node, {.kind = Command::maintenance}).done);
  CHECK(fixture.master_at_rest() == 1 - node);
}

TEST_CASE("a sync group stays whole when one member refuses its successor") {
  const bool weighted_first = GENERATE(false, true);
  const auto grouped = [weighted_first](int priority) {
    const auto other = instance("priority " + std::to_string(priority), "VI_2", 52);
    return checked(priority) + other + "vrrp_sync_group G { sync_group_tracking_weight\n group { " +
           (weighted_first ? "VI_1\n VI_2" : "VI_2\n VI_1") + " } }\n";
  };
  ClusterFixture fixture{{grouped(150), grouped(100)}};
  fixture.master_after(Failure::script_fails, 1);
  CHECK_FALSE(fixture.execute(0, {.kind = Command::maintenance}).done);
  fixture.cluster.run_for(500ms);
  for (const std::size_t member : {0U, 1U}) {
    CHECK(fixture.cluster.node(0).state(member) == State::master);
    CHECK(fixture.cluster.node(1).state(member) == State::backup);
  }
}

TEST_CASE("failover works where the weight is too small to matter") {
  const auto *weight = GENERATE("weight 2", "weight -20", "weight -25");
  ClusterFixture fixture{{checked(150, weight), checked(100, weight)}};
  CHECK(fixture.execute(0, {}).done);
  CHECK(fixture.master_at_rest() == 1U);
}

TEST_CASE("a healthy peer at our priority less the weight is accepted") {
  const auto *weight = GENERATE("weight -50", "weight 50");
  ClusterFixture fixture{{checked(150, weight), checked(100, weight)}};
  CHECK(fixture.execute(0, {.kind = GENERATE(Command::failover, Command::maintenance)}).done);
  CHECK(fixture.master_at_rest() == 1U);
}

TEST_CASE("a held backup takes over only if no ordinary backup does") {
  ClusterFixture fixture{{plain(150), plain(120), plain(2)}};
  REQUIRE(fixture.execute(0, {}).done);
  REQUIRE(fixture.master_at_rest() == 1U);
  SECTION("after failover") { CHECK(fixture.execute(1, {}).done); }
  SECTION("after maintenance on") { CHECK(fixture.execute(1, {.kind = Command::maintenance}).done); }
  SECTION("after a crash") { fixture.cluster.inject({Failure::dies, 1}); }
  CHECK(fixture.master_at_rest() == 2U);
  CHECK(fixture.master_after(Failure::dies, 2) == 0U);
}

TEST_CASE("failover returns the VIP to the held node of a pair") {
  ClusterFixture fixture{{plain(150), plain(100)}};
  REQUIRE(fixture.execute(0, {}).done);
  CHECK(fixture.execute(1, {}).done);
  CHECK(fixture.master_at_rest() == 0U);
}

TEST_CASE("a named maintenance outlasts a timed one of the whole node, in either order") {
  ClusterFixture fixture{{plain(150), plain(100)}};
  std::vector<vrrp::OperatorCommand> commands{{.kind = Command::maintenance, .names = {"VI_1"}},
                                              {.kind = Command::maintenance, .until = fixture.time_of_day() + 5}};
  if (GENERATE(false, true)) std::swap(commands[0], commands[1]);
  for (const auto &command : commands) REQUIRE(fixture.execute(0, command).done);
  CHECK(fixture.master_at_rest() == 1U);
  CHECK(fixture.execute(0, {.kind = Command::end_maintenance, .names = {"VI_1"}}).done);
  CHECK(fixture.master_at_rest() == 0U);
}

TEST_CASE("maintenance off ends a maintenance that is still beginning") {
  ClusterFixture fixture{{plain(150), plain(100)}};
  const auto node = GENERATE(std::size_t{0}, std::size_t{1});
  fixture.cluster.act(node, [](simulation::Node &it, base::Instant now) {
    it.execute({.kind = Command::maintenance}, [](const std::vector<vrrp::Outcome> &) {}, now);
  });
  CHECK(fixture.execute(node, {.kind = Command::end_maintenance}).text == "back in service");
  CHECK(fixture.master_at_rest() == 0U);
  CHECK(fixture.cluster.node(1).state(0) == State::backup);
}

TEST_CASE("a failover that a stop interrupts does not claim that the VIPs are kept") {
  ClusterFixture fixture{{plain(150), plain(100)}};
  std::vector<vrrp::Outcome> answer;
  fixture.cluster.act(0, [&](simulation::Node &it, base::Instant now) {
    it.execute({}, [&](const std::vector<vrrp::Outcome> &outcomes) { answer = outcomes; }, now);
  });
  REQUIRE(fixture.master_after(Failure::stops, 0) == 1U);
  CHECK(answer.at(0).text == "the daemon is stopping, which releases the VIPs");
  CHECK_FALSE(answer.at(0).no_successor);
}

TEST_CASE("maintenance is refused on a backup whose master has just died") {
  ClusterFixture fixture{{plain(150), plain(100)}};
  fixture.cluster.inject({Failure::dies, 0});
  fixture.cluster.run_for(1s);
  const auto outcome = fixture.execute(1, {.kind = Command::maintenance});
  CHECK_FALSE(outcome.done);
  CHECK(outcome.no_successor);
  CHECK(fixture.master_at_rest() == 1U);
}

TEST_CASE("maintenance names the successor, and the node then forgets it") {
  ClusterFixture fixture{{plain(150), plain(100)}};
  CHECK(fixture.execute(0, {.kind = Command::maintenance}).text.find("is master now (100)") != std::string::npos);
  CHECK_FALSE(fixture.cluster.node(0).router(0).master());
}

TEST_CASE("a timed maintenance ends even if its timer fires early") {
  double time_of_day = 1000;
  std::optional<base::Instant> deadline;
  vrrp::CommandExecutor executor{{.instances = [] { return vrrp::CommandExecutor::Instances{}; },
                                  .time_of_day = [&](base::Instant) { return time_of_day; },
                                  .refresh = [](base::Instant) {},
                                  .keep = [](const vrrp::InstanceOverrides &) {},
                                  .set_deadline = [&](std::optional<base::Instant> at) { deadline = at; }}};
  const base::Instant start{1h};
  executor.execute({.kind = Command::maintenance, .until = 1002}, [](const auto &) {}, start);
  REQUIRE(deadline == start + 2s);
  time_of_day = 1001.75;
  executor.expire(start + 2s);
  CHECK(executor.overrides().maintains_node());
  REQUIRE(deadline == start + 2250ms);
  time_of_day = 1002;
  executor.expire(start + 2250ms);
  CHECK_FALSE(executor.overrides().maintains_node());
  CHECK_FALSE(deadline);
}

}  // namespace commands_test
