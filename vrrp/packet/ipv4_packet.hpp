/// Parses and builds the IPv4 header of adverts (RFC 791), which raw sockets pass to and from us. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

#include "base/address.hpp"
#include "vrrp/packet/advert.hpp"

namespace sempervivum::vrrp {

/// Returns the header for a payload of `payload_size` bytes. The payload includes an authentication header if
/// `protocol` is AH (vrrp/auth/auth_ah.hpp).
Ipv4Header build_ipv4_header(const base::IpAddress &source, const base::IpAddress &destination, std::uint8_t ttl,
                             std::uint16_t identification, std::size_t payload_size,
                             std::uint8_t protocol = ip_protocol);

/// The fields of an IPv4 header, and a view of the payload.
struct Ipv4Packet {
  Arrival arrival;
  std::uint8_t protocol = 0;
  std::span<const std::byte> payload;
};
/// Returns nothing unless the version is 4 and both lengths fit the packet.
std::optional<Ipv4Packet> parse_ipv4(std::span<const std::byte> packet);

}  // namespace sempervivum::vrrp
