#include "vrrp/kernel/shared_networks.hpp"

#include "catch.hpp"
#include "vrrp/plans.hpp"

namespace shared_networks_test {

using namespace sempervivum;
using namespace sempervivum::vrrp;

namespace {

constexpr std::uint8_t secondary = IFA_F_PERMANENT | IFA_F_SECONDARY;

/// A plan with the VIP 192.0.2.100/24 on eth0.
struct NetworksFixture {
  NetworksFixture() {
    host.link(2, "eth0");
    plan.instances = {test::instance("VI_1", 51, "eth0")};
    plan.instances[0].addresses = {test::planned("192.0.2.100", 24, "eth0")};
  }

  bool promotes_after_set_plan() {
    networks.set_plan(plan, host.link_cache());
    return networks.interfaces().size() == 1;
  }
  bool notices_last_change() { return networks.on_netlink_change(host.changes().back(), host.link_cache()); }

  test::LinkCacheBuilder host;
  Plan plan;
  SharedNetworks networks;
};

}  // namespace

TEST_CASE_METHOD(NetworksFixture, "a VIP that is alone in its network needs no promote_secondaries") {
  host.address(2, "198.51.100.1", 24).address(2, "192.0.2.100", 24);
  CHECK_FALSE(promotes_after_set_plan());
  host.address(2, "192.0.2.101", 24, secondary);
  CHECK_FALSE(notices_last_change());
  CHECK_FALSE(promotes_after_set_plan());
}

TEST_CASE_METHOD(NetworksFixture, "removing a VIP must not remove other addresses of its network") {
  SECTION("the host's") { host.address(2, "192.0.2.1", 24); }
  SECTION("the host's behind a stale VIP") {
    host.address(2, "192.0.2.100", 24).address(2, "192.0.2.1", 24, secondary);
  }
  SECTION("a second VIP") { plan.instances[0].excluded = {test::planned("192.0.2.101", 24, "eth0")}; }
  CHECK(promotes_after_set_plan());
  CHECK(promotes_after_set_plan());
}

TEST_CASE_METHOD(NetworksFixture, "an address that the host gets after the start is protected") {
  CHECK_FALSE(promotes_after_set_plan());
  host.address(2, "192.0.2.1", 24);
  CHECK(notices_last_change());
  CHECK(networks.interfaces().size() == 1);
}

TEST_CASE_METHOD(NetworksFixture, "a VIP with a full-length prefix has no secondary addresses") {
  host.address(2, "192.0.2.1", 24);
  plan.instances[0].addresses = {test::planned("192.0.2.100", 32, "eth0"), test::planned("192.0.2.101", 32, "eth0")};
  CHECK_FALSE(promotes_after_set_plan());
}

}  // namespace shared_networks_test
