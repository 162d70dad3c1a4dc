// An instance that cannot receive and send is in FAULT and recovers by itself. The engine runs against the kernel.
#include <fstream>
#include <iterator>

#include "engine_fixture.hpp"
#include "vrrp_kernel/wire.hpp"

namespace cut_off_test {

using namespace sempervivum;
using sempervivum::test::EngineFixture;
using sempervivum::test::ip;
using sempervivum::test::make_link;
using sempervivum::test::run_until;
using sempervivum::vrrp::test::Capture;

namespace {

/// On lan0, master after a moment.
vrrp::InstancePlan fast_instance(const std::string &name, std::uint8_t vrid, std::string_view address) {
  auto plan = sempervivum::test::instance(name, vrid, "lan0");
  plan.router.version = vrrp::Version::v3;
  plan.router.advert_interval = std::chrono::milliseconds{100};
  plan.addresses = {sempervivum::test::planned(address, 24, "lan0")};
  plan.multicast_group = sempervivum::test::ip_address("224.0.0.18");
  return plan;
}

vrrp::InstancePlan fast_ipv6_instance() {
  auto plan = fast_instance("VI_1", 51, "fe80::100");
  plan.family = base::Family::ipv6;
  plan.multicast_group = sempervivum::test::ip_address("ff02::12");
  return plan;
}

vrrp::Plan all(std::vector<vrrp::InstancePlan> instances) {
  vrrp::Plan plan;
  plan.instances = std::move(instances);
  return plan;
}

void set(const std::string &path, const std::string &value) {
  std::ofstream file{"/proc/sys/net/" + path};
  file << value << std::flush;
  REQUIRE(file);
}

std::string read(const std::string &path) {
  std::ifstream file{path};
  return {std::istreambuf_iterator<char>{file}, {}};
}

constexpr std::string_view master = "(VI_1) Entering MASTER STATE";
constexpr std::string_view faulty = "(VI_1) Entering FAULT STATE";

/// The next advert of this priority, as an IPv4 packet: its source address.
std::string source_of_advert(Capture &capture, std::uint8_t priority) {
  constexpr std::size_t ethernet = 14;
  constexpr std::size_t source_at = ethernet + 12;
  const auto frame = capture.receive_with(ethernet + 20 + 2, priority);
  if (frame.size() < source_at + 4) return "";
  return base::IpAddress{base::Family::ipv4, std::span{frame}.subspan(source_at, 4)}.to_string();
}

}  // namespace

TEST_CASE("an instance is in FAULT until its socket can be opened") {
  IN_NETWORK_NAMESPACE
  make_link();
  set("ipv4/igmp_max_memberships", "0");
  EngineFixture fixture;
  fixture.engine->start(all({fast_instance("VI_1", 51, "192.0.2.100")}));
  CHECK(fixture.wait_line("(VI_1) fault: no socket (lan0: join multicast group: No buffer space available)"));
  set("ipv4/igmp_max_memberships", "20");
  CHECK(fixture.wait_line(master));
}

TEST_CASE("a unicast source that is not on the host is awaited") {
  IN_NETWORK_NAMESPACE
  make_link();
  auto plan = fast_instance("VI_1", 51, "192.0.2.100");
  plan.peers = {{sempervivum::test::ip_address("192.0.2.1")}};
  plan.source = sempervivum::test::ip_address("192.0.2.2");
  EngineFixture fixture;
  fixture.engine->start(all({plan}));
  CHECK(fixture.wait_line("(VI_1) fault: source address 192.0.2.2 is not on this host"));
  SECTION("until it comes") { ip("addr add 192.0.2.2/24 dev lan0"); }
  SECTION("or may be used nevertheless") { set("ipv4/ip_nonlocal_bind", "1"); }
  CHECK(fixture.wait_line(master));
}

TEST_CASE("VIPs are not a source: a host that loses its own address resigns from that address") {
  IN_NETWORK_NAMESPACE
  make_link();
  EngineFixture fixture;
  Capture capture{"lan1", ETH_P_IP};
  fixture.engine->start(all({fast_instance("VI_1", 51, "192.0.2.100"), fast_instance("VI_2", 52, "198.51.100.100")}));
  REQUIRE(fixture.wait_for("192.0.2.100"));
  REQUIRE(fixture.wait_for("198.51.100.100"));
  ip("addr del 192.0.2.1/24 dev lan0");
  CHECK(fixture.wait_line(faulty));
  CHECK(fixture.wait_line("(VI_2) Entering FAULT STATE"));
  CHECK(fixture.wait_without("192.0.2.100"));
  CHECK(fixture.wait_without("198.51.100.100"));
  CHECK(source_of_advert(capture, 0) == "192.0.2.1");
  ip("addr add 192.0.2.9/24 dev lan0");
  CHECK(fixture.wait_line(master, 2));
  CHECK(fixture.wait_line("(VI_2) Entering MASTER STATE", 2));
  CHECK(fixture.engine->find("VI_1")->source() == sempervivum::test::ip_address("192.0.2.9"));
  CHECK(fixture.engine->find("VI_2")->source() == sempervivum::test::ip_address("192.0.2.9"));
}

TEST_CASE("a multicast group lost with the interface's IPv6 is joined again") {
  IN_NETWORK_NAMESPACE
  make_link();
  EngineFixture fixture;
  fixture.engine->start(all({fast_ipv6_instance()}));
  REQUIRE(fixture.wait_line(master));
  const auto is_joined = [] {
    return read("/proc/net/igmp6").find("ff020000000000000000000000000012") != std::string::npos;
  };
  CHECK(is_joined());
  const auto faults = fixture.book.count(faulty);
  ip("link set lan0 mtu 1200");
  SECTION("when it was away for a while") { CHECK(fixture.wait_line(faulty, faults + 1)); }
  SECTION("when it was back before the daemon noticed") {}
  CHECK_FALSE(is_joined());
  ip("link set lan0 mtu 1500");
  CHECK(fixture.wait_line(master, 2));
  CHECK(is_joined());
}

TEST_CASE("an interface too small for IPv6 is a fault that says so") {
  IN_NETWORK_NAMESPACE
  make_link();
  ip("link set lan0 mtu 1200");
  auto plan = fast_ipv6_instance();
  plan.source = sempervivum::test::ip_address("fe80::1");
  EngineFixture fixture;
  fixture.engine->start(all({plan}));
  CHECK(fixture.wait_line("(VI_1) fault: no socket (lan0: an MTU of 1200 is too small for IPv6)"));
  ip("link set lan0 mtu 1500");
  CHECK(fixture.wait_line(master));
}

TEST_CASE("an instance without an interface sends on the route to its peers, not on the interface of its source") {
  IN_NETWORK_NAMESPACE
  make_link();
  ip("link set lo up");
  ip("addr add 203.0.113.1/32 dev lo");
  ip("neigh add 192.0.2.2 lladdr 02:00:00:00:00:02 dev lan0");
  auto plan = fast_instance("VI_1", 51, "192.0.2.100");
  plan.interface = "";
  plan.peers = {{sempervivum::test::ip_address("192.0.2.2")}};
  plan.source = sempervivum::test::ip_address("203.0.113.1");
  EngineFixture fixture;
  Capture capture{"lan1", ETH_P_IP};
  fixture.engine->start(all({plan}));
  REQUIRE(fixture.wait_line(master));
  CHECK(source_of_advert(capture, 100) == "203.0.113.1");
}

}  // namespace cut_off_test
