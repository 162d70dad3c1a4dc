// The option --fast-failover: the early runs of scripts alone, and in simulated clusters.
#include "vrrp/driver/early_checks.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "catch.hpp"
#include "simulation/files.hpp"
#include "vrrp/simulation/similarity.hpp"

namespace early_checks_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using Kind = simulation::NodeEvent::Kind;
using vrrp::State;
using vrrp::Verdict;
using Times = std::vector<base::Duration>;

namespace {

const std::string tracking = "state BACKUP\n track_script { chk }\n";

simulation::ClusterPlan pair_of(const std::string &check, std::optional<base::Duration> grace = 250ms) {
  auto plan =
      Files{{script(check) + instance(tracking + "priority 150"), script(check) + instance(tracking)}}.plans().at(0);
  for (auto &node : plan.nodes) vrrp::set_fast_failover(node.plan, grace);
  return plan;
}

struct EffectsBuffer {
  vrrp::Effects effects;
};

/// One instance of priority 100 with its EarlyChecks, under a clock that moves in steps of 25 ms.
class Bench final : private EffectsBuffer, public vrrp::InstanceDriver {
 public:
  explicit Bench(State state) : InstanceDriver{pair_of("").instance({1, 0}), effects} {
    set_initial_health(health_of(100, 100), now);
    start(now);
    if (state == State::master) apply(vrrp::input::JoinMaster{}, now);
    if (state == State::backup) hear_priority(150);
    checks.on_state_change(now);
    checks.update(now);
  }

  static vrrp::Health health_of(std::uint8_t priority, std::uint8_t best_case) {
    vrrp::Health health;
    health.priority = base::Priority{priority};
    health.unclamped = priority;
    health.pending.most = best_case - priority;
    return health;
  }

  void hear_priority(std::uint8_t priority) {
    on_advert({*base::IpAddress::parse("10.9.9.9"), base::Priority{priority}, 1s}, now);
  }

  /// Returns when the script was started, counted from the first step.
  Times run(base::Duration length) {
    const auto first = now + 25ms;
    for (const auto end = now + length; now < end;) checks.update(now += 25ms);
    Times times;
    for (const auto at : std::exchange(runs, {})) times.push_back(at - first);
    return times;
  }

  base::Instant now{1h};
  std::optional<std::vector<vrrp::ListeningPort>> ports{{{22}, {80}, {8080}}};
  vrrp::ScriptState check{.verdict = Verdict::good, .interval = 2s};
  std::optional<base::Instant> notified_until;
  std::vector<base::Instant> runs;
  std::vector<std::string> log;
  std::vector<int> adverts;
  vrrp::EarlyChecks checks{
      250ms,
      {.instances = [this] { return std::vector<vrrp::InstanceDriver *>{this}; },
       .ports = [this] { return ports; },
       .script = [this](const auto &) { return check; },
       .run = [this](const auto &, base::Instant at) { runs.push_back(at); },
       .report = [this](const auto &, const std::string &text) { log.push_back(text); },
       .notified_until =
           [this](base::Instant at) { return notified_until ? std::min(notified_until, {at}) : std::nullopt; }}};

 private:
  void on_effect(const vrrp::Effect &effect) override {
    if (std::holds_alternative<vrrp::RunScripts>(effect)) checks.request(*this, now);
    if (const auto *advert = std::get_if<vrrp::SendAdvert>(&effect)) adverts.push_back(advert->priority.value());
  }
};

simulation::Range takeover_after_failure(const simulation::ClusterPlan &plan) {
  const auto all = simulation::forecast_all({plan}).at(0).forecasts;
  const auto failure =
      std::ranges::find(all, "chk fails on lb1", [](const simulation::Forecast &one) { return one.scenario.name; });
  REQUIRE(failure != all.end());
  return failure->after.value();
}

}  // namespace

TEST_CASE("a closed port runs a script four times while it succeeds, and once in each interval") {
  Bench bench{State::master};
  bench.ports->pop_back();
  CHECK(bench.run(1s) == Times{250ms, 300ms, 400ms, 650ms});
  CHECK(bench.log == std::vector<std::string>{"port 8080 has been closed for 0.25 s: running chk now"});
  bench.ports->pop_back();
  CHECK(bench.run(2s).empty());
  bench.ports->pop_back();
  CHECK(bench.run(1s).size() == 4);
  CHECK_FALSE(bench.checks.deadline());
}

