
#include <algorithm>
#include <string>
#include <vector>

#include "base/format.hpp"
#include "catch.hpp"
#include "kernel_fixture.hpp"
#include "namespace.hpp"
#include "netlink/monitor.hpp"

namespace route_monitor_test {

namespace base = sempervivum::base;
using namespace sempervivum::netlink;
using namespace sempervivum::netlink::test;
using sempervivum::base::IpAddress;
using sempervivum::test::ip;
using sempervivum::test::run_until;

namespace {

/// The reported changes of routes and rules, as "+10.0.0.0", "~…", "-…", "+500".
struct Log {
  std::vector<std::string> lines;

  void operator()(const RouteAdded &it) { record("+", it.route); }
  void operator()(const RouteChanged &it) { record("~", it.after); }
  void operator()(const RouteRemoved &it) { record("-", it.route); }
  void operator()(const RuleAdded &it) { lines.push_back(base::format("+{}", it.rule.priority)); }
  void operator()(const RuleRemoved &it) { lines.push_back(base::format("-{}", it.rule.priority)); }

  void record(std::string_view sign, const Route &route) {
    lines.push_back(base::format("{}{}", sign, route.destination.address.to_string()));
  }
  bool has(std::string_view line) const { return std::ranges::find(lines, line) != lines.end(); }
};

struct RouteMonitorFixture : KernelFixture {
  RouteMonitorFixture()
      : monitor{Monitor::open(loop).value()},
        subscription{monitor.observe_routes([this](const RouteChange &change) { std::visit(log, change); })} {
    add_pair();
  }

  void follow() {
    REQUIRE(monitor.follow_routes());
    REQUIRE(run_until(loop, [this] { return monitor.knows_routes(); }));
  }

  bool was_reported(std::string_view line) {
    INFO(line);
    return run_until(loop, [&] { return log.has(line); });
  }

