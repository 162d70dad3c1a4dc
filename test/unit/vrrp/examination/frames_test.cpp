#include "vrrp/examination/frames.hpp"

#include <random>

#include "catch.hpp"
#include "vrrp/packets.hpp"

namespace frames_test {

using namespace sempervivum;
using vrrp::test::address;
using vrrp::test::from_hex;

namespace {

// Version 2, VRID 51, priority 150, every second, 192.0.2.100, from 192.0.2.2.
constexpr std::string_view ipv4_advert =
    "45c0002800000000ff700000c0000202e0000012"
    "2133960100010000c00002640000000000000000";
// Version 3, every 0.1 s, fe80::100, from fe80::2.
constexpr std::string_view ipv6_advert =
    "60000000001870fffe800000000000000000000000000002ff020000000000000000000000000012"
    "31339601000a0000fe800000000000000000000000000100";

}  // namespace

TEST_CASE("an advert is read in both families, although its checksum is wrong") {
  const auto four = vrrp::read_advert_frame(from_hex(ipv4_advert)).value();
  CHECK(four.arrival.source == address("192.0.2.2"));
  CHECK(four.interval == std::chrono::seconds{1});
  CHECK(four.addresses == std::vector{address("192.0.2.100")});
  const auto six = vrrp::read_advert_frame(from_hex(ipv6_advert)).value();
  CHECK(six.vrid == base::Vrid{51});
  CHECK(six.interval == std::chrono::milliseconds{100});
  CHECK(six.addresses == std::vector{address("fe80::100")});
}

TEST_CASE("a damaged frame never yields more addresses than it has room for") {
  std::mt19937 random{39};  // NOLINT: the same frames in each run
  for (int turn = 0; turn < 5000; ++turn) {
    auto frame = from_hex(turn % 2 == 0 ? ipv4_advert : ipv6_advert);
    frame[random() % frame.size()] = static_cast<std::byte>(random());
    if (turn % 3 == 0) frame.resize(random() % frame.size());
    if (const auto router = vrrp::read_advert_frame(frame))
      REQUIRE(8 + 4 * router->addresses.size() <= router->payload.size());
  }
}

TEST_CASE("an ARP probe has no sender address, and a solicitation goes to the solicited-node group") {
  const base::HardwareAddress ours{from_hex("020000000001")};
  CHECK(vrrp::build_probe({address("192.0.2.100"), {}, "eth0", ours, {}}).packet ==
        from_hex("000108000604000102000000000100000000000000000000c0000264"));
  const auto six = vrrp::build_probe({address("fd00::1:2:3"), {}, "eth0", ours, address("fe80::1")});
  CHECK(six.destination.to_string() == "33:33:ff:02:00:03");
  CHECK(vrrp::answered_address(six.ether_type, six.packet) == address("fd00::1:2:3"));
  CHECK_FALSE(vrrp::answered_address(six.ether_type, std::span{six.packet}.first(63)));
}

}  // namespace frames_test
