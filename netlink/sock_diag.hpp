/// Lists the TCP sockets of a network namespace through sock_diag(7). It needs no privilege and no /proc.
///
/// The calls block until the kernel replies. The time grows with the number of sockets in the requested states; a dump
/// of listeners does not visit connections.
///
/// Thread: one at a time.
#pragma once

#include <linux/inet_diag.h>

#include <cstdint>
#include <utility>
#include <vector>

#include "base/address.hpp"
#include "base/system_error.hpp"
#include "netlink/channel.hpp"
#include "netlink/message.hpp"

namespace sempervivum::netlink {

/// A set of TCP states: bit `1 << TCP_LISTEN` and so on, with the numbers of <netinet/tcp.h>.
using TcpStates = std::uint32_t;

struct TcpSocket {
  base::Family family = base::Family::ipv4;
  /// TCP_ESTABLISHED, TCP_LISTEN …
  std::uint8_t state = 0;
  /// Identifies the socket in a request to the kernel.
  inet_diag_sockid id{};

  /// The addresses have the socket's family, so an IPv6 socket shows an IPv4 address as ::ffff:a.b.c.d.
  base::IpAddress local_address() const;
  base::IpAddress remote_address() const;
  /// In host byte order.
  std::uint16_t local_port() const;
};

/// Parses one message of a dump.
Parsed<TcpSocket> parse_tcp_socket(const Message &message);

class SockDiag {
 public:
  /// The object stays in the network namespace in which it was opened. A kernel without sock_diag fails here; one that
  /// only lacks tcp_diag fails in tcp_sockets(), with ENOENT.
  static base::SystemResult<SockDiag> open();

  /// Returns the sockets of `family` that are in one of `states`. After an error the rest of the reply may still be
  /// queued, so open a new object.
  base::SystemResult<std::vector<TcpSocket>> tcp_sockets(base::Family family, TcpStates states);

  /// For other requests of sock_diag.
  Channel &channel() { return channel_; }

 private:
  explicit SockDiag(Channel channel) : channel_{std::move(channel)} {}

  Channel channel_;
};

}  // namespace sempervivum::netlink
