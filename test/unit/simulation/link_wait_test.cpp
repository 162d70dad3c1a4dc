// The option --await-link: the waiter alone, and in simulated nodes and clusters.
#include <algorithm>
#include <array>
#include <random>

#include "catch.hpp"
#include "simulation/files.hpp"
#include "vrrp/driver/link_waiter.hpp"

namespace link_wait_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using Kind = simulation::NodeEvent::Kind;
using vrrp::AwaitLink;
using vrrp::State;

namespace {

const base::Instant boot{1h};
const auto gateway = *base::IpAddress::parse("10.0.0.1");
const auto client = *base::IpAddress::parse("10.0.0.9");
/// The master down interval of priority 100 is 3.61 s.
constexpr auto down = 3609375us;

simulation::ClusterPlan cluster_of(const std::vector<std::string> &texts, AwaitLink mode) {
  auto plan = Files{texts}.plans().at(0);
  for (auto &node : plan.nodes)
    for (auto &one : node.plan.instances) one.await_link = mode;
  return plan;
}

struct EffectsBuffer {
  vrrp::Effects effects;
};

/// One started instance with its waiter, under a clock that moves in steps of 10 ms.
class Bench final : private EffectsBuffer, public vrrp::InstanceDriver {
 public:
  explicit Bench(const std::string &lines = "nopreempt", AwaitLink mode = AwaitLink::nopreempt)
      : InstanceDriver{cluster_of({instance("state BACKUP\n" + lines)}, mode).instance({}), effects} {
    vrrp::Health healthy;
    healthy.priority = plan().router.priority;
    healthy.ready = true;
    set_initial_health(healthy, now);
    start(now);
    waiter.begin(*this, now);
  }

  /// Returns the time since the start at which the instance becomes master, or `limit`.
  base::Duration run(base::Duration limit) {
    for (; now < boot + limit; now += 10ms) {
      const auto before = probes;
      waiter.expire(now);
      if (gateway_answers && probes > before) waiter.on_neighbour("eth0", gateway, now);
      expire(vrrp::Timer::master_down, now);
      if (router().state() == State::master) break;
    }
    return now - boot;
  }

  base::Instant now = boot;
  std::vector<base::IpAddress> targets{gateway};
  bool gateway_answers = false;
  int probes = 0;
  std::vector<std::string> log;
  vrrp::LinkWaiter waiter{{.targets = [this](const auto &) { return targets; },
                           .probe = [this](const auto &, const auto &) { ++probes; },
                           .report = [this](const auto &, const std::string &text) { log.push_back(text); }}};

 private:
  void on_effect(const vrrp::Effect &) override {}
};

base::Duration master_after(base::Duration begin) {
  return begin + std::chrono::ceil<std::chrono::duration<int, std::centi>>(down);
}

}  // namespace

TEST_CASE("a gateway that answers within 250 ms delays nothing") {
  Bench bench;
  bench.run(240ms);
  bench.gateway_answers = true;
  CHECK(bench.run(1h) == master_after(0s));
  CHECK(bench.log.empty());
  bench.waiter.expire(bench.now + 1s);
  CHECK_FALSE(bench.waiter.deadline());
}

TEST_CASE("the option delays only the named instances, and only if there is a host to probe") {
  CHECK(Bench{"preempt_delay 5"}.run(10s) == 10s);
  CHECK(Bench{"", AwaitLink::always}.run(10s) == 10s);
  CHECK(Bench{""}.run(10s) == master_after(0s));
  CHECK(Bench{"nopreempt", AwaitLink::off}.run(10s) == master_after(0s));
  CHECK(Bench{"priority 255\n state MASTER", AwaitLink::always}.run(10s) == 0s);
  Bench alone;
  alone.targets.clear();
  CHECK(alone.run(10s) == master_after(0s));
}

TEST_CASE("a route that comes after the start is probed too") {
  Bench bench;
  bench.targets.clear();
  bench.run(1s);
  bench.targets = {gateway};
  CHECK(bench.run(10s) == 10s);
}

TEST_CASE("the master down timer starts with the first ARP packet of any host") {
  Bench bench;
  bench.run(5s);
  bench.waiter.on_neighbour("eth1", client, bench.now);
  bench.waiter.on_neighbour("eth0", *base::IpAddress::parse("fe80::9"), bench.now);
  bench.run(8s);
  bench.waiter.on_neighbour("eth0", client, bench.now);
  CHECK(bench.run(1h) == master_after(8s));
  CHECK(bench.log.at(1) == "eth0 passes packets after 8.0 s: listening for a master");
}

