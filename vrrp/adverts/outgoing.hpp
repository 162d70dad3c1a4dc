/// One advert in the form that sendmsg(2) and sendmmsg(2) take: a destination and a vector of headers and payload.
///
/// An IPv4 packet has an IP header that we build, and an optional authentication header. An IPv6 packet has its source
/// and hop limit in ancillary data.
#pragma once

#include <netinet/in.h>
#include <sys/socket.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>

#include "base/strong.hpp"
#include "vrrp/auth/auth_ah.hpp"
#include "vrrp/packet/advert.hpp"
#include "vrrp/packet/ipv4_packet.hpp"

namespace sempervivum::vrrp {

/// The object is reused for many packets. It points into itself, so it cannot be moved.
class OutgoingPacket {
 public:
  OutgoingPacket() = default;
  OutgoingPacket(const OutgoingPacket &) = delete;
  OutgoingPacket &operator=(const OutgoingPacket &) = delete;

  /// `message` must stay valid until the packet is sent. `seal` is null without AH.
  void make_ipv4(std::span<const std::byte> message, const Arrival &way, std::uint16_t identification, AhAuth *seal);
  /// A `ttl` of 0 selects the kernel's default hop limit.
  void make_ipv6(std::span<const std::byte> message, const Arrival &way, base::InterfaceIndex link);

  const msghdr &header() const { return header_; }

 private:
  static constexpr std::size_t control_size = CMSG_SPACE(sizeof(in6_pktinfo)) + CMSG_SPACE(sizeof(int));

  void point_at(socklen_t target_size, std::size_t parts);
  template <class T>
  void append_control(int type, const T &value);

  Ipv4Header ip_{};
  AhHeader authentication_{};
  union {
    sockaddr_in ipv4_;
    sockaddr_in6 ipv6_{};
  };
  alignas(cmsghdr) std::array<std::byte, control_size> control_{};
  std::array<iovec, 3> parts_{};
  msghdr header_{};
};

}  // namespace sempervivum::vrrp
