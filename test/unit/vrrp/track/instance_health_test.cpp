#include "vrrp/track/instance_health.hpp"

#include "catch.hpp"
#include "vrrp/plans.hpp"
#include "vrrp/track/interface_facts.hpp"

namespace instance_health_test {

using namespace sempervivum;
using namespace sempervivum::vrrp;
using test::LinkCacheBuilder;

namespace {

constexpr unsigned up = IFF_UP | IFF_RUNNING | IFF_MULTICAST;

const TrackerResults all_good{.script = [](const std::string &) { return Verdict::good; },
                              .file = [](const std::string &) { return std::optional{0}; },
                              .process = [](const std::string &) { return Verdict::good; },
                              .bfd = [](const std::string &) { return Verdict::good; }};

/// Returns the health of the instance if it is the only one.
Health evaluate_health(const InstancePlan &plan, const netlink::LinkCache &link_cache, const TrackerResults &results,
                       const std::string &socket_error = {}) {
  test::Own own{link_cache, {plan}};
  return vrrp::evaluate_health(plan, {.link_cache = link_cache, .own = own.addresses}, results,
                               {.socket = socket_error});
}

LinkCacheBuilder healthy() {
  LinkCacheBuilder builder;
  builder.link(2, "eth0", up).address(2, "192.0.2.1", 24);
  return builder;
}

}  // namespace

TEST_CASE("an instance on a healthy interface has no fault") {
  const auto health = evaluate_health(test::instance("A", 1), healthy().link_cache(), all_good);
  CHECK(health.faults.empty());
  CHECK(health.ready);
  CHECK(health.priority == base::Priority{100});
}

TEST_CASE("each missing prerequisite is a fault with its own name") {
  auto plan = test::instance("A", 1);
  LinkCacheBuilder builder;
  FaultReason expected{};
  SECTION("interface") { expected = FaultReason::interface_missing; }
  SECTION("carrier") {
    builder.link(2, "eth0", IFF_UP | IFF_MULTICAST).address(2, "192.0.2.1", 24);
    expected = FaultReason::interface_down;
  }
  SECTION("source address") {
    builder.link(2, "eth0", up).address(2, "192.0.2.100", 24);
    expected = FaultReason::no_source_address;
  }
  SECTION("multicast") {
    builder.link(2, "eth0", IFF_UP | IFF_RUNNING).address(2, "192.0.2.1", 24);
    expected = FaultReason::no_multicast;
  }
  SECTION("tracked interface") {
    builder = healthy();
    plan.add_tracker({TrackKind::interface, "eth9", 0, false});
    expected = FaultReason::tracked_interface_down;
  }
  SECTION("unicast peer") {
    builder = healthy();
    plan.fault_without_peer = true;
    expected = FaultReason::no_unicast_peer;
  }
  const auto health = evaluate_health(plan, builder.link_cache(), all_good);
  REQUIRE(health.faults.size() == 1);
  CHECK(health.faults[0].reason == expected);
}

TEST_CASE("an untracked primary interface may be down") {
  auto plan = test::instance("A", 1);
  plan.track_primary = false;
  LinkCacheBuilder builder;
  builder.link(2, "eth0", IFF_UP | IFF_MULTICAST).address(2, "192.0.2.1", 24);
  CHECK(evaluate_health(plan, builder.link_cache(), all_good).faults.empty());
}

TEST_CASE("a script changes the priority or causes a fault") {
  auto plan = test::instance("A", 1);
  plan.add_tracker({TrackKind::script, "weighted", -30, false});
  plan.add_tracker({TrackKind::script, "vital", 0, false});
  const auto verdicts = [](const std::string &name) { return name == "vital" ? Verdict::good : Verdict::bad; };
  const auto health = evaluate_health(plan, healthy().link_cache(), {.script = verdicts});
  CHECK(health.priority == base::Priority{70});
  CHECK(health.faults.empty());
  const auto failed =
      evaluate_health(plan, healthy().link_cache(), {.script = [](const auto &) { return Verdict::bad; }});
  REQUIRE(failed.faults.size() == 1);
  CHECK(failed.faults[0].subject == "vital");
}

TEST_CASE("an instance without an interface uses that of its unicast source, but is not bound to it") {
  auto plan = test::instance("A", 1, "");
  plan.peers = {{test::ip_address("192.0.2.2")}};
  const auto builder = healthy();
  const test::Own own{builder.link_cache(), {plan}};
  CHECK(find_binding(plan, builder.link_cache(), own.addresses).link == nullptr);
  plan.source = test::ip_address("192.0.2.1");
  const auto place = find_binding(plan, builder.link_cache(), own.addresses);
  REQUIRE(place.link != nullptr);
  CHECK(place.link->name == "eth0");
  CHECK_FALSE(place.bound);
  CHECK(evaluate_health(plan, builder.link_cache(), all_good).faults.empty());
}

TEST_CASE("an instance in a missing VRF has no interface") {
  auto plan = test::instance("A", 1, "");
  plan.peers = {{test::ip_address("192.0.2.2")}};
  plan.source = test::ip_address("192.0.2.1");
  plan.vrf = base::InterfaceName{"red"};
  auto builder = healthy();
  const test::Own own{builder.link_cache(), {plan}};
  const auto place = [&] { return find_binding(plan, builder.link_cache(), own.addresses); };
  CHECK((place().bound && place().link == nullptr));
  const auto health = evaluate_health(plan, builder.link_cache(), all_good);
  REQUIRE(health.faults.size() == 1);
  CHECK(health.faults[0].subject == "red");
  builder.link(9, "red");
  REQUIRE(place().vrf != nullptr);
  CHECK(place().vrf->name == "red");
  CHECK_FALSE(place().bound);
  CHECK(evaluate_health(plan, builder.link_cache(), all_good).faults.empty());
}

TEST_CASE("renaming an interface affects both its old and its new name") {
  LinkCacheBuilder builder;
  builder.link(2, "eth0").link(2, "lan0");
  CHECK(changed_interfaces(builder.changes().back(), builder.link_cache()) == std::vector<std::string>{"eth0", "lan0"});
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
  CHECK(evaluate_health(plan, healthy().link_cache(), all_good).faults.empty());
  CHECK(describe(evaluate_health(plan, healthy().link_cache(), all_bad).faults) ==
        "tracked file (f), tracked process (p), tracked BFD session down (b)");
}

TEST_CASE("a file that cannot be watched is not tracked") {
  auto plan = test::instance("A", 1);
  plan.trackers = {{TrackKind::file, "f", 0, true}};
  auto results = all_good;
  CHECK_FALSE(evaluate_health(plan, healthy().link_cache(), results).faults.empty());
  results.file = [](const std::string &) { return std::optional<int>{}; };
  CHECK(evaluate_health(plan, healthy().link_cache(), results).faults.empty());
}

TEST_CASE("a link's state takes effect after its up and down delays") {
  auto results = all_good;
  results.is_up = [](const netlink::Link &) { return false; };
  CHECK(evaluate_health(test::instance("A", 1), healthy().link_cache(), results).faults.size() == 1);
}

TEST_CASE("a unicast source address has to be on this host") {
  auto plan = test::instance("A", 1);
  plan.peers = {{test::ip_address("192.0.2.1")}};
  plan.source = test::ip_address("192.0.2.2");
  const auto fault_text = [&plan](const LinkCacheBuilder &builder) {
    return describe(evaluate_health(plan, builder.link_cache(), all_good).faults);
  };
  CHECK(fault_text(healthy()) == "source address 192.0.2.2 is not on this host");
  CHECK(fault_text(healthy().address(2, "192.0.2.2", 24)).empty());
  CHECK(fault_text(healthy().link(3, "lo").address(3, "192.0.2.2", 32)).empty());
  plan.interface = "";
  CHECK(fault_text(healthy()) == "source address 192.0.2.2 is not on this host");
  CHECK(fault_text(healthy().address(2, "192.0.2.2", 24)).empty());
}

TEST_CASE("a link-local unicast source has to be on the instance's interface") {
  auto plan = test::instance("A", 1);
  plan.family = base::Family::ipv6;
  plan.peers = {{test::ip_address("fe80::2")}};
  plan.source = test::ip_address("fe80::1");
  auto builder = healthy().link(3, "eth1").address(3, "fe80::1", 64);
  CHECK_FALSE(evaluate_health(plan, builder.link_cache(), all_good).faults.empty());
  builder.address(2, "fe80::1", 64, IFA_F_PERMANENT | IFA_F_TENTATIVE);
  CHECK_FALSE(evaluate_health(plan, builder.link_cache(), all_good).faults.empty());
  builder.address(2, "fe80::1", 64);
  CHECK(evaluate_health(plan, builder.link_cache(), all_good).faults.empty());
}

TEST_CASE("ip_nonlocal_bind lets unicast adverts come from an address that is not on the host") {
  auto plan = test::instance("A", 1);
  plan.peers = {{test::ip_address("192.0.2.1")}};
  plan.source = test::ip_address("192.0.2.2");
  const auto builder = healthy();
  const test::Own own{builder.link_cache(), {plan}};
  Host host{.link_cache = builder.link_cache(), .own = own.addresses};
  host.sends_from_anywhere = [](base::Family family) { return family == base::Family::ipv4; };
  CHECK(evaluate_health(plan, host, all_good).faults.empty());
  plan.track_source = true;
  CHECK_FALSE(evaluate_health(plan, host, all_good).faults.empty());
}

TEST_CASE("a multicast source counts as present unless it is tracked") {
  auto plan = test::instance("A", 1);
  plan.source = test::ip_address("192.0.2.77");
  const auto builder = healthy();
  CHECK(evaluate_health(plan, builder.link_cache(), all_good).faults.empty());
  plan.track_source = true;
  CHECK(evaluate_health(plan, builder.link_cache(), all_good).faults.at(0).reason == FaultReason::source_not_here);
  plan.source = test::ip_address("192.0.2.1");
  CHECK(evaluate_health(plan, builder.link_cache(), all_good).faults.empty());
}

TEST_CASE("without a socket an instance is faulty, and says why") {
  const auto plan = test::instance("A", 1);
  const auto health =
      evaluate_health(plan, healthy().link_cache(), all_good, "eth0: join multicast group: No buffer space available");
  CHECK(describe(health.faults) == "no socket (eth0: join multicast group: No buffer space available)");
}

}  // namespace instance_health_test
