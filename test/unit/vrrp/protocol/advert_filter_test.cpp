#include "vrrp/protocol/advert_filter.hpp"

#include <algorithm>
#include <array>
#include <vector>

#include "catch.hpp"
#include "sieve.hpp"
#include "vrrp/protocol/advert.hpp"
#include "vrrp/protocol/ipv4_packet.hpp"

namespace advert_filter_test {

using namespace sempervivum;
using namespace sempervivum::vrrp;
using sempervivum::test::Sieve;

namespace {

using Packet = std::vector<std::byte>;

const auto group = base::IpAddress::parse("224.0.0.18").value();
const auto master = base::IpAddress::parse("10.0.0.8").value();

struct Sent {
  unsigned vrid = 51;
  unsigned priority = 102;
  int centiseconds = 100;
  base::IpAddress source = master;
};

Packet advert(const Sent &sent) {
  const std::array address{std::byte{10}, std::byte{0}, std::byte{0}, std::byte{99}};
  Packet message(max_advert_size);
  const Advert advert{.vrid = base::Vrid{static_cast<std::uint8_t>(sent.vrid)},
                      .priority = base::Priority{static_cast<std::uint8_t>(sent.priority)},
                      .interval = base::Centiseconds{sent.centiseconds},
                      .addresses = {base::Family::ipv4, address}};
  message.resize(encode(advert, sent.source, group, message));
  return message;
}

Packet packet(const Sent &sent) {
  const auto message = advert(sent);
  const auto header = build_ipv4_header(sent.source, group, required_ttl, 7, message.size());
  Packet whole(header.begin(), header.end());
  whole.insert(whole.end(), message.begin(), message.end());
  return whole;
}

UsualMark mark(const Sent &sent) {
  return {base::Vrid{static_cast<std::uint8_t>(sent.vrid)}, fingerprint(advert(sent), sent.source)};
}

Sieve sieve(std::span<const UsualMark> marks, Pass pass) {
  return Sieve{advert_filter(base::Family::ipv4, marks, pass)};
}

/// Whether exactly one of the two sockets gets it, and which.
bool is_usual(const std::vector<UsualMark> &marks, const Packet &packet) {
  const bool waits = sieve(marks, Pass::usual).passes(packet);
  CHECK(sieve(marks, Pass::others).passes(packet) != waits);
  return waits;
}

}  // namespace

TEST_CASE("the advert that was marked is the usual one, and no other") {
  const std::vector marks{mark({})};
  CHECK(is_usual(marks, packet({})));
  CHECK_FALSE(is_usual(marks, packet({.vrid = 52})));
  CHECK_FALSE(is_usual(marks, packet({.priority = 0})));
  CHECK_FALSE(is_usual(marks, packet({.priority = 103})));
  CHECK_FALSE(is_usual(marks, packet({.centiseconds = 200})));
  CHECK_FALSE(is_usual(marks, packet({.source = base::IpAddress::parse("10.0.0.9").value()})));
}

TEST_CASE("what is too short to be an advert is none of the usual ones") {
  const std::vector marks{mark({})};
  auto runt = packet({});
  runt.resize(ipv4_header_size + 7);
  CHECK_FALSE(is_usual(marks, runt));
}

TEST_CASE("an IP header with options hides nothing") {
  auto longer = packet({});
  longer[0] = std::byte{0x46};
  longer.insert(longer.begin() + ipv4_header_size, 4, std::byte{1});
  CHECK(is_usual({mark({})}, longer));
}

TEST_CASE("as many virtual routers as there can be fit into one filter") {
  std::vector<UsualMark> marks;
  for (unsigned vrid = 1; vrid < 256; ++vrid) marks.push_back(mark({.vrid = vrid, .priority = vrid}));
  auto usual = sieve(marks, Pass::usual);
  auto others = sieve(marks, Pass::others);
  for (unsigned vrid = 1; vrid < 256; ++vrid) {
    INFO(vrid);
    CHECK(usual.passes(packet({.vrid = vrid, .priority = vrid})));
    CHECK_FALSE(others.passes(packet({.vrid = vrid, .priority = vrid})));
    CHECK_FALSE(usual.passes(packet({.vrid = vrid, .priority = 0})));
    CHECK(others.passes(packet({.vrid = vrid, .priority = 0})));
  }
  // Linux 6.1 has room for 20 KiB of filters a socket, two at a time when one replaces another.
  CHECK(marks.size() * 4 * sizeof(std::uint64_t) + 1024 < 20480 / 2);
  CHECK(advert_filter(base::Family::ipv6, marks, Pass::usual).size() < marks.size() * 4 + 64);
}

TEST_CASE("no priority has another's fingerprint") {
  std::vector<std::uint32_t> prints;
  for (unsigned priority = 0; priority < 256; ++priority) prints.push_back(mark({.priority = priority}).fingerprint);
  std::ranges::sort(prints);
  CHECK(std::ranges::adjacent_find(prints) == prints.end());
}

}  // namespace advert_filter_test
