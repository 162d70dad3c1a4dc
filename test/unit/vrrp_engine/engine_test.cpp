// The engine against the kernel: one instance, in a network namespace of its own.
#include "vrrp/engine/engine.hpp"

#include <algorithm>

#include "engine_fixture.hpp"
#include "problem_texts.hpp"

namespace engine_test {

using namespace sempervivum;
using sempervivum::test::EngineFixture;
using sempervivum::test::ip;
using sempervivum::test::make_link;
using sempervivum::test::run_until;

namespace {

vrrp::Plan owner_plan() {
  auto instance = sempervivum::test::instance("VI_1", 51, "lan0");
  instance.router.priority = base::owner_priority;
  instance.addresses = {sempervivum::test::planned("192.0.2.100", 24, "lan0"),
                        sempervivum::test::planned("192.0.2.101", 24, "lan0")};
  instance.multicast_group = sempervivum::test::ip_address("224.0.0.18");
  vrrp::Plan plan;
  plan.instances = {instance};
  return plan;
}

/// With a route by way of a neighbour and a rule beside the addresses.
vrrp::Plan with_route_and_rule() {
  auto plan = owner_plan();
  vrrp::PlannedRoute route;
  route.route.destination = {sempervivum::test::ip_address("10.20.0.0"), 16};
  route.route.hops.push_back({.gateway = sempervivum::test::ip_address("192.0.2.9")});
  route.interfaces.push_back("");
  plan.instances[0].routes = {route};
  vrrp::PlannedRule rule;
  rule.rule.priority = 500;
  rule.rule.table = 100;
  plan.instances[0].rules = {rule};
  return plan;
}

}  // namespace

TEST_CASE("an owner adds its VIPs at once and removes them at stop") {
  IN_NETWORK_NAMESPACE
  make_link();
  EngineFixture fixture;
  fixture.engine->start(owner_plan());
  CHECK(fixture.wait_line("(VI_1) Entering MASTER STATE"));
  CHECK(fixture.wait_for("192.0.2.101"));
  CHECK(fixture.has("192.0.2.100"));
  bool stopped = false;
  fixture.engine->stop(vrrp::StopPolicy::off, [&] { stopped = true; });
  CHECK(run_until(fixture.io, [&] { return stopped; }));
  CHECK(fixture.wait_without("192.0.2.100"));
  CHECK_FALSE(fixture.has("192.0.2.101"));
  CHECK(fixture.has("192.0.2.1"));
}

TEST_CASE("routes and rules follow the VIPs, and are restored when another process removes them") {
  IN_NETWORK_NAMESPACE
  make_link();
  EngineFixture fixture;
  REQUIRE(fixture.monitor.follow_routes());
  const auto plan = with_route_and_rule();
  fixture.engine->start(plan);
  const auto has_both = [&] {
    return fixture.monitor.routes().route_count() == 1 && fixture.monitor.routes().rule_count() == 1;
  };
  REQUIRE(run_until(fixture.io, has_both));
  ip("route del 10.20.0.0/16 via 192.0.2.9");
  CHECK(fixture.wait_line("(VI_1) route 10.20.0.0/16 via 192.0.2.9 was removed by another process: restoring it"));
  ip("rule del preference 500");
  CHECK(fixture.wait_line("(VI_1) rule 500 was removed by another process: restoring it"));
  CHECK(run_until(fixture.io, has_both));
  fixture.engine->stop(vrrp::StopPolicy::off, [] {});
  CHECK(run_until(fixture.io,
                  [&] { return fixture.monitor.routes().route_count() + fixture.monitor.routes().rule_count() == 0; }));
}

TEST_CASE("a reload changes only the routes that differ") {
  IN_NETWORK_NAMESPACE
  make_link();
  EngineFixture fixture;
  REQUIRE(fixture.monitor.follow_routes());
  auto plan = with_route_and_rule();
  fixture.engine->start(plan);
  REQUIRE(run_until(fixture.io, [&] { return fixture.monitor.routes().rule_count() == 1; }));
  std::size_t changes = 0;
  const auto subscription = fixture.monitor.observe_routes([&](const netlink::RouteChange &) { ++changes; });
  auto routes = plan.instances[0].routes;
  routes[0].route.metrics.set(netlink::Metric::mtu, 1400);
  plan.instances[0].routes = routes;
  fixture.engine->reload(plan);
  const auto has_mtu = [&] {
    const auto *route = fixture.monitor.routes().find(plan.instances[0].routes[0].route);
    return route != nullptr && route->metrics.get(netlink::Metric::mtu) == 1400;
  };
  CHECK(run_until(fixture.io, has_mtu));
  CHECK(changes == 2);
}

TEST_CASE("promote_secondaries is set while an instance wants it") {
  IN_NETWORK_NAMESPACE
  make_link();
  const auto setting = [] { return netlink::read_sysctl("ipv4/conf/lan0/promote_secondaries").value_or(-1); };
  const auto before = setting();
  {
    EngineFixture fixture;
    auto plan = owner_plan();
    plan.instances[0].promote_secondaries = true;
    fixture.engine->start(plan);
    CHECK(setting() == 1);
  }
  CHECK(setting() == before);
}

TEST_CASE("a VIP removed by another process is restored without an election, up to a limit") {
  IN_NETWORK_NAMESPACE
  make_link();
  EngineFixture fixture;
  fixture.engine->start(owner_plan());
  REQUIRE(fixture.wait_for("192.0.2.101"));
  const auto line = "(VI_1) address 192.0.2.101 on lan0 was removed by another process: restoring it";
  for (std::size_t times = 1; times <= 2; ++times) {
    ip("addr del 192.0.2.101/24 dev lan0");
    REQUIRE(fixture.wait_line(line, times));
    REQUIRE(fixture.wait_for("192.0.2.101"));
    fixture.io.run_for(vrrp::RestoreLimit::moment);
  }
  CHECK(fixture.book.count("(VI_1) Entering MASTER STATE") == 1);
  ip("addr del 192.0.2.101/24 dev lan0");
  CHECK(fixture.wait_line("(VI_1) Entering BACKUP STATE"));
  CHECK(fixture.wait_line("(VI_1) Entering MASTER STATE", 2));
}

TEST_CASE("a link that goes down is a fault at once, which clears when it comes up") {
  IN_NETWORK_NAMESPACE
  make_link();
  EngineFixture fixture;
  fixture.engine->start(owner_plan());
  REQUIRE(fixture.wait_for("192.0.2.100"));
  ip("link set lan1 down");
  CHECK(fixture.wait_line("(VI_1) Entering FAULT STATE"));
  CHECK(fixture.book.has("Netlink reports lan0 down"));
  CHECK(fixture.wait_without("192.0.2.100"));
  ip("link set lan1 up");
  CHECK(fixture.wait_line("(VI_1) Entering MASTER STATE", 2));
  CHECK(fixture.wait_for("192.0.2.100"));
}

TEST_CASE("an instance recovers when its interface is deleted and recreated") {
  IN_NETWORK_NAMESPACE
  make_link();
  EngineFixture fixture;
  fixture.engine->start(owner_plan());
  REQUIRE(fixture.wait_for("192.0.2.100"));
  ip("link del lan0");
  CHECK(fixture.wait_line("(VI_1) Entering FAULT STATE"));
  make_link();
  CHECK(fixture.wait_line("(VI_1) Entering MASTER STATE", 2));
  CHECK(fixture.wait_for("192.0.2.100"));
}

TEST_CASE("a reload of the same plan does nothing, another applies the difference") {
  IN_NETWORK_NAMESPACE
  make_link();
  EngineFixture fixture;
  auto plan = owner_plan();
  fixture.engine->start(plan);
  REQUIRE(fixture.wait_for("192.0.2.101"));
  REQUIRE(fixture.wait_line("(VI_1) Entering MASTER STATE"));
  const auto lines = fixture.book.lines.size();
  fixture.engine->reload(plan);
  CHECK(fixture.book.lines.size() == lines);
  auto &instance = plan.instances[0];
  instance.name = "renamed";
  instance.addresses[1] = sempervivum::test::planned("192.0.2.102", 24, "lan0");
  fixture.engine->reload(plan);
  CHECK(fixture.wait_for("192.0.2.102"));
  CHECK(fixture.wait_without("192.0.2.101"));
  CHECK(fixture.has("192.0.2.100"));
  CHECK(fixture.book.count("(VI_1) Entering MASTER STATE") == 1);
  fixture.engine->reload({});
  CHECK(fixture.wait_without("192.0.2.100"));
}

TEST_CASE("a reload of the base priority clamps the effective priority as a start would") {
  IN_NETWORK_NAMESPACE
  make_link();
  EngineFixture fixture;
  auto plan = owner_plan();
  plan.scripts = {{.name = "chk", .command = sempervivum::test::command("/chk"), .interval = std::chrono::hours{1}}};
  plan.instances[0].add_tracker({vrrp::TrackKind::script, "chk", 20});
  plan.instances[0].router.priority = base::Priority{252};
  fixture.engine->start(plan);
  fixture.runner.end();
  REQUIRE(fixture.engine->find("VI_1")->router().priority() == base::Priority{254});
  plan.instances[0].router.priority = base::Priority{250};
  fixture.engine->reload(plan);
  CHECK(fixture.engine->find("VI_1")->router().priority() == base::Priority{254});
  plan.instances[0].router.priority = base::Priority{200};
  fixture.engine->reload(plan);
  CHECK(fixture.engine->find("VI_1")->router().priority() == base::Priority{220});
}

TEST_CASE("a track script that a reload adds runs at once, and its failure is a fault") {
  IN_NETWORK_NAMESPACE
  make_link();
  EngineFixture fixture;
  auto plan = owner_plan();
  fixture.engine->start(plan);
  REQUIRE(fixture.wait_for("192.0.2.100"));
  plan.scripts = {{.name = "chk", .command = sempervivum::test::command("/chk"), .interval = std::chrono::hours{1}}};
  plan.instances[0].add_tracker({vrrp::TrackKind::script, "chk", 0});
  fixture.engine->reload(plan);
  REQUIRE(fixture.runner.started == std::vector<std::string>{"/chk"});
  fixture.runner.end({base::RunResult::Kind::exited, 1});
  CHECK(fixture.wait_line("(VI_1) Entering FAULT STATE"));
  CHECK(fixture.wait_without("192.0.2.100"));
}

TEST_CASE("after a reload the engine reports the track scripts and the BFD sessions of the new plan") {
  IN_NETWORK_NAMESPACE
  make_link();
  EngineFixture fixture;
  auto plan = owner_plan();
  plan.scripts = {{.name = "old", .command = sempervivum::test::command("/old"), .interval = std::chrono::hours{1}}};
  fixture.engine->start(plan);
  REQUIRE(fixture.wait_for("192.0.2.100"));
  plan.scripts[0].name = "new";
  plan.trackers.sessions.emplace_back().name = "far";
  fixture.engine->reload(plan);
  REQUIRE(fixture.engine->tracked_scripts().size() == 1);
  CHECK(fixture.engine->tracked_scripts().front().name == "new");
  CHECK(fixture.engine->running_results().sessions.contains("far"));
}

TEST_CASE("a unicast instance warns while its source address is lost") {
  IN_NETWORK_NAMESPACE
  make_link();
  ip("addr add 192.0.2.7/24 dev lan0");
  EngineFixture fixture;
  auto plan = owner_plan();
  plan.instances[0].source = sempervivum::test::ip_address("192.0.2.7");
  plan.instances[0].peers.emplace_back().address = sempervivum::test::ip_address("192.0.2.8");
  fixture.engine->start(plan);
  REQUIRE(fixture.wait_for("192.0.2.100"));
  const auto warns = [&] {
    return std::ranges::any_of(sempervivum::test::problem_texts(*fixture.engine->find("VI_1")), [](const auto &text) {
      return text.starts_with("WARNING source_missing: this host has lost 192.0.2.7");
    });
  };
  CHECK_FALSE(warns());
  ip("addr del 192.0.2.7/24 dev lan0");
  CHECK(run_until(fixture.io, warns));
  ip("addr add 192.0.2.7/24 dev lan0");
  CHECK(run_until(fixture.io, [&] { return !warns(); }));
}

TEST_CASE("VIPs left by an earlier run are removed at the start") {
  IN_NETWORK_NAMESPACE
  make_link();
  ip("addr add 192.0.2.100/24 dev lan0");
  EngineFixture fixture;
  auto plan = owner_plan();
  plan.instances[0].router.priority = base::Priority{100};
  fixture.engine->start(plan);
  CHECK(fixture.wait_without("192.0.2.100"));
  CHECK(fixture.wait_line("(VI_1) Entering BACKUP STATE (init)"));
}

}  // namespace engine_test