TEST_CASE("a failed run or the return of the port ends the series") {
  Bench bench{State::master};
  bench.ports->pop_back();
  CHECK(bench.run(275ms) == Times{250ms});
  if (GENERATE(false, true))
    bench.check.verdict = Verdict::unknown;
  else
    bench.ports->push_back({8080});
  CHECK(bench.run(1s).empty());
}

TEST_CASE("a port is reported once a minute") {
  Bench bench{State::master};
  for (int round = 0; round < 7; ++round) {
    bench.ports->pop_back();
    CHECK(bench.run(1s).size() == 4);
    bench.ports->push_back({8080});
    bench.run(9s);
  }
  CHECK(bench.log.size() == 2);
}

TEST_CASE("a closed port does not run a script that fails or has a long interval") {
  Bench bench{State::master};
  bench.check = GENERATE(vrrp::ScriptState{Verdict::bad, 2s}, vrrp::ScriptState{Verdict::good, 61s});
  bench.ports->clear();
  CHECK(bench.run(1s).empty());
}

TEST_CASE("ports that cannot be listed do not count as closed") {
  Bench bench{State::master};
  bench.ports.reset();
  CHECK(bench.run(1s).empty());
}

TEST_CASE("a backup lists the ports rarely, and needs a run that began after the advert") {
  Bench bench{State::backup};
  bench.check.result_from = bench.now - 1ms;
  bench.hear_priority(90);
  CHECK(bench.run(25ms).size() == 1);
  CHECK(bench.router().scripts_wanted_at());
  bench.check.result_from = bench.now;
  CHECK(bench.run(25ms).empty());
  CHECK(bench.router().deadline(vrrp::Timer::master_down) == bench.now);
  CHECK(bench.checks.poll_interval(3) == vrrp::PortWatch::backup_poll_interval);
}

TEST_CASE("a backup whose own port has just closed runs its script when the port is back, or after two seconds") {
  Bench bench{State::backup};
  bench.run(6s);
  bench.ports->pop_back();
  bench.hear_priority(90);
  CHECK(bench.run(500ms).empty());
  const bool is_back = GENERATE(false, true);
  if (is_back) bench.ports->push_back({8080});
  CHECK(bench.run(2s).at(0) == (is_back ? 0ms : 1500ms));
}

TEST_CASE("a closed port is ignored while a notify script runs, and for five seconds after it") {
  Bench bench{State::master};
  bench.notified_until = bench.now + 20s;
  const auto pause = GENERATE(0s, 19s, 24s, 25s);
  bench.run(pause);
  bench.ports->pop_back();
  CHECK(bench.run(1s).empty() == (pause < 25s));
}

TEST_CASE("after a late restart a closed port is ignored for a minute after each change of state") {
  Bench bench{State::master};
  bench.notified_until = bench.now;
  const auto restarts_after = [&bench](base::Duration pause) {
    bench.checks.on_state_change(bench.now);
    bench.run(pause);
    bench.ports->pop_back();
    const bool is_seen = !bench.run(500ms).empty();
    bench.ports->push_back({8080});
    bench.run(1s);
    return is_seen;
  };
  CHECK(restarts_after(10s));
  CHECK_FALSE(restarts_after(10s));
  CHECK(restarts_after(61s));
  bench.run(10min);
  CHECK(restarts_after(10s));
}

TEST_CASE("a service restart without a standby node causes no outage beyond the restart itself") {
  const auto plan = pair_of(GENERATE("", "rise 3", "weight -60"));
  simulation::Cluster cluster{plan};
  simulation::prepare(cluster, {});
  const bool on_both = GENERATE(false, true);
  if (!on_both) cluster.inject({Kind::dies, 1});
  for (const bool restarting : {true, false}) {
    for (std::size_t node = 0; node < 2; ++node)
      cluster.act(node, [&](simulation::Node &one, base::Instant now) { one.set_restarting(restarting, now); });
    cluster.run_for(restarting ? 400ms : 100ms);
  }
  CHECK(simulation::master_of(cluster));
  for (const auto &decision : cluster.node(1).decisions()) CHECK(decision.explanation.to != State::fault);
}

TEST_CASE("a script that still fails when its port is back runs with growing pauses, until its interval is over") {
  Bench bench{State::master};
  bench.check.interval = 5s;
  bench.ports->pop_back();
  CHECK(bench.run(275ms).size() == 1);
  bench.check.verdict = Verdict::bad;
  bench.ports->push_back({8080});
  CHECK(bench.run(10s) == Times{0ms, 50ms, 150ms, 400ms, 800ms, 1600ms, 3200ms});
}

