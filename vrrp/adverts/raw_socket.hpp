/// The raw sockets adverts travel by: of IP protocol 112, or of 51 (AH), bound to an
/// interface and member of a multicast group where there is one.
///
/// Everything leaves with TOS or traffic class 0xC0 and network control priority, and
/// is never looped back to the host; beside what arrives stand its time and, for IPv6,
/// its destination and hop limit.
#pragma once

#include <cstdint>
#include <cstring>
#include <optional>

#include "base/address.hpp"
#include "base/expected.hpp"
#include "base/fd.hpp"
#include "base/strong.hpp"
#include "vrrp/protocol/advert.hpp"

namespace sempervivum::vrrp {

struct RawSocketPlan {
  base::Family family = base::Family::ipv4;
  /// Bound to this interface; 0: to none, for unicast only.
  base::InterfaceIndex link;
  /// The multicast group to join; none: unicast only.
  std::optional<base::IpAddress> group;
  /// ip_protocol, or ah_protocol for adverts behind authentication headers.
  std::uint8_t protocol = ip_protocol;
};

/// As in_addr or in6_addr.
template <class Raw>
Raw to_raw(const base::IpAddress &address) {
  Raw raw{};
  std::memcpy(&raw, address.bytes().data(), sizeof raw);
  return raw;
}

/// Does not block. What came before it was bound is gone.
base::SystemResult<base::UniqueFd> open_raw_socket(const RawSocketPlan &plan);

/// Joins its group again, if it has one: with the interface's IPv6 the kernel forgets who is
/// in it, but not which sockets will leave it when they close.
base::SystemResult<void> rejoin_group(base::Fd socket, const RawSocketPlan &plan);

}  // namespace sempervivum::vrrp
