#include "vrrp/plan/virtual_link_plan.hpp"

#include "catch.hpp"
#include "parser/parse.hpp"
#include "vrrp/kernel/interface_settings.hpp"
#include "vrrp/plans.hpp"

namespace virtual_link_plan_test {

using namespace sempervivum;
using namespace sempervivum::vrrp;

namespace {

Plan plan_of(const std::string &conf) {
  const auto loaded = parse::text(conf);
  INFO(parse::rendered(loaded));
  REQUIRE(loaded.runnable());
  return make_plan(loaded.config, [](const auto &, const auto &) { return std::nullopt; });
}

std::string instance(const std::string &name, int vrid, const std::string &lines,
                     const std::string &address = "192.0.2.100/24") {
  return "vrrp_instance " + name + " {\n interface eth0\n virtual_router_id " + std::to_string(vrid) + "\n" + lines +
         "\n virtual_ipaddress {\n " + address + "\n }\n}\n";
}

std::vector<std::string> names(const Plan &plan) {
  std::vector<std::string> names;
  for (const auto &link : plan.links) names.push_back(link.name + "@" + link.base);
  return names;
}

std::vector<std::string> places(const Plan &plan, std::size_t at = 0) {
  std::vector<std::string> places;
  for (const auto &planned : plan.instances.at(at).resources().addresses) places.push_back(planned.interface.text());
  return places;
}

using Strings = std::vector<std::string>;

}  // namespace

TEST_CASE("without use_vmac there is no virtual link") {
  const auto plan = plan_of(instance("VI_1", 51, ""));
  CHECK(plan.links.empty());
  CHECK(plan.instances[0].interface == "eth0");
  CHECK_FALSE(plan.instances[0].key().virtual_link);
}

TEST_CASE("a virtual link has another name than its interface") {
  const auto plan = plan_of(instance("VI_1", 51, "use_vmac eth0\n vmac_xmit_base"));
  CHECK(names(plan) == Strings{"vrrp.51@eth0"});
  CHECK(plan.links[0].configured_name == "eth0");
  CHECK(plan.instances[0].interface == "eth0");
  CHECK(places(plan) == Strings{"vrrp.51"});
}

TEST_CASE("a VMAC has the standard MAC address and is named after the VRID") {
  const auto plan = plan_of(instance("VI_1", 51, "use_vmac"));
  REQUIRE(names(plan) == Strings{"vrrp.51@eth0"});
  CHECK(plan.links[0].hardware.to_string() == "00:00:5e:00:01:33");
  CHECK_FALSE(plan.links[0].ipv6);
  CHECK_FALSE(plan.links[0].copies_link_local);
  CHECK(plan.instances[0].interface == "vrrp.51");
  CHECK(plan.instances[0].base_interface == "eth0");
  CHECK(plan.instances[0].key().virtual_link);
  CHECK(places(plan) == Strings{"vrrp.51"});
}

TEST_CASE("a virtual link cannot take the name of a real interface, which keeps its references") {
  const HostInterfaces host{.is_real = [](const auto &name) { return name == "eth1"; }};
  const auto loaded =
      parse::text(instance("VI_1", 51, "use_vmac eth1\n vmac_xmit_base\n track_interface {\n eth1 weight -60\n}"));
  const auto plan = make_plan(loaded.config, [](const auto &, const auto &) { return std::nullopt; }, {}, {}, host);
  CHECK(names(plan) == Strings{"vrrp.51@eth0"});
  CHECK(plan.links[0].configured_name == "eth1");
  CHECK(std::ranges::find(plan.instances[0].trackers, TrackRule{TrackKind::interface, "eth1", -60, false}) !=
        plan.instances[0].trackers.end());
}

TEST_CASE("unicast adverts over IPv6 leave from the interface below, in strict mode as well") {
  const auto sends_from = [](const std::string &lines, const std::string &address) {
    return plan_of(instance("VI_1", 51, "use_vmac\n strict_mode\n" + lines, address)).instances.at(0).interface;
  };
  CHECK(sends_from("unicast_peer {\n 2001:db8::2\n}", "fe80::100/64") == "eth0");
  CHECK(sends_from("unicast_peer {\n 192.0.2.2\n}", "192.0.2.100/24") == "vrrp.51");
  CHECK(sends_from("", "fe80::100/64") == "vrrp.51");
}

TEST_CASE("netlink_notify_msg triggers a notification for the base interface") {
  CHECK_FALSE(plan_of(instance("VI_1", 51, "use_vmac")).links.at(0).announces_base);
  CHECK(plan_of(instance("VI_1", 51, "use_vmac own netlink_notify_msg")).links.at(0).announces_base);
}

TEST_CASE("an IPv6 virtual MAC has IPv6 and its base's link-local address") {
  const auto plan = plan_of(instance("VI_1", 51, "use_vmac", "fe80::100/64"));
  REQUIRE(names(plan) == Strings{"vrrp.51@eth0"});
  CHECK(plan.links[0].hardware.to_string() == "00:00:5e:00:02:33");
  CHECK(plan.links[0].ipv6);
  CHECK(plan.links[0].copies_link_local);
}

TEST_CASE("a link name that is taken gets a number, which for IPv6 starts with 6") {
  CHECK(names(plan_of(instance("A", 51, "use_vmac") + instance("B", 51, "use_vmac", "fe80::1/64"))) ==
        Strings{"vrrp.51@eth0", "vrrp6.51@eth0"});
  CHECK(names(plan_of(instance("A", 51, "use_vmac") + instance("B", 52, "use_vmac vrrp.53") +
                      instance("C", 53, "use_vmac"))) == Strings{"vrrp.51@eth0", "vrrp.53@eth0", "vrrp1.53@eth0"});
  CHECK(names(plan_of("global_defs {\n vmac_prefix longestprefix\n}\n" + instance("A", 151, "use_vmac"))) ==
        Strings{"longestpref.151@eth0"});
}

TEST_CASE("the first of two instances that ask for a name gets it") {
  const auto plan = plan_of(instance("A", 51, "use_vmac one") + instance("B", 52, "use_vmac one"));
  CHECK(names(plan) == Strings{"one@eth0", "vrrp.52@eth0"});
  CHECK(plan.links[1].configured_name == "one");
  CHECK(plan.instances[1].interface == "vrrp.52");
}

TEST_CASE("a name and a MAC address can be configured, except the standard address") {
  const auto hardware = [](const std::string &line) {
    return plan_of(instance("VI_1", 51, line)).links.at(0).hardware.to_string();
  };
  CHECK(names(plan_of(instance("VI_1", 51, "use_vmac virtual0"))) == Strings{"virtual0@eth0"});
  CHECK(hardware("use_vmac virtual0 02:00:00:00:00:07") == "02:00:00:00:00:07");
  CHECK(hardware("use_vmac virtual0 02:00:00:00:00") == "02:00:00:00:00:33");
  CHECK(hardware("use_vmac virtual0 00:00:5e:00:01:77") == "00:00:5e:00:01:33");
}

TEST_CASE("adverts use the base interface with vmac_xmit_base or unicast peers, but the VIPs stay on the VMAC") {
  for (const std::string line : {"vmac_xmit_base", "unicast_peer {\n 192.0.2.2\n }"}) {
    const auto plan = plan_of(instance("VI_1", 51, "use_vmac\n " + line));
    CHECK(plan.instances[0].interface == "eth0");
    CHECK(places(plan) == Strings{"vrrp.51"});
    REQUIRE(plan.instances[0].trackers.size() == 1);
    CHECK(plan.instances[0].trackers[0].name == "vrrp.51");
  }
}

TEST_CASE("with dont_track_primary an instance does not follow its own virtual link either") {
  const auto plan = plan_of(instance("VI_1", 51, "use_vmac\n vmac_xmit_base\n dont_track_primary"));
  CHECK(plan.instances[0].trackers.empty());
}

TEST_CASE("strict mode sends adverts from the VMAC, also to unicast peers") {
  for (const std::string line : {"vmac_xmit_base", "unicast_peer {\n 192.0.2.2\n }"})
    CHECK(plan_of(instance("VI_1", 51, "strict_mode\n use_vmac\n " + line)).instances[0].interface == "vrrp.51");
}

// Read off keepalived 2.2.7.
TEST_CASE("addresses are on the instance's link, on one of their own, or on their interface") {
  const auto excluded = [](const std::string &lines) { return "\n virtual_ipaddress_excluded {\n " + lines + "\n }"; };
  const auto own =
      plan_of(instance("VI_1", 51, "use_vmac" + excluded("fd00::7/64\n fd00::8/64 use_vmac\n fd00::9/64 dev eth0"),
                       "192.0.2.100/24\n 192.0.2.102/24 dev eth0\n 192.0.2.103/24 dev eth1\n "
                       "192.0.2.104/24 dev eth1 use_vmac"));
  CHECK(places(own) == Strings{"vrrp.51", "vrrp.51", "eth1", "vrrp1.51", "eth0", "vrrp6.51", "eth0"});
  CHECK(own.links[0].ipv6);
  const auto others = plan_of(instance("VI_2", 52, "use_vmac_addr" + excluded("fd00::a/64"),
                                       "192.0.2.100/24\n 192.0.2.101/24 dev eth1\n 192.0.2.102/24 dev eth0"));
  CHECK(places(others) == Strings{"eth0", "vrrp.52", "eth0", "vrrp6.52"});
  CHECK(others.instances[0].interface == "eth0");
  const auto single = plan_of(instance("VI_3", 53, "",
                                       "192.0.2.100/24\n 192.0.2.101/24 use_vmac\n "
                                       "192.0.2.102/24 dev eth0 use_vmac\n 192.0.2.103/24 dev eth1 use_vmac"));
  CHECK(places(single) == Strings{"eth0", "vrrp.53", "vrrp.53", "vrrp1.53"});
}

TEST_CASE("an ipvlan has its base's hardware address and perhaps an address, which adverts come from") {
  const auto plan = plan_of(instance("VI_1", 51, "use_ipvlan ipv0 192.0.2.9/24 vepa"));
  REQUIRE(names(plan) == Strings{"ipv0@eth0"});
  CHECK(plan.links[0].hardware.bytes().empty());
  CHECK(std::get<netlink::Ipvlan>(plan.links[0].kind).flags == IPVLAN_F_VEPA);
  CHECK(plan.links[0].address == netlink::Prefix{test::ip_address("192.0.2.9"), 24});
  CHECK(plan.instances[0].source == test::ip_address("192.0.2.9"));
}

TEST_CASE("the VIPs of an instance with an ipvlan are on the base interface") {
  const auto plan = plan_of(instance("VI_1", 51, "use_ipvlan ipv0 192.0.2.9/24"));
  CHECK(plan.instances[0].interface == "ipv0");
  CHECK(places(plan) == Strings{"eth0"});
}

TEST_CASE("the base interface of an IPv4 VMAC answers ARP only for its own addresses") {
  const auto settings =
      wanted_settings(plan_of(instance("A", 51, "use_vmac") + instance("B", 52, "promote_secondaries")));
  CHECK(settings == WantedSettings{{"ipv4/conf/eth0/arp_filter", 1},
                                   {"ipv4/conf/eth0/arp_ignore", 1},
                                   {"ipv4/conf/eth0/promote_secondaries", 1}});
  CHECK(wanted_settings(plan_of(instance("A", 51, "use_vmac", "fe80::1/64"))).empty());
}

TEST_CASE("a link that conflicts with those of a new configuration is removed first") {
  const auto links = [](const std::string &lines) { return plan_of(instance("VI_1", 51, lines)).links; };
  const auto held = links("use_vmac").front();
  struct Row {
    std::string lines;
    bool in_the_way;
  };
  const auto row =
      GENERATE(Row{"", false}, Row{"use_vmac", false}, Row{"use_vmac other", true},
               Row{"use_vmac other 02:00:00:00:00:07", false}, Row{"use_vmac vrrp.51 02:00:00:00:00:07", true},
               Row{"use_ipvlan", true}, Row{"use_ipvlan other", true});
  CAPTURE(row.lines);
  CHECK(conflicts_with(held, links(row.lines)) == row.in_the_way);
}

TEST_CASE("extra GARPs go to interfaces without adverts, only virtual ones unless all are configured") {
  const auto extra = [](const std::string &lines) {
    return plan_of(instance("VI_1", 51,
                            lines + "\n virtual_ipaddress_excluded {\n 192.0.2.9/24 dev eth1\n" +
                                " 192.0.2.10/24 dev eth2 use_vmac\n 192.0.2.11/24 dev eth2 use_vmac\n }"))
        .instances.front()
        .extra.interfaces;
  };
  CHECK(extra("").empty());
  CHECK(extra("use_vmac\n garp_extra_if 0").empty());
  CHECK(extra("use_vmac\n garp_extra_if 100") == Strings{"vrrp1.51"});
  CHECK(extra("use_vmac\n vmac_xmit_base\n garp_extra_if 100") == Strings{"vrrp1.51"});
  CHECK(extra("use_vmac\n garp_extra_if all 100") == Strings{"eth1", "vrrp1.51"});
}

}  // namespace virtual_link_plan_test
