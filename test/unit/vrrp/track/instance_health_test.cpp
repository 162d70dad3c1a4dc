#include "vrrp/track/instance_health.hpp"

#include "catch.hpp"
#include "vrrp/plans.hpp"
#include "vrrp/track/interface_facts.hpp"

namespace instance_health_test {

using namespace sempervivum;
using namespace sempervivum::vrrp;
using test::Painter;

namespace {

constexpr unsigned up = IFF_UP | IFF_RUNNING | IFF_MULTICAST;

const TrackerResults all_good{.script = [](const std::string &) { return Verdict::good; },
                              .file = [](const std::string &) { return std::optional{0}; },
                              .process = [](const std::string &) { return Verdict::good; },
                              .bfd = [](const std::string &) { return Verdict::good; }};

/// Returns the health of the instance if it is the only one.
Health judge(const InstancePlan &plan, const netlink::Picture &picture, const TrackerResults &results,
             const std::string &socket_error = {}) {
  test::Own own{picture, {plan}};
  return vrrp::judge(plan, {.picture = picture, .own = own.addresses}, results, {.socket = socket_error});
}

Painter healthy() {
  Painter painter;
  painter.link(2, "eth0", up).address(2, "192.0.2.1", 24);
  return painter;
}

}  // namespace

TEST_CASE("an instance on a healthy interface has no fault") {
  const auto health = judge(test::instance("A", 1), healthy().picture(), all_good);
  CHECK(health.faults.empty());
  CHECK(health.ready);
  CHECK(health.priority == base::Priority{100});
}

TEST_CASE("each missing prerequisite is a fault with its own name") {
  auto plan = test::instance("A", 1);
  Painter painter;
  FaultReason expected{};
  SECTION("interface") { expected = FaultReason::interface_missing; }
  SECTION("carrier") {
    painter.link(2, "eth0", IFF_UP | IFF_MULTICAST).address(2, "192.0.2.1", 24);
    expected = FaultReason::interface_down;
  }
  SECTION("source address") {
    painter.link(2, "eth0", up).address(2, "192.0.2.100", 24);
    expected = FaultReason::no_source_address;
  }
  SECTION("multicast") {
    painter.link(2, "eth0", IFF_UP | IFF_RUNNING).address(2, "192.0.2.1", 24);
    expected = FaultReason::no_multicast;
  }
  SECTION("tracked interface") {
    painter = healthy();
    plan.add_tracker({TrackKind::interface, "eth9", 0, false});
    expected = FaultReason::tracked_interface_down;
  }
  SECTION("unicast peer") {
    painter = healthy();
    plan.fault_without_peer = true;
    expected = FaultReason::no_unicast_peer;
  }
  const auto health = judge(plan, painter.picture(), all_good);
  REQUIRE(health.faults.size() == 1);
  CHECK(health.faults[0].reason == expected);
}

TEST_CASE("an untracked primary interface may be down") {
  auto plan = test::instance("A", 1);
  plan.track_primary = false;
  Painter painter;
  painter.link(2, "eth0", IFF_UP | IFF_MULTICAST).address(2, "192.0.2.1", 24);
  CHECK(judge(plan, painter.picture(), all_good).faults.empty());
}

TEST_CASE("scripts move the priority or are a fault") {
  auto plan = test::instance("A", 1);
  plan.add_tracker({TrackKind::script, "weighted", -30, false});
  plan.add_tracker({TrackKind::script, "vital", 0, false});
  const auto verdicts = [](const std::string &name) { return name == "vital" ? Verdict::good : Verdict::bad; };
  const auto health = judge(plan, healthy().picture(), {.script = verdicts});
  CHECK(health.priority == base::Priority{70});
  CHECK(health.faults.empty());
  const auto failed = judge(plan, healthy().picture(), {.script = [](const auto &) { return Verdict::bad; }});
  REQUIRE(failed.faults.size() == 1);
  CHECK(failed.faults[0].subject == "vital");
}

TEST_CASE("an instance without an interface uses that of its unicast source, but is not bound to it") {
  auto plan = test::instance("A", 1, "");
  plan.peers = {{test::ip_address("192.0.2.2")}};
  const auto painter = healthy();
  const test::Own own{painter.picture(), {plan}};
  CHECK(find_binding(plan, painter.picture(), own.addresses).link == nullptr);
  plan.source = test::ip_address("192.0.2.1");
  const auto place = find_binding(plan, painter.picture(), own.addresses);
  REQUIRE(place.link != nullptr);
  CHECK(place.link->name == "eth0");
  CHECK_FALSE(place.bound);
  CHECK(judge(plan, painter.picture(), all_good).faults.empty());
}

TEST_CASE("an instance in a missing VRF has no interface") {
  auto plan = test::instance("A", 1, "");
  plan.peers = {{test::ip_address("192.0.2.2")}};
  plan.source = test::ip_address("192.0.2.1");
  plan.vrf = base::InterfaceName{"red"};
  auto painter = healthy();
  const test::Own own{painter.picture(), {plan}};
  const auto place = [&] { return find_binding(plan, painter.picture(), own.addresses); };
  CHECK((place().bound && place().link == nullptr));
  const auto health = judge(plan, painter.picture(), all_good);
  REQUIRE(health.faults.size() == 1);
  CHECK(health.faults[0].subject == "red");
  painter.link(9, "red");
  REQUIRE(place().vrf != nullptr);
  CHECK(place().vrf->name == "red");
  CHECK_FALSE(place().bound);
  CHECK(judge(plan, painter.picture(), all_good).faults.empty());
}

TEST_CASE("a rename concerns both names") {
  Painter painter;
  painter.link(2, "eth0").link(2, "lan0");
  CHECK(changed_interfaces(painter.changes().back(), painter.picture()) == std::vector<std::string>{"eth0", "lan0"});
}

TEST_CASE("tracked files, processes and sessions each have their fault") {
  auto plan = test::instance("A", 1);
  plan.add_tracker({TrackKind::file, "f", 0, false});
  plan.add_tracker({TrackKind::process, "p", 0, false});
  plan.add_tracker({TrackKind::bfd, "b", 0, false});
  const TrackerResults all_bad{.script = {},
                               .file = [](const std::string &) { return std::optional{1}; },
                               .process = [](const std::string &) { return Verdict::bad; },
                               .bfd = [](const std::string &) { return Verdict::bad; }};
  CHECK(judge(plan, healthy().picture(), all_good).faults.empty());
  CHECK(describe(judge(plan, healthy().picture(), all_bad).faults) ==
        "tracked file (f), tracked process (p), tracked BFD session down (b)");
}

TEST_CASE("a file that cannot be watched is not tracked") {
  auto plan = test::instance("A", 1);
  plan.trackers = {{TrackKind::file, "f", 0, true}};
  auto results = all_good;
  CHECK_FALSE(judge(plan, healthy().picture(), results).faults.empty());
  results.file = [](const std::string &) { return std::optional<int>{}; };
  CHECK(judge(plan, healthy().picture(), results).faults.empty());
}

TEST_CASE("a link's state takes effect after its up and down delays") {
  auto results = all_good;
  results.is_up = [](const netlink::Link &) { return false; };
  CHECK(judge(test::instance("A", 1), healthy().picture(), results).faults.size() == 1);
}

TEST_CASE("a unicast source address has to be on this host") {
  auto plan = test::instance("A", 1);
  plan.peers = {{test::ip_address("192.0.2.1")}};
  plan.source = test::ip_address("192.0.2.2");
  const auto words = [&plan](const Painter &painter) {
    return describe(judge(plan, painter.picture(), all_good).faults);
  };
  CHECK(words(healthy()) == "source address 192.0.2.2 is not on this host");
  CHECK(words(healthy().address(2, "192.0.2.2", 24)).empty());
  CHECK(words(healthy().link(3, "lo").address(3, "192.0.2.2", 32)).empty());
  plan.interface = "";
  CHECK(words(healthy()) == "source address 192.0.2.2 is not on this host");
  CHECK(words(healthy().address(2, "192.0.2.2", 24)).empty());
}

TEST_CASE("a link-local unicast source has to be on the instance's interface") {
  auto plan = test::instance("A", 1);
  plan.family = base::Family::ipv6;
  plan.peers = {{test::ip_address("fe80::2")}};
  plan.source = test::ip_address("fe80::1");
  auto painter = healthy().link(3, "eth1").address(3, "fe80::1", 64);
  CHECK_FALSE(judge(plan, painter.picture(), all_good).faults.empty());
  painter.address(2, "fe80::1", 64, IFA_F_PERMANENT | IFA_F_TENTATIVE);
  CHECK_FALSE(judge(plan, painter.picture(), all_good).faults.empty());
  painter.address(2, "fe80::1", 64);
  CHECK(judge(plan, painter.picture(), all_good).faults.empty());
}

TEST_CASE("ip_nonlocal_bind lets unicast adverts come from an address that is not there") {
  auto plan = test::instance("A", 1);
  plan.peers = {{test::ip_address("192.0.2.1")}};
  plan.source = test::ip_address("192.0.2.2");
  const auto painter = healthy();
  const test::Own own{painter.picture(), {plan}};
  Host host{.picture = painter.picture(), .own = own.addresses};
  host.sends_from_anywhere = [](base::Family family) { return family == base::Family::ipv4; };
  CHECK(judge(plan, host, all_good).faults.empty());
  plan.track_source = true;
  CHECK_FALSE(judge(plan, host, all_good).faults.empty());
}

TEST_CASE("a multicast source counts as present unless it is tracked") {
  auto plan = test::instance("A", 1);
  plan.source = test::ip_address("192.0.2.77");
  const auto painter = healthy();
  CHECK(judge(plan, painter.picture(), all_good).faults.empty());
  plan.track_source = true;
  CHECK(judge(plan, painter.picture(), all_good).faults.at(0).reason == FaultReason::source_not_here);
  plan.source = test::ip_address("192.0.2.1");
  CHECK(judge(plan, painter.picture(), all_good).faults.empty());
}

TEST_CASE("without a socket an instance is faulty, and says why") {
  const auto plan = test::instance("A", 1);
  const auto health =
      judge(plan, healthy().picture(), all_good, "eth0: join multicast group: No buffer space available");
  CHECK(describe(health.faults) == "no socket (eth0: join multicast group: No buffer space available)");
}

}  // namespace instance_health_test
