#include "vrrp/track/interface_facts.hpp"

#include "catch.hpp"
#include "vrrp/plans.hpp"

namespace interface_facts_test {

using namespace sempervivum;
using namespace sempervivum::vrrp;
using test::LinkCacheBuilder;

namespace {

const auto source = test::ip_address("192.0.2.1");

netlink::LinkCache host() {
  LinkCacheBuilder builder;
  builder.link(2, "eth0").link(3, "eth1");
  return builder.link_cache();
}

netlink::Address address(std::uint32_t link, std::string_view text) {
  return netlink::plain_address(base::InterfaceIndex{link}, test::ip_address(text), 24);
}

/// Whether the change concerns the instance; 192.0.2.200 is another one's virtual address.
bool concerns(const netlink::Change &change, const InstancePlan &plan) {
  const auto link_cache = host();
  auto other = test::instance("B", 2);
  other.addresses = {test::planned("192.0.2.200")};
  const test::Own own{link_cache, {plan, other}};
  InterfaceChanges notifications;
  CHECK(notifications.empty());
  notifications.on_netlink_change(change, link_cache, own.addresses);
  return notifications.concern(plan);
}

}  // namespace

TEST_CASE("adding or removing an own address affects all instances on its interface") {
  const auto plan = test::instance("A", 1);
  CHECK(concerns(netlink::AddressAdded{address(2, "192.0.2.1")}, plan));
  CHECK(concerns(netlink::AddressRemoved{address(2, "192.0.2.1")}, plan));
  CHECK_FALSE(concerns(netlink::AddressAdded{address(3, "192.0.2.1")}, plan));
  CHECK_FALSE(concerns(netlink::AddressRemoved{address(3, "192.0.2.1")}, plan));
}

TEST_CASE("adding or removing a VIP affects no instance") {
  const auto plan = test::instance("A", 1);
  for (const auto *text : {"192.0.2.100", "192.0.2.200"}) {
    CHECK_FALSE(concerns(netlink::AddressAdded{address(2, text)}, plan));
    CHECK_FALSE(concerns(netlink::AddressRemoved{address(2, text)}, plan));
  }
}

TEST_CASE("a configured source affects its instance on any interface") {
  auto plan = test::instance("A", 1);
  plan.source = source;
  CHECK(concerns(netlink::AddressAdded{address(3, "192.0.2.1")}, plan));
  CHECK(concerns(netlink::AddressRemoved{address(3, "192.0.2.1")}, plan));
  plan.source = test::ip_address("192.0.2.200");
  CHECK(concerns(netlink::AddressRemoved{address(2, "192.0.2.200")}, plan));
}

TEST_CASE("a changed link or address affects all instances that name the interface") {
  auto plan = test::instance("A", 1);
  const netlink::Link eth0{*host().link("eth0")};
  const netlink::AddressChanged other_flags{address(2, "192.0.2.1"), address(2, "192.0.2.1")};
  CHECK(concerns(netlink::LinkChanged{eth0, eth0}, plan));
  CHECK(concerns(other_flags, plan));
  plan.interface = "eth1";
  CHECK_FALSE(concerns(netlink::LinkChanged{eth0, eth0}, plan));
  CHECK_FALSE(concerns(other_flags, plan));
  plan.add_tracker({TrackKind::interface, "eth0", 0, false});
  CHECK(concerns(netlink::LinkChanged{eth0, eth0}, plan));
}

TEST_CASE("a change of any link concerns an instance that has no interface") {
  const auto plan = test::instance("A", 1, "");
  const netlink::Link eth1{*host().link("eth1")};
  CHECK(concerns(netlink::LinkChanged{eth1, eth1}, plan));
}

}  // namespace interface_facts_test
