/// Lightweight tunnels: the encapsulation of a route ("encap" in ip-route(8); RTA_ENCAP, linux/lwtunnel.h).
#pragma once

#include <cstdint>
#include <optional>
#include <variant>
#include <vector>

#include "base/address.hpp"
#include "netlink/batch.hpp"
#include "netlink/message.hpp"

namespace sempervivum::netlink {

/// "encap ip" and "encap ip6", for an external tunnel device. A value of 0 leaves the device's setting.
struct IpEncap {
  base::Family family = base::Family::ipv4;
  std::uint64_t id = 0;
  std::optional<base::IpAddress> destination{};
  std::optional<base::IpAddress> source{};
  /// TOS or traffic class.
  std::uint8_t tos = 0;
  /// TTL or hop limit.
  std::uint8_t ttl = 0;
  /// Flags of the tunnel header (GRE: checksum, key, sequence number).
  std::uint16_t flags = 0;

  bool operator==(const IpEncap &) const = default;
};

/// Labels of 20 bits, the outermost first (RFC 3032). The kernel accepts 1 to 30 labels.
struct MplsEncap {
  std::vector<std::uint32_t> labels;
  /// 0 copies the TTL from the packet.
  std::uint8_t ttl = 0;

  bool operator==(const MplsEncap &) const = default;
};

/// The locator replaces the upper half of the destination address (identifier-locator addressing). "1:2:3:4" is
/// 0x0001000200030004.
struct IlaEncap {
  std::uint64_t locator = 0;

  bool operator==(const IlaEncap &) const = default;
};

/// std::monostate means no encapsulation.
using Encap = std::variant<std::monostate, IpEncap, MplsEncap, IlaEncap>;

/// Adds RTA_ENCAP and RTA_ENCAP_TYPE, unless there is no encapsulation.
void put_encap(Batch &batch, const Encap &encap);

/// Parses the value of RTA_ENCAP. `type` is the value of RTA_ENCAP_TYPE (LWTUNNEL_ENCAP_*). An unknown type gives no
/// encapsulation.
Parsed<Encap> parse_encap(std::uint16_t type, Bytes value);

}  // namespace sempervivum::netlink