  Monitor monitor;
  Log log;
  Subscription subscription;
};

}  // namespace

TEST_CASE("existing routes and rules are reported when monitoring begins") {
  IN_NETWORK_NAMESPACE
  RouteMonitorFixture fixture;
  ip("route add 10.0.0.0/8 via 192.0.2.9 proto keepalived");
  ip("route add 10.0.0.0/8 via 192.0.2.9 proto keepalived table 1000");
  ip("-6 route add fd01::/64 via fd00::9 dev va proto keepalived");
  ip("route add 11.0.0.0/8 via 192.0.2.9 proto static");
  ip("rule add pref 500 from 10.0.0.0/8 table 100 protocol keepalived");
  fixture.follow();
  CHECK(fixture.monitor.routes().route_count() == 3);
  CHECK(fixture.monitor.routes().rule_count() == 1);
  CHECK(fixture.log.lines.size() == 4);
}

TEST_CASE("the monitor ignores routes unless asked to monitor them") {
  IN_NETWORK_NAMESPACE
  RouteMonitorFixture fixture;
  ip("route add 10.0.0.0/8 via 192.0.2.9 proto keepalived");
  ip("link add name vc type veth peer name vd");
  REQUIRE(run_until(fixture.loop, [&] { return fixture.monitor.link("vc") != nullptr; }));
  CHECK(fixture.log.lines.empty());
  CHECK_FALSE(fixture.monitor.knows_routes());
}

TEST_CASE("a route or rule removed by another process is reported") {
  IN_NETWORK_NAMESPACE
  RouteMonitorFixture fixture;
  fixture.follow();
  ip("route add 10.0.0.0/8 via 192.0.2.9 proto keepalived");
  ip("-6 route add fd01::/64 via fd00::9 dev va proto keepalived");
  ip("rule add pref 500 from 10.0.0.0/8 table 100 protocol keepalived");
  REQUIRE(fixture.was_reported("+10.0.0.0"));
  REQUIRE(fixture.was_reported("+fd01::"));
  REQUIRE(fixture.was_reported("+500"));
  ip("route del 10.0.0.0/8");
  ip("-6 route del fd01::/64");
  ip("rule del pref 500");
  CHECK(fixture.was_reported("-10.0.0.0"));
  CHECK(fixture.was_reported("-fd01::"));
  CHECK(fixture.was_reported("-500"));
  CHECK(fixture.monitor.routes().route_count() == 0);
}

TEST_CASE("a route replaced by a foreign one is reported as removed") {
  IN_NETWORK_NAMESPACE
  RouteMonitorFixture fixture;
  fixture.follow();
  ip("route add 10.0.0.0/8 via 192.0.2.9 proto keepalived");
  ip("-6 route add fd01::/64 via fd00::9 dev va proto keepalived");
  ip("route replace 10.0.0.0/8 via 192.0.2.10 proto static");
  ip("-6 route replace fd01::/64 via fd00::10 dev va proto static");
  CHECK(fixture.was_reported("-10.0.0.0"));
  CHECK(fixture.was_reported("-fd01::"));
}

TEST_CASE("routes that the kernel removes without a notification are reported") {
  IN_NETWORK_NAMESPACE
  RouteMonitorFixture fixture;
  fixture.follow();
  ip("addr add 192.0.2.50/32 dev va");
  ip("route add 10.0.0.0/8 via 192.0.2.9 proto keepalived");
  ip("route add 11.0.0.0/8 via 192.0.2.9 src 192.0.2.50 proto keepalived");
  ip("-6 route add fd01::/64 via fd00::9 dev va proto keepalived");
  REQUIRE(fixture.was_reported("+fd01::"));
  SECTION("with its preferred source") {
    ip("addr del 192.0.2.50/32 dev va");
    CHECK(fixture.was_reported("-11.0.0.0"));
    CHECK_FALSE(fixture.log.has("-10.0.0.0"));
  }
  SECTION("with the last address") {
    ip("-4 addr flush dev va");
    CHECK(fixture.was_reported("-10.0.0.0"));
    CHECK_FALSE(fixture.log.has("-fd01::"));
  }
  SECTION("with its link down") {
    ip("link set va down");
    CHECK(fixture.was_reported("-10.0.0.0"));
    CHECK(fixture.was_reported("-fd01::"));
  }
  SECTION("with its link") {
    ip("link del va");
    CHECK(fixture.was_reported("-10.0.0.0"));
    CHECK(fixture.was_reported("-fd01::"));
  }
  CHECK(fixture.was_reported("-11.0.0.0"));
}

TEST_CASE("foreign routes neither wake the loop nor fill the buffer") {
  IN_NETWORK_NAMESPACE
  RouteMonitorFixture fixture;
  fixture.follow();
  const auto va = fixture.index("va");
  const auto before = fixture.monitor.counters().messages;
  Batch batch;
  for (std::uint32_t n = 0; n < 2000; ++n) {
    Route route;
    route.destination = {IpAddress::parse(base::format("10.0.{}.{}", n / 250, n % 250)).value(), 32};
    route.hops.push_back({.link = va});
    route.protocol = RTPROT_BGP;
    add_route(batch, route, RouteInsert::add);
  }
  CHECK(fixture.on_effect(std::move(batch)).empty());
  ip("route add 11.0.0.0/8 via 192.0.2.9 proto keepalived");
  REQUIRE(fixture.was_reported("+11.0.0.0"));
  CHECK(fixture.monitor.counters().messages - before < 20);
  fixture.monitor.refresh();
  const auto dumps = fixture.monitor.counters().dumps;
  REQUIRE(run_until(fixture.loop, [&] { return fixture.monitor.counters().dumps > dumps; }));
  CHECK(fixture.monitor.counters().messages - before < 100);
  CHECK(fixture.monitor.counters().overruns == 0);
}

TEST_CASE("route removals that an overrun has hidden are detected") {
  IN_NETWORK_NAMESPACE
  RouteMonitorFixture fixture;
  Monitor narrow = Monitor::open(fixture.loop, {.receive_buffer = 4096}).value();
  Log log;
  const auto subscription = narrow.observe_routes([&log](const RouteChange &change) { std::visit(log, change); });
  REQUIRE(narrow.follow_routes());
  ip("route add 10.0.0.0/8 via 192.0.2.9 proto keepalived");
  REQUIRE(run_until(fixture.loop, [&] { return log.has("+10.0.0.0"); }));
  for (int n = 0; n < 40; ++n) ip(base::format("addr add 192.0.2.{}/32 dev va", 100 + n));
  ip("route del 10.0.0.0/8");
  REQUIRE(run_until(fixture.loop, [&] { return log.has("-10.0.0.0"); }));
  CHECK(narrow.counters().overruns > 0);
}

}  // namespace route_monitor_test
