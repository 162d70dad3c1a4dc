#include "vrrp/plan/own_addresses.hpp"

#include "catch.hpp"
#include "vrrp/plans.hpp"

namespace own_addresses_test {

using namespace sempervivum;
using namespace sempervivum::vrrp;
using test::LinkCacheBuilder;

namespace {

constexpr base::InterfaceIndex eth0{2};
constexpr auto ipv4 = base::Family::ipv4;
constexpr auto ipv6 = base::Family::ipv6;

InstancePlan with_address(std::string_view address, std::uint8_t length = 24) {
  auto plan = test::instance("A", 1);
  plan.addresses = {test::planned(address, length)};
  return plan;
}

/// Where adverts of that family come from on eth0; "" if there is nothing.
std::string source(const LinkCacheBuilder &builder, std::vector<InstancePlan> instances, base::Family family = ipv4) {
  const test::Own own{builder.link_cache(), std::move(instances)};
  const auto found = own.addresses.source(eth0, family);
  return found ? found->to_string() : "";
}

}  // namespace

TEST_CASE("the source address is the first that is neither secondary nor virtual") {
  LinkCacheBuilder builder;
  builder.link(2, "eth0")
      .address(2, "192.0.2.100", 24)
      .address(2, "192.0.2.50", 24, IFA_F_PERMANENT | IFA_F_SECONDARY)
      .address(2, "198.51.100.7", 24)
      .address(2, "192.0.2.9", 24);
  CHECK(source(builder, {with_address("192.0.2.100")}) == "198.51.100.7");
}

TEST_CASE("no instance's virtual address is a source, and a static one only if there is no other") {
  LinkCacheBuilder builder;
  builder.link(2, "eth0").address(2, "192.0.2.101", 32).address(2, "192.0.2.102", 32).address(2, "192.0.2.103", 32);
  auto other = with_address("192.0.2.101");
  other.excluded = {test::planned("192.0.2.102", 32)};
  Plan plan;
  plan.instances = {with_address("192.0.2.100"), other};
  plan.static_resources.emplace_back().resources.addresses = {test::planned("192.0.2.103", 32)};
  OwnAddresses own{builder.link_cache()};
  own.set_plan(plan);
  own.update();
  CHECK(own.source(eth0, ipv4) == test::ip_address("192.0.2.103"));
  builder.address(2, "192.0.2.1", 24);
  own.on_netlink_change(builder.changes().back());
  own.update();
  CHECK(own.source(eth0, ipv4) == test::ip_address("192.0.2.1"));
}

TEST_CASE("an own address that is secondary to a VIP is still a source") {
  LinkCacheBuilder builder;
  builder.link(2, "eth0").address(2, "192.0.2.100", 24).address(2, "192.0.2.1", 24, IFA_F_PERMANENT | IFA_F_SECONDARY);
  CHECK(source(builder, {with_address("192.0.2.100")}) == "192.0.2.1");
}

TEST_CASE("the owner's address is a source if there is no other") {
  auto owner = with_address("192.0.2.1");
  owner.router.priority = base::owner_priority;
  LinkCacheBuilder builder;
  builder.link(2, "eth0").address(2, "192.0.2.1", 24);
  CHECK(source(builder, {owner}) == "192.0.2.1");
  builder.address(2, "198.51.100.1", 24);
  CHECK(source(builder, {owner}) == "198.51.100.1");
}

TEST_CASE("an address that the daemon has set is not a source, whichever instance it belongs to") {
  LinkCacheBuilder builder;
  builder.link(2, "eth0");
  netlink::Changes changes;
  netlink::LinkCache link_cache = builder.link_cache();
  auto address = netlink::plain_address(eth0, test::ip_address("192.0.2.1"), 24);
  address.protocol = netlink::keepalived_protocol;
  netlink::Batch batch;
  netlink::add_address(batch, address);
  auto bytes = batch.bytes();
  link_cache.apply(netlink::take_message(bytes).value(), changes);
  REQUIRE(changes.size() == 1);
  CHECK_FALSE(test::Own(link_cache, {}).addresses.source(eth0, ipv4));
}

TEST_CASE("an own address that is also a VIP is the source if the kernel marks it and there is no other") {
  LinkCacheBuilder builder;
  builder.link(2, "eth0").address(2, "192.0.2.1", 24);
  CHECK(source(builder, {with_address("192.0.2.1", 32)}).empty());
  builder.link(1, "lo").address(1, "127.0.0.1", 8, IFA_F_PERMANENT, IFAPROT_KERNEL_LO);
  CHECK(source(builder, {with_address("192.0.2.1", 32)}) == "192.0.2.1");
  builder.address(2, "192.0.2.9", 24);
  CHECK(source(builder, {with_address("192.0.2.1", 32)}) == "192.0.2.9");
}

TEST_CASE("an owner's address stays the source when another is added, if the kernel marks it") {
  auto owner = with_address("192.0.2.1");
  owner.router.priority = base::owner_priority;
  LinkCacheBuilder builder;
  builder.link(1, "lo").address(1, "127.0.0.1", 8, IFA_F_PERMANENT, IFAPROT_KERNEL_LO);
  builder.link(2, "eth0").address(2, "192.0.2.1", 24).address(2, "198.51.100.1", 24);
  CHECK(source(builder, {owner}) == "192.0.2.1");
}

TEST_CASE("IPv6 adverts come from the link-local address once it may be used") {
  const std::vector instances{with_address("fe80::100", 64)};
  LinkCacheBuilder builder;
  builder.link(2, "eth0").address(2, "2001:db8::1", 64).address(2, "fe80::100", 64);
  CHECK(source(builder, instances, ipv6).empty());
  builder.address(2, "fe80::1", 64, IFA_F_PERMANENT | IFA_F_TENTATIVE);
  CHECK(source(builder, instances, ipv6).empty());
  builder.address(2, "fe80::1", 64);
  builder.address(2, "fe80::2", 64);
  CHECK(source(builder, instances, ipv6) == "fe80::1");
}

TEST_CASE("a VIP affects no source address unless it is configured as one") {
  LinkCacheBuilder builder;
  builder.link(2, "eth0");
  auto plan = with_address("192.0.2.100");
  const auto come = netlink::plain_address(eth0, test::ip_address("192.0.2.100"), 24);
  CHECK_FALSE(test::Own(builder.link_cache(), {plan}).addresses.matters(come));
  CHECK(test::Own(builder.link_cache(), {}).addresses.matters(come));
  plan.source = come.address;
  CHECK(test::Own(builder.link_cache(), {plan}).addresses.matters(come));
}

}  // namespace own_addresses_test
