/// Opens the raw sockets for adverts: IP protocol 112 or 51 (AH), optionally bound to an interface and joined to a
/// multicast group.
///
/// Packets are sent with TOS or traffic class 0xC0 and network control priority, and are never looped back to the host.
/// Received packets carry a time stamp and, for IPv6, their destination and hop limit as ancillary data.
#pragma once

#include <cstdint>
#include <cstring>
#include <optional>

#include "base/address.hpp"
#include "base/fd.hpp"
#include "base/strong.hpp"
#include "base/system_error.hpp"
#include "vrrp/packet/advert.hpp"

namespace sempervivum::vrrp {

struct RawSocketPlan {
  base::Family family = base::Family::ipv4;
  /// The interface to bind to. 0 leaves the socket unbound, which is only for unicast.
  base::InterfaceIndex link;
  /// The multicast group to join; empty for unicast.
  std::optional<base::IpAddress> group;
  /// ip_protocol, or ah_protocol for adverts with an authentication header.
  std::uint8_t protocol = ip_protocol;
};

/// Converts the address to in_addr or in6_addr.
template <class Raw>
Raw to_raw(const base::IpAddress &address) {
  Raw raw{};
  std::memcpy(&raw, address.bytes().data(), sizeof raw);
  return raw;
}

/// Returns a non-blocking socket. Packets that arrived before it was bound are discarded.
base::SystemResult<base::UniqueFd> open_raw_socket(const RawSocketPlan &plan);

/// Leaves and rejoins the socket's group, if it has one. When an interface loses IPv6, the kernel drops the interface's
/// memberships but keeps the socket's record of them.
base::SystemResult<void> rejoin_group(base::Fd socket, const RawSocketPlan &plan);

}  // namespace sempervivum::vrrp
