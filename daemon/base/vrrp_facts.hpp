/// The numbers of VRRP that both the check of a configuration and the running daemon need. Sizes are in bytes.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>

#include "base/address.hpp"

namespace sempervivum::base {

inline constexpr std::size_t ethernet_header_size = 14;
inline constexpr std::size_t ipv4_header_size = 20;
inline constexpr std::size_t ipv6_header_size = 40;

constexpr std::size_t ip_header_size(Family family) {
  return family == Family::ipv4 ? ipv4_header_size : ipv6_header_size;
}

/// The part of an advert before its addresses.
inline constexpr std::size_t advert_header_size = 8;
/// The password after the addresses of a VRRPv2 advert.
inline constexpr std::size_t auth_data_size = 8;
/// The authentication header of auth_type AH (vrrp/auth/auth_ah.hpp).
inline constexpr std::size_t ah_header_size = 24;
/// The trailer that auth_hmac appends to an advert (vrrp/auth/auth_hmac.hpp).
inline constexpr std::size_t hmac_trailer_size = 28;
/// The address count of an advert has one octet.
inline constexpr std::size_t max_advert_addresses = 255;

/// The protocol number that marks our addresses, routes and rules in the kernel (RTPROT_KEEPALIVED).
inline constexpr std::uint8_t keepalived_protocol = 18;

/// Returns the octets of a standard virtual MAC before the VRID (RFC 9568 section 7.3).
constexpr std::array<std::byte, 5> virtual_mac_prefix(Family family) {
  return {std::byte{0}, std::byte{0}, std::byte{0x5e}, std::byte{0},
          family == Family::ipv4 ? std::byte{1} : std::byte{2}};
}

inline bool has_virtual_mac_prefix(const HardwareAddress &address) {
  const auto begins_with = [octets = address.bytes()](const auto &prefix) {
    return octets.size() >= prefix.size() && std::ranges::equal(octets.first(prefix.size()), prefix);
  };
  return begins_with(virtual_mac_prefix(Family::ipv4)) || begins_with(virtual_mac_prefix(Family::ipv6));
}

}  // namespace sempervivum::base
