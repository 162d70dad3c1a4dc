#include "vrrp/plan/firewall_plan.hpp"

#include "catch.hpp"
#include "parser/parse.hpp"
#include "vrrp/plans.hpp"

namespace firewall_plan_test {

using namespace sempervivum;
using namespace sempervivum::vrrp;
using test::ip_address;

namespace {

FirewallPlan firewall_of(const std::string &lines, const std::string &global = "",
                         const std::string &address = "192.0.2.100/24") {
  const auto loaded =
      parse::text("global_defs {\n" + global + "\n}\nvrrp_instance VI_1 {\n interface eth0\n" +
                  " virtual_router_id 51\n" + lines + "\n virtual_ipaddress {\n " + address + "\n }\n}\n");
  INFO(parse::rendered(loaded));
  REQUIRE(loaded.runnable());
  return make_plan(loaded.config, [](const auto &, const auto &) { return std::nullopt; }).firewall;
}

FilteredVip on_eth0(std::string_view address, std::uint8_t length) {
  return filtered_vip("eth0", netlink::plain_address({}, ip_address(address), length));
}

}  // namespace

TEST_CASE("packets to virtual addresses are dropped unless they are accepted") {
  struct Case {
    const char *lines;
    const char *global;
    bool dropped;
  };
  const Case cases[] = {
      {"", "", false},
      {"accept", "", false},
      {"no_accept", "", true},
      {"no_accept\n priority 255\n state MASTER", "", false},
      {"", "vrrp_strict", true},
      {"accept", "vrrp_strict", true},
      {"accept\n version 3", "vrrp_strict", false},
      {"version 3", "vrrp_strict", true},
      {"priority 255\n state MASTER", "vrrp_strict", false},
      {"strict_mode off", "vrrp_strict", false},
  };
  for (const auto &[lines, global, dropped] : cases) {
    INFO(lines << " / " << global);
    CHECK(firewall_of(lines, global).has(VipSet::ipv4) == dropped);
  }
}

TEST_CASE("the firewall plan separates addresses by family and scope") {
  const auto firewall =
      firewall_of("no_accept\n virtual_ipaddress_excluded {\n 192.0.2.9/24\n }", "", "fe80::100/64\n fd00::100/64");
  CHECK(firewall.vips == FilteredVips{{on_eth0("192.0.2.9", 24), VipSet::ipv4},
                                      {on_eth0("fd00::100", 64), VipSet::ipv6},
                                      {on_eth0("fe80::100", 64), VipSet::link_local}});
}

TEST_CASE("a dynamic interface is matched by its name") {
  const auto *lines = "no_accept\n dont_track_primary";
  const auto named = firewall_of(lines, "", "fe80::100/64");
  CHECK(named.vips == FilteredVips{{on_eth0("fe80::100", 64), VipSet::link_local_name}});
  CHECK_FALSE(named.needs_index_of("eth0"));
  CHECK(firewall_of(lines, "nftables_ifindex", "fe80::100/64").needs_index_of("eth0"));
}

TEST_CASE("a virtual MAC needs filters of its own") {
  const auto firewall = firewall_of("use_vmac");
  CHECK(firewall.vmacs4 == std::map<std::string, std::string>{{"vrrp.51", "eth0"}});
  CHECK(firewall.vmacs6.empty());
  CHECK(firewall.needs_index_of("vrrp.51"));
  CHECK(firewall.needs_index_of("eth0"));
  CHECK_FALSE(firewall.needs_index_of("eth1"));
  CHECK(firewall_of("use_vmac", "", "fe80::1/64").vmacs6.size() == 1);
}

TEST_CASE("the table, its priority and counters are those that are configured") {
  CHECK(firewall_of("no_accept").table == "keepalived");
  CHECK(firewall_of("no_accept").priority == -1);
  const auto firewall = firewall_of("no_accept", "nftables mine\n nftables_priority 7\n nftables_counters");
  CHECK(firewall.table == "mine");
  CHECK(firewall.priority == 7);
  CHECK(firewall.counters);
}

}  // namespace firewall_plan_test