TEST_CASE("a gateway that limits its answers delays the takeover by one of its periods") {
  const base::Duration period = GENERATE(1250ms, 1500ms, 2500ms, 10000ms);
  Bench bench;
  for (base::Duration at{}; bench.router().state() != State::master; at += period) {
    bench.run(at + 10ms);
    bench.waiter.on_neighbour("eth0", gateway, bench.now);
  }
  CHECK(bench.now - boot <= period + down + 20ms);
}

TEST_CASE("a link that passes traffic only briefly makes the instance wait again") {
  Bench bench;
  bench.gateway_answers = true;
  bench.run(500ms);
  bench.gateway_answers = false;
  CHECK(bench.run(20s) == 20s);
}

TEST_CASE("with a dead gateway the wait ends after a minute, and the probes slow down") {
  Bench bench;
  CHECK(bench.run(1h) == master_after(60s));
  CHECK(bench.probes == 20 + 55);
  CHECK(bench.log == std::vector<std::string>{
                         "eth0 has a carrier, but receives nothing and 10.0.0.1 does not answer: waiting up to 60 s",
                         "timeout: nothing received on eth0 for 60 s, continuing anyway"});
}

TEST_CASE("a failover from a master whose adverts were received is not delayed") {
  Bench bench;
  bench.run(10s);
  const bool is_rejected = GENERATE(false, true);
  if (is_rejected)
    bench.on_any_advert(bench.now);
  else
    bench.on_advert({.sender = client, .priority = base::Priority{200}, .interval = 1s}, bench.now);
  const auto probes = bench.probes;
  CHECK(bench.run(1h) == master_after(10s));
  CHECK(bench.probes == probes);
}

TEST_CASE("a sync group waits for the link of its last member") {
  const auto plan = cluster_of({instance("state BACKUP\n nopreempt") + instance("state BACKUP", "VI_2", 52) +
                                "vrrp_sync_group G { group { VI_1\n VI_2 } }"},
                               AwaitLink::nopreempt);
  simulation::Cluster cluster{plan};
  cluster.inject({Kind::cut_off, 0});
  cluster.inject({Kind::starts, 0});
  cluster.run_for(30s);
  CHECK(cluster.node(0).state(1) == State::backup);
  cluster.inject({Kind::joined, 0});
  cluster.run_for(5s);
  CHECK(cluster.node(0).state(1) == State::master);
}

TEST_CASE("the forecast shows that a node behind a slow switch port leaves the VIP where it is") {
  const auto plan =
      cluster_of({instance("state BACKUP\n nopreempt\n priority 150"), instance("state BACKUP\n nopreempt")},
                 AwaitLink::nopreempt);
  const auto all = simulation::scenarios(plan);
  const auto late =
      std::ranges::find(all, "lb1 comes back behind a port that forwards after 30 s", &simulation::Scenario::name);
  REQUIRE(late != all.end());
  CHECK_FALSE(simulation::forecast_scenario(plan, *late).moves());
}

TEST_CASE("after any events there is one master, and a node behind a slow switch port does not displace it") {
  constexpr std::array kinds{Kind::starts,     Kind::starts,       Kind::dies,    Kind::stops, Kind::manual_failover,
                             Kind::link_fails, Kind::link_returns, Kind::cut_off, Kind::joined};
  const auto plan = cluster_of(
      {instance("state BACKUP\n nopreempt\n priority 150"), instance("state BACKUP\n nopreempt")}, AwaitLink::always);
  for (unsigned seed = 1; seed <= 200; ++seed) {
    INFO("seed " << seed);
    std::minstd_rand random{seed};
    simulation::Cluster cluster{plan};
    for (int step = 0; step < 12; ++step) {
      cluster.inject({kinds[random() % kinds.size()], random() % 2, "eth0"});
      cluster.run_for(std::chrono::milliseconds{random() % 6000});
    }
    for (const auto kind : {Kind::joined, Kind::link_returns, Kind::starts})
      for (std::size_t node = 0; node < 2; ++node) cluster.inject({kind, node, "eth0"});
    cluster.run_for(12s);
    const auto master = simulation::master_of(cluster);
    REQUIRE(master);
    const auto other = 1 - *master;
    const bool reboots = random() % 2 == 0;
    for (const auto kind :
         {reboots ? Kind::dies : Kind::link_fails, Kind::cut_off, reboots ? Kind::starts : Kind::link_returns})
      cluster.inject({kind, other, "eth0"});
    cluster.run_for(std::chrono::milliseconds{random() % 59000});
    CHECK(cluster.node(other).state(0) == State::backup);
    cluster.inject({Kind::joined, other});
    cluster.run_for(12s);
    CHECK(simulation::master_of(cluster) == master);
  }
}

}  // namespace link_wait_test