TEST_CASE("a script that closes the port again is not run a third time") {
  Bench bench{State::master};
  bench.check.interval = 5s;
  bench.ports->pop_back();
  CHECK(bench.run(275ms).size() == 1);
  bench.check.verdict = Verdict::bad;
  bench.ports->push_back({8080});
  CHECK(bench.run(25ms).size() == 1);
  bench.ports->pop_back();
  CHECK(bench.run(100ms).empty());
  bench.ports->push_back({8080});
  CHECK(bench.run(10s).empty());
}

TEST_CASE("a restart on both nodes does not make the backup master, if the script has a weight") {
  const auto plan = pair_of("weight -60");
  simulation::Cluster cluster{plan};
  simulation::prepare(cluster, {});
  const auto set_restarting = [&cluster](std::size_t node, bool restarting) {
    cluster.act(node, [&](simulation::Node &one, base::Instant now) { one.set_restarting(restarting, now); });
  };
  cluster.run_for(10s);
  set_restarting(0, true);
  set_restarting(1, true);
  cluster.run_for(400ms);
  set_restarting(1, false);
  cluster.run_for(200ms);
  set_restarting(0, false);
  cluster.run_for(10s);
  for (const auto &decision : cluster.node(1).decisions()) CHECK(decision.explanation.to != State::master);
}

TEST_CASE("a restart does not take the VIP back from a node that has taken over") {
  const auto plan = pair_of("");
  simulation::Cluster cluster{plan};
  simulation::prepare(cluster, {});
  for (const bool restarting : {true, false}) {
    cluster.act(0, [&](simulation::Node &one, base::Instant now) { one.set_restarting(restarting, now); });
    cluster.run_for(1s);
  }
  CHECK(simulation::master_of(cluster) == 1U);
  CHECK(cluster.node(0).state(0) == State::backup);
}

TEST_CASE("a master keeps its priority while a new weighted script has no result") {
  Bench bench{State::master};
  bench.adverts.clear();
  bench.reconfigure(bench.plan(), bench.now);
  bench.set_health(Bench::health_of(40, 100), bench.now);
  CHECK(bench.router().priority().value() == 100);
  bench.set_health(Bench::health_of(30, 90), bench.now);
  bench.set_health(Bench::health_of(30, 30), bench.now);
  CHECK(bench.adverts == std::vector{90, 30});
}

TEST_CASE("the forecast shows a takeover within a third of a second, with and without a weight") {
  const auto *weight = GENERATE("", "weight -60", "weight 60");
  CHECK(takeover_after_failure(pair_of(weight)).max < 333ms);
  CHECK(takeover_after_failure(pair_of(weight, 0s)).max < 100ms);
  CHECK(takeover_after_failure(pair_of(weight, std::nullopt)).max > 2500ms);
  CHECK(takeover_after_failure(pair_of(std::string{weight} + "\n fall 2")).min > 2s);
}

TEST_CASE("a service that dies on both nodes does not make the backup master, if the script has a weight") {
  const auto plan = pair_of("weight -60");
  simulation::Cluster cluster{plan};
  simulation::prepare(cluster, {});
  for (std::size_t node = 0; node < 2; ++node)
    cluster.inject({.kind = Kind::script_fails, .node = node, .object = "chk", .next_run = 9s});
  cluster.run_for(8s);
  for (const auto &decision : cluster.node(1).decisions()) CHECK(decision.explanation.to != State::master);
}

TEST_CASE("a sync group takes over after the short skew time") {
  const auto node = [](const std::string &priority) {
    return script("") + instance("state BACKUP\n" + priority) + instance(tracking + priority, "VI_2", 52) +
           "vrrp_sync_group G { group { VI_1\n VI_2 } }";
  };
  auto plan = Files{{node("priority 150"), node("priority 100")}}.plans().at(0);
  for (auto &one : plan.nodes) vrrp::set_fast_failover(one.plan, 250ms);
  CHECK(takeover_after_failure(plan).max < 333ms);
}

TEST_CASE("clusters that differ in an option are not simulated as one") {
  CHECK(are_alike(pair_of(""), pair_of("")));
  CHECK_FALSE(are_alike(pair_of(""), pair_of("", 0s)));
  CHECK_FALSE(are_alike(pair_of(""), pair_of("", std::nullopt)));
  auto waiting = pair_of("");
  waiting.nodes[0].plan.instances[0].await_link = vrrp::AwaitLink::always;
  CHECK_FALSE(are_alike(pair_of(""), waiting));
}

}  // namespace early_checks_test
