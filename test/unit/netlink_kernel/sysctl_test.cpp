#include "netlink/sysctl.hpp"

#include <cerrno>
#include <optional>
#include <string>

#include "catch.hpp"
#include "namespace.hpp"

namespace sysctl_test {

using namespace sempervivum::netlink;
using sempervivum::base::Family;
using sempervivum::test::ip;

namespace {

const std::string arp_ignore = interface_setting(Family::ipv4, "va.5", "arp_ignore");
const std::string arp_filter = interface_setting(Family::ipv4, "va.5", "arp_filter");

void make_link() { ip("link add name va.5 type veth peer name vb"); }

std::int64_t value(const std::string &path) { return read_sysctl(path).value(); }

}  // namespace

TEST_CASE("the path of a sysctl consists of family, interface and name") {
  CHECK(interface_setting(Family::ipv4, "eth0.5", "rp_filter") == "ipv4/conf/eth0.5/rp_filter");
  CHECK(interface_setting(Family::ipv6, "all", "disable_ipv6") == "ipv6/conf/all/disable_ipv6");
}

TEST_CASE("a sysctl is written and read back") {
  IN_NETWORK_NAMESPACE
  make_link();
  CHECK(value(arp_ignore) == 0);
  REQUIRE(write_sysctl(arp_ignore, 2));
  CHECK(value(arp_ignore) == 2);
  const auto ipv6 = interface_setting(Family::ipv6, "va.5", "disable_ipv6");
  REQUIRE(write_sysctl(ipv6, 1));
  CHECK(value(ipv6) == 1);
}

TEST_CASE("a sysctl that cannot be read or written reports the reason") {
  IN_NETWORK_NAMESPACE
  make_link();
  CHECK(read_sysctl("ipv4/conf/nolink/arp_ignore").error().code == ENOENT);
  CHECK(write_sysctl("ipv4/conf/nolink/arp_ignore", 1).error().code == ENOENT);
  CHECK(read_sysctl("ipv4/tcp_rmem").error().code == EINVAL);
  CHECK(read_sysctl("ipv4/conf").error().code == EISDIR);
  CHECK(read_sysctl("ipv4/conf/nolink/arp_ignore").error().message() ==
        "read sysctl ipv4/conf/nolink/arp_ignore: No such file or directory");
}

TEST_CASE("the last user of a sysctl restores it") {
  IN_NETWORK_NAMESPACE
  make_link();
  SysctlOverrides reconciler;
  REQUIRE(reconciler.hold(arp_ignore, 1));
  REQUIRE(reconciler.hold(arp_ignore, 1));
  CHECK(value(arp_ignore) == 1);
  CHECK(reconciler.release(arp_ignore));
  CHECK(value(arp_ignore) == 1);
  CHECK(reconciler.release(arp_ignore));
  CHECK(value(arp_ignore) == 0);
  CHECK_FALSE(reconciler.holds(arp_ignore));
  CHECK(reconciler.release(arp_ignore));
  CHECK(value(arp_ignore) == 0);
}

TEST_CASE("a sysctl that already had the value keeps it") {
  IN_NETWORK_NAMESPACE
  make_link();
  REQUIRE(write_sysctl(arp_ignore, 1));
  SysctlOverrides reconciler;
  REQUIRE(reconciler.hold(arp_ignore, 1));
  CHECK(reconciler.release(arp_ignore));
  CHECK(value(arp_ignore) == 1);
}

TEST_CASE("a sysctl that another process changed is not restored") {
  IN_NETWORK_NAMESPACE
  make_link();
  SysctlOverrides reconciler;
  REQUIRE(reconciler.hold(arp_ignore, 1));
  REQUIRE(write_sysctl(arp_ignore, 2));
  CHECK(reconciler.release(arp_ignore));
  CHECK(value(arp_ignore) == 2);
}

TEST_CASE("a second value of a sysctl applies to all users, and the original is restored") {
  IN_NETWORK_NAMESPACE
  make_link();
  SysctlOverrides reconciler;
  REQUIRE(reconciler.hold(arp_ignore, 1));
  REQUIRE(reconciler.hold(arp_ignore, 2));
  CHECK(value(arp_ignore) == 2);
  reconciler.release_all();
  CHECK(value(arp_ignore) == 0);
}

TEST_CASE("sysctls are restored at the end, even if a link has gone") {
  IN_NETWORK_NAMESPACE
  make_link();
  std::optional<SysctlOverrides> reconciler;
  reconciler.emplace();
  REQUIRE(reconciler->hold(arp_filter, 1));
  REQUIRE(reconciler->hold(arp_ignore, 1));
  const bool gone = GENERATE(false, true);
  if (gone) ip("link del va.5");
  reconciler.reset();
  if (gone) make_link();
  CHECK(value(arp_ignore) == 0);
  CHECK(value(arp_filter) == 0);
}

TEST_CASE("a sysctl that cannot be written is not held") {
  IN_NETWORK_NAMESPACE
  SysctlOverrides reconciler;
  CHECK_FALSE(reconciler.hold("ipv4/conf/nolink/arp_ignore", 1));
  CHECK_FALSE(reconciler.holds("ipv4/conf/nolink/arp_ignore"));
}

}  // namespace sysctl_test
