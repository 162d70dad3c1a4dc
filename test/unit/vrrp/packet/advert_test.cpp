#include "vrrp/packet/advert.hpp"

#include <algorithm>

#include "catch.hpp"
#include "vrrp/golden.hpp"
#include "vrrp/packets.hpp"

namespace advert_test {

using namespace sempervivum;
using namespace sempervivum::vrrp;
using namespace sempervivum::vrrp::test;

namespace {

Arrival arrival_of(const Golden &golden) {
  return {.source = address(golden.source), .destination = address(golden.destination), .ttl = golden.ttl};
}

Bytes packed_addresses(std::string_view list) {
  Bytes packed;
  while (!list.empty()) {
    const auto text = list.substr(0, list.find(','));
    const auto parsed = address(text);
    packed.insert(packed.end(), parsed.bytes().begin(), parsed.bytes().end());
    list.remove_prefix(std::min(list.size(), text.size() + 1));
  }
  return packed;
}

Advert advert_of(const Golden &golden, const Bytes &packed) {
  Advert advert;
  advert.version = golden.version;
  advert.vrid = base::Vrid{golden.vrid};
  advert.priority = base::Priority{golden.priority};
  advert.interval = base::Centiseconds{golden.centiseconds};
  advert.auth = golden.auth;
  std::ranges::copy(from_hex(golden.auth_data), advert.auth_data.begin());
  advert.addresses = AddressList{address(golden.source).family(), packed};
  return advert;
}

}  // namespace

TEST_CASE("adverts of other implementations are read") {
  const auto &golden = GENERATE(from_range(goldens));
  INFO(golden.maker << ' ' << golden.message);
  const auto message = from_hex(golden.message);
  const auto advert = decode(message, arrival_of(golden));
  REQUIRE(advert);
  CHECK(advert->version == golden.version);
  CHECK(advert->vrid.value() == golden.vrid);
  CHECK(claimed_vrid(message) == advert->vrid);
  CHECK(advert->priority.value() == golden.priority);
  CHECK(advert->interval.count() == golden.centiseconds);
  CHECK(advert->auth == golden.auth);
  CHECK(std::ranges::equal(advert->auth_data, from_hex(golden.auth_data)));
  CHECK(advert->addresses.family() == address(golden.source).family());
  CHECK(std::ranges::equal(advert->addresses.packed(), packed_addresses(golden.addresses)));
}

TEST_CASE("adverts are written as other implementations write them") {
  const auto &golden = GENERATE(from_range(goldens));
  INFO(golden.maker << ' ' << golden.message);
  const auto packed = packed_addresses(golden.addresses);
  const auto advert = advert_of(golden, packed);
  Bytes buffer(encoded_size(advert), std::byte{0xee});
  CHECK(encode(advert, address(golden.source), address(golden.destination), buffer) == buffer.size());
  CHECK(buffer == from_hex(golden.message));
}

TEST_CASE("an advert of 255 addresses survives a round trip") {
  const auto version = GENERATE(Version::v2, Version::v3);
  const auto family = version == Version::v2 ? base::Family::ipv4 : base::Family::ipv6;
  const auto source = address(family == base::Family::ipv4 ? "10.0.0.1" : "fe80::1");
  const auto group = address(family == base::Family::ipv4 ? "224.0.0.18" : "ff02::12");
  const Bytes packed(255 * base::address_size(family), std::byte{0xff});
  Advert advert;
  advert.version = version;
  advert.vrid = base::Vrid{1};
  advert.addresses = AddressList{family, packed};
  std::array<std::byte, max_advert_size> buffer{};
  const auto size = encode(advert, source, group, buffer);
  const auto back = decode(std::span{buffer}.first(size), {source, group, required_ttl});
  REQUIRE(back);
  CHECK(back->addresses.size() == 255);
  CHECK(back->addresses[254] == base::IpAddress(family, packed));
}

TEST_CASE("an advert leaves out the addresses that do not fit") {
  const auto family = GENERATE(base::Family::ipv4, base::Family::ipv6);
  const auto room = GENERATE(std::size_t{0}, std::size_t{7}, std::size_t{8}, std::size_t{100}, max_advert_size);
  const auto source = address(family == base::Family::ipv4 ? "10.0.0.1" : "fe80::1");
  const Bytes packed(300 * base::address_size(family), std::byte{0xff});
  Advert advert;
  advert.vrid = base::Vrid{1};
  advert.addresses = AddressList{family, packed};
  Bytes buffer(room);
  const auto size = encode(advert, source, source, buffer);
  const auto count = room < 8 ? 0 : std::min<std::size_t>((room - 8) / base::address_size(family), 255);
  REQUIRE(size == (room < 8 ? 0 : 8 + count * base::address_size(family)));
  if (size > 0) CHECK(std::to_integer<std::size_t>(buffer[3]) == count);
}

TEST_CASE("an advert holds as many addresses as in keepalived") {
  struct Row {
    std::size_t mtu;
    Version version;
    base::Family family;
    std::size_t around;
    std::size_t addresses;
  };
  using enum base::Family;
  const auto row = GENERATE(from_range(std::to_array<Row>({{1500, Version::v3, ipv6, 0, 89},
                                                           {1280, Version::v3, ipv6, 0, 76},
                                                           {1294, Version::v3, ipv6, 0, 77},
                                                           {9000, Version::v3, ipv6, 0, 255},
                                                           {1500, Version::v3, ipv6, hmac_trailer_size, 88},
                                                           {1500, Version::v2, ipv4, 0, 255},
                                                           {577, Version::v2, ipv4, 0, 131},
                                                           {578, Version::v2, ipv4, 0, 132},
                                                           {578, Version::v3, ipv4, 0, 134},
                                                           {578, Version::v2, ipv4, 24, 126},
                                                           {68, Version::v2, ipv4, 24, 0}})));
  INFO("MTU " << row.mtu);
  CHECK(max_addresses_for_mtu(row.mtu, row.version, row.family, row.around) == row.addresses);
}

TEST_CASE("a version 3 advert without addresses is only a header") {
  const auto arrival = arrival_of(goldens[3]);
  Advert advert;
  advert.vrid = base::Vrid{1};
  Bytes header(8);
  CHECK(encode(advert, arrival.source, arrival.destination, header) == 8);
  const auto back = decode(header, arrival);
  REQUIRE(back);
  CHECK(back->addresses.size() == 0);
}

TEST_CASE("an advert with the authentication type AH is decoded") {
  const auto back = decode(from_hex("2133c801020148bdc0a80b640000000000000000"), arrival_of(goldens[0]));
  REQUIRE(back);
  CHECK(back->auth == AuthType::ah);
}

TEST_CASE("an address list finds its members and no others") {
  const auto packed = packed_addresses("10.0.0.1,10.0.0.2");
  const AddressList list{base::Family::ipv4, packed};
  CHECK(list.size() == 2);
  CHECK(list[1] == address("10.0.0.2"));
  CHECK(list.contains(address("10.0.0.1")));
  CHECK_FALSE(list.contains(address("10.0.0.3")));
  CHECK_FALSE(list.contains(address("::")));
  CHECK(AddressList{}.size() == 0);
}

TEST_CASE("a version 3 checksum over IPv4 is accepted with and without the pseudo header") {
  const auto &golden = goldens[3];
  const auto packed = packed_addresses(golden.addresses);
  Bytes bare(12);
  encode(advert_of(golden, packed), address(golden.source), address(golden.destination), bare,
         ChecksumScope::message_only);
  const auto standard = from_hex(golden.message);
  CHECK(bare != standard);
  CHECK(decode(bare, arrival_of(golden)));
  CHECK(decode(standard, arrival_of(golden)));
  bare.back() ^= std::byte{1};
  CHECK(decode(bare, arrival_of(golden)).error() == RejectReason::checksum);
}

TEST_CASE("the IPv6 checksum always covers the pseudo header") {
  const auto &golden = goldens[5];
  const auto packed = packed_addresses(golden.addresses);
  auto arrival = arrival_of(golden);
  Bytes message(encoded_size(advert_of(golden, packed)));
  encode(advert_of(golden, packed), arrival.source, arrival.destination, message, ChecksumScope::message_only);
  CHECK(message == from_hex(golden.message));
  CHECK(decode(message, arrival));
  arrival.source = address("fe80::2");
  CHECK(decode(message, arrival).error() == RejectReason::checksum);
}

TEST_CASE("Ethernet padding does not count towards the length") {
  const auto &golden = goldens[3];
  auto message = from_hex(golden.message);
  const auto padding = GENERATE(4U, 8U, 12U);
  message.resize(message.size() + padding, std::byte{0xaa});
  const auto advert = decode(message, arrival_of(golden));
  REQUIRE(advert);
  CHECK(advert->addresses.size() == 1);
}

}  // namespace advert_test
