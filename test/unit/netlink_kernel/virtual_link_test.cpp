#include <linux/if_link.h>

#include <algorithm>
#include <cerrno>
#include <string>
#include <utility>

#include "catch.hpp"
#include "kernel_fixture.hpp"
#include "namespace.hpp"
#include "netlink/link.hpp"
#include "netlink/sysctl.hpp"

namespace virtual_link_test {

using namespace sempervivum::netlink;
using namespace sempervivum::netlink::test;
using sempervivum::base::Family;
using sempervivum::base::HardwareAddress;
using sempervivum::base::InterfaceIndex;
using sempervivum::test::ip;

namespace {

HardwareAddress virtual_mac(std::uint8_t vrid) {
  const std::array<std::byte, 6> bytes{std::byte{0x00}, std::byte{0x00}, std::byte{0x5e},
                                       std::byte{0x00}, std::byte{0x01}, std::byte{vrid}};
  return HardwareAddress{bytes};
}

/// Skips the test if the kernel lacks this kind of interface, after checking the error message.
bool is_unsupported(int code, std::string_view kind) {
  if (code != EOPNOTSUPP) return false;
  WARN("skipped: this kernel lacks " << kind);
  return true;
}

struct VirtualLinkFixture : KernelFixture {
  VirtualLinkFixture() { add_pair(); }

  int make(const NewLink &link) {
    Batch batch;
    make_link(batch, link);
    return errno_of(std::move(batch));
  }
  NewLink vmac() { return {"vrrp.51", index("va"), Macvlan{}, virtual_mac(51)}; }

  Link link(std::string_view name) {
    const auto monitor = Monitor::open(loop).value();
    REQUIRE(monitor.link(name));
    return *monitor.link(name);
  }
  bool has(std::string_view name) { return Monitor::open(loop).value().link(name) != nullptr; }

  std::int64_t setting(Family family, std::string_view interface, std::string_view name) {
    return read_sysctl(interface_setting(family, interface, name)).value();
  }

  std::size_t addresses(std::string_view name) {
    const auto monitor = Monitor::open(loop).value();
    std::size_t count = 0;
    monitor.link_cache().for_each_address(monitor.link(name)->index, [&count](const Address &) { ++count; });
    return count;
  }
};

}  // namespace

TEST_CASE("a VMAC is created, configured and brought up in one batch") {
  IN_NETWORK_NAMESPACE
  VirtualLinkFixture fixture;
  Batch batch;
  make_link(batch, fixture.vmac());
  set_link(batch, "vrrp.51",
           {.addresses = AddressGeneration::none,
            .ipv4 = {{Ipv4Setting::arp_ignore, 1},
                     {Ipv4Setting::accept_local, 1},
                     {Ipv4Setting::rp_filter, 0},
                     {Ipv4Setting::promote_secondaries, 1},
                     {Ipv4Setting::arp_filter, 1}},
            .group = 7});
  set_link_up(batch, "vrrp.51", true);
  const auto errors = fixture.on_effect(std::move(batch));
  if (is_unsupported(errors.empty() ? 0 : errors.front().code, "macvlan")) return;
  REQUIRE(errors == std::vector<RequestError>{});
  const auto link = fixture.link("vrrp.51");
  CHECK(link.kind == "macvlan");
  CHECK(link.detail == MACVLAN_MODE_PRIVATE);
  CHECK(link.address == virtual_mac(51));
  CHECK(link.lower == fixture.index("va"));
  CHECK(link.group == 7);
  CHECK(link.is_up());
  CHECK(fixture.addresses("vrrp.51") == 0);  // no automatic link-local address
  for (const auto *name : {"arp_ignore", "accept_local", "promote_secondaries", "arp_filter"})
    CHECK(fixture.setting(Family::ipv4, "vrrp.51", name) == 1);
  CHECK(fixture.setting(Family::ipv4, "vrrp.51", "rp_filter") == 0);
}

TEST_CASE("a VMAC is set down, set up and deleted by index or by name") {
  IN_NETWORK_NAMESPACE
  VirtualLinkFixture fixture;
  if (is_unsupported(fixture.make(fixture.vmac()), "macvlan")) return;
  LinkReference reference = std::string{"vrrp.51"};
  if (GENERATE(false, true)) reference = fixture.index("vrrp.51");
  for (const bool up : {true, false}) {
    Batch batch;
    set_link_up(batch, reference, up);
    CHECK(fixture.errno_of(std::move(batch)) == 0);
    CHECK(fixture.link("vrrp.51").has(LinkFlag::up) == up);
  }
  Batch removal;
  remove_link(removal, reference);
  CHECK(fixture.on_effect(removal) == std::vector<RequestError>{});
  CHECK_FALSE(fixture.has("vrrp.51"));
  CHECK(fixture.errno_of(std::move(removal)) == ENODEV);
}

TEST_CASE("a conflict with an existing link is reported") {
  IN_NETWORK_NAMESPACE
  VirtualLinkFixture fixture;
  if (is_unsupported(fixture.make(fixture.vmac()), "macvlan")) return;
  CHECK(fixture.make(fixture.vmac()) == EEXIST);
  auto homeless = fixture.vmac();
  homeless.name = "vrrp.52";
  homeless.lower = InterfaceIndex{999};
  CHECK(fixture.make(homeless) == ENODEV);
  auto nameless = fixture.vmac();
  nameless.name = "a/b";
  CHECK(fixture.make(nameless) == EINVAL);
  nameless.name = "a name too long for it";
  CHECK(fixture.make(nameless) == ERANGE);
}

TEST_CASE("a VMAC is deleted with its lower link") {
  IN_NETWORK_NAMESPACE
  VirtualLinkFixture fixture;
  if (is_unsupported(fixture.make(fixture.vmac()), "macvlan")) return;
  ip("link del va");
  CHECK_FALSE(fixture.has("vrrp.51"));
}

TEST_CASE("an ipvlan is made with its mode") {
  IN_NETWORK_NAMESPACE
  VirtualLinkFixture fixture;
  if (is_unsupported(fixture.make({"ipv1", fixture.index("va"), Ipvlan{}, {}}), "ipvlan")) return;
  const auto link = fixture.link("ipv1");
  CHECK(link.kind == "ipvlan");
  CHECK(link.detail == IPVLAN_MODE_L2);
  CHECK(link.address == fixture.link("va").address);
}

TEST_CASE("an unknown kind of link is reported as not supported") {
  IN_NETWORK_NAMESPACE
  VirtualLinkFixture fixture;
  Batch unknown;
  unknown.begin(RTM_NEWLINK, NLM_F_CREATE | NLM_F_EXCL, ifinfomsg{});
  {
    const auto info = unknown.nest(IFLA_LINKINFO);
    unknown.put_text(IFLA_INFO_KIND, "nosuchlink");
  }
  CHECK(fixture.errno_of(std::move(unknown)) == EOPNOTSUPP);
}

}  // namespace virtual_link_test
