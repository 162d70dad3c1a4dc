// Which address is primary in its network, and what a killed daemon has left behind.
#include "vrrp/kernel/primary_address.hpp"

#include "catch.hpp"
#include "vrrp/kernel/clean_up.hpp"
#include "vrrp/plan/virtual_link_plan.hpp"
#include "vrrp/plans.hpp"

namespace primary_address_test {

using namespace sempervivum;
using namespace sempervivum::vrrp;

namespace {

constexpr std::uint8_t marked = 18;

/// An interface with addresses as the kernel reports them.
class InterfaceFixture {
 public:
  netlink::AddressKey add(std::string_view text, std::uint8_t length, std::uint8_t protocol = 0,
                          std::uint8_t flags = IFA_F_PERMANENT) {
    const auto address = sempervivum::test::ip_address(text);
    netlink::Batch batch;
    ifaddrmsg header{};
    header.ifa_family = static_cast<std::uint8_t>(base::socket_family(address.family()));
    header.ifa_prefixlen = length;
    header.ifa_flags = flags;
    header.ifa_index = link.value();
    batch.begin(RTM_NEWADDR, 0, header);
    batch.put(IFA_ADDRESS, address.bytes());
    if (protocol != 0) batch.put(IFA_PROTO, protocol);
    auto bytes = batch.bytes();
    netlink::Changes changes;
    link_cache.apply(netlink::take_message(bytes).value(), changes);
    return {link, address, length, address};
  }
  netlink::AddressKey add_behind(std::string_view text, std::uint8_t protocol = 0) {
    return add(text, 24, protocol, IFA_F_PERMANENT | IFA_F_SECONDARY);
  }
  bool is_own(const netlink::AddressKey &key) const { return is_hosts_own(*link_cache.address(key), link_cache); }

  base::InterfaceIndex link{7};
  netlink::LinkCache link_cache = sempervivum::test::LinkCacheBuilder{}.link(7, "eth0").link_cache();
};

}  // namespace

TEST_CASE("the owner's address is the host's own unless a daemon has set it") {
  InterfaceFixture fixture;
  CHECK(fixture.is_own(fixture.add("192.0.2.1", 24)));
  CHECK_FALSE(fixture.is_own(fixture.add("192.0.2.101", 24, marked)));
  CHECK_FALSE(fixture.is_own(fixture.add_behind("192.0.2.102")));
  CHECK_FALSE(fixture.is_own(fixture.add("192.0.2.103", 32)));
  CHECK(fixture.is_own(fixture.add("2001:db8::1", 64)));
  InterfaceFixture cloud;
  const auto only = cloud.add("192.0.2.1", 32);
  CHECK(cloud.is_own(only));
  cloud.add("192.0.2.100", 32, marked);
  CHECK_FALSE(cloud.is_own(cloud.add("192.0.2.101", 32)));
  CHECK(cloud.is_own(only));
}

TEST_CASE("leftovers of a VRRP daemon are recognized by their marks") {
  InterfaceFixture fixture;
  fixture.add("192.0.2.1", 24);
  fixture.add_behind("192.0.2.100", marked);
  const auto found = marked_as_virtual(fixture.link_cache);
  CHECK(found.links.empty());
  REQUIRE(found.addresses.size() == 1);
  CHECK(found.addresses.front().address == sempervivum::test::ip_address("192.0.2.100"));
}

TEST_CASE("a raw socket for VRRP or AH indicates a running VRRP daemon") {
  const std::string head = "  sl  local_address rem_address   st tx_queue rx_queue\n";
  CHECK_FALSE(has_vrrp_socket(head));
  CHECK_FALSE(has_vrrp_socket(head + "   1: 00000000:0001 00000000:0000 07 00000000:00000000\n"));
  CHECK(has_vrrp_socket(head + " 112: 00000000:0070 00000000:0000 07 00000000:00000000\n"));
  CHECK_FALSE(has_vrrp_socket(head + " 112: 00000000:0070 00000000:0000 07 0:0 00:00000000 00000000 65535 0 77\n"));
  CHECK(has_vrrp_socket(head + "  51: 0100007F:0033 00000000:0000 07 00000000:00000000\n"));
}

TEST_CASE("a virtual link gets another name in the plan of its instance alone") {
  Plan plan;
  plan.links.push_back({.owner = "VI_1", .name = "vrrp0", .base = "eth0", .kind = netlink::Macvlan{}});
  plan.instances = {sempervivum::test::instance("VI_1", 51, "vrrp0"), sempervivum::test::instance("VI_2", 52)};
  plan.instances[0].addresses = {sempervivum::test::planned("192.0.2.100", 24, "vrrp0"),
                                 sempervivum::test::planned("192.0.2.101", 24, "eth1")};
  plan.instances[1].add_tracker({TrackKind::interface, "vrrp0", 0, false});
  plan.firewall.vmacs4 = {{"vrrp0", "eth0"}};
  rename_link(plan, "VI_1", "vrrp0", "vrrp.51");
  CHECK(plan.links[0].name == "vrrp.51");
  CHECK(plan.instances[0].interface == "vrrp.51");
  CHECK(plan.instances[0].addresses[0].interface == "vrrp.51");
  CHECK(plan.instances[0].addresses[1].interface == "eth1");
  CHECK(plan.instances[1].trackers[0].name == "vrrp0");
  CHECK(plan.firewall.vmacs4 == std::map<std::string, std::string>{{"vrrp.51", "eth0"}});
  CHECK(plan.instances[0].trackers == std::vector<TrackRule>{{TrackKind::interface, "eth1", 0, false}});
}

TEST_CASE("the interface whose name a virtual link wanted is tracked where routes are on it") {
  Plan plan;
  plan.links.push_back({.owner = "VI_1", .name = "eth1", .base = "eth0", .kind = netlink::Macvlan{}});
  plan.instances = {sempervivum::test::instance("VI_1", 51, "eth1")};
  plan.instances[0].addresses = {sempervivum::test::planned("192.0.2.100", 24, "eth1")};
  PlannedRoute route;
  route.interfaces = {"eth1"};
  plan.instances[0].routes.push_back(route);
  rename_link(plan, "VI_1", "eth1", "vrrp.51");
  CHECK(plan.instances[0].trackers == std::vector<TrackRule>{{TrackKind::interface, "eth1", 0, false}});
}

}  // namespace primary_address_test
