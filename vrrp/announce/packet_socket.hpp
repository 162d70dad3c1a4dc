/// Sockets that receive only the packets that a filter accepts.
///
/// Thread: the protocol thread only.
#pragma once

#include <linux/filter.h>

#include <boost/asio/io_context.hpp>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>

#include "base/address.hpp"
#include "base/descriptor.hpp"
#include "base/fd.hpp"
#include "base/retry.hpp"
#include "base/strong.hpp"
#include "base/system_error.hpp"

namespace sempervivum::vrrp {

/// Opens a non-blocking packet socket for use without an event loop. The arguments are those of PacketSocket::open.
base::SystemResult<base::UniqueFd> open_packet_socket(std::uint16_t ethertype, base::InterfaceIndex link,
                                                      std::span<const sock_filter> filter);

class PacketSocket {
 public:
  /// Must not destroy the socket. Frames that this host sends, and frames for other hosts, are not passed on.
  using Receiver = std::function<void(base::InterfaceIndex link, std::span<const std::byte> packet)>;
  using Filter = std::span<const sock_filter>;
  using Opened = base::SystemResult<std::unique_ptr<PacketSocket>>;
  /// The value with which a filter accepts a packet.
  static constexpr std::uint32_t whole_packet = 0xffff;

  /// Receives the frames of an EtherType, without their link-layer header, on `link` or, if that is 0, on all links.
  static Opened open(boost::asio::io_context &loop, std::uint16_t ethertype, base::InterfaceIndex link, Filter filter,
                     Receiver receiver);
  /// Receives ICMPv6 messages, without their IPv6 header, on all links. Other IPv6 traffic does not pass this socket.
  static Opened open_icmpv6(boost::asio::io_context &loop, Filter filter, Receiver receiver);

  PacketSocket(boost::asio::io_context &loop, base::UniqueFd fd, Receiver receiver);
  PacketSocket(const PacketSocket &) = delete;
  PacketSocket &operator=(const PacketSocket &) = delete;

  /// Lets a socket of open_icmpv6() receive the messages to a multicast group. It may be a member already.
  [[nodiscard]] base::SystemResult<void> join(base::InterfaceIndex link, const base::IpAddress &group);

 private:
  void wait();
  [[nodiscard]] bool read();

  base::UniqueFd fd_;
  base::Descriptor waiter_;
  Receiver receiver_;
  base::Retry retry_;
};

}  // namespace sempervivum::vrrp
