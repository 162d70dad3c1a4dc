#include "vrrp/kernel/link_settings.hpp"

#include "catch.hpp"
#include "vrrp/kernel/clean_up.hpp"
#include "vrrp/plans.hpp"

namespace link_settings_test {

using namespace sempervivum;
using namespace sempervivum::vrrp;

namespace {

constexpr std::uint32_t blue = 5;
constexpr std::uint32_t red = 6;
constexpr std::uint32_t bridge = 7;

struct Membership {
  std::uint32_t master;
  std::uint32_t group;
};

/// Returns the changes to the virtual link as text.
std::string changes(Membership base, Membership own, std::optional<std::uint32_t> planned_group = {}) {
  test::LinkCacheBuilder host;
  host.typed_link(blue, "blue", "vrf").typed_link(red, "red", "vrf").typed_link(bridge, "br0", "bridge");
  host.typed_link(2, "eth0", "veth", base.master, base.group).typed_link(3, "ipv0", "ipvlan", own.master, own.group);
  const VirtualLinkPlan plan{
      .owner = "VI_1", .name = "ipv0", .base = "eth0", .kind = netlink::Ipvlan{}, .group = planned_group};
  const auto settings = inherited_settings(plan, *host.link_cache().link("ipv0"), host.link_cache());
  if (!settings) return "none";
  return (settings->master ? "master " + std::to_string(settings->master->value()) : "") +
         (settings->group ? "group " + std::to_string(*settings->group) : "");
}

}  // namespace

TEST_CASE("a virtual link follows its base into, between and out of VRFs") {
  CHECK(changes({blue, 0}, {0, 0}) == "master 5");
  CHECK(changes({red, 0}, {blue, 0}) == "master 6");
  CHECK(changes({0, 0}, {blue, 0}) == "master 0");
  CHECK(changes({blue, 0}, {blue, 0}) == "none");
}

TEST_CASE("a virtual link neither follows its base into a bridge nor leaves one") {
  CHECK(changes({bridge, 0}, {0, 0}) == "none");
  CHECK(changes({blue, 0}, {bridge, 0}) == "none");
}

TEST_CASE("a virtual link has the group of its base unless the configuration names one") {
  CHECK(changes({0, 9}, {0, 0}) == "group 9");
  CHECK(changes({0, 0}, {0, 9}) == "group 0");
  CHECK(changes({0, 9}, {0, 4}, 4) == "none");
}

TEST_CASE("a link without our tag does not count as a leftover of the daemon, but the VIP on it does") {
  test::LinkCacheBuilder host;
  host.typed_link(2, "eth0", "ipvlan").address(2, "192.0.2.100", 24, IFA_F_PERMANENT, netlink::keepalived_protocol);
  CHECK(marked_as_virtual(host.link_cache()).links.empty());
  CHECK(marked_as_virtual(host.link_cache()).addresses.size() == 1);
}

TEST_CASE("every kind of virtual link gets our tag") {
  VirtualLinkPlan plan{.owner = "VI_1", .name = "link0", .base = "eth0", .kind = netlink::Ipvlan{}};
  if (GENERATE(false, true)) plan.kind = netlink::Macvlan{};
  CHECK(kind_settings(plan).ipv4.front() == std::pair{netlink::Ipv4Setting::tag, own_link_tag});
}

}  // namespace link_settings_test
