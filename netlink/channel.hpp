/// A non-blocking netlink socket of any netlink family, based on libmnl.
///
/// It sets the socket options, sends whole datagrams, and checks that received ones come from the kernel.
///
/// libmnl opens the socket and sends, and it builds the requests (batch.hpp). Receiving is ours, because
/// mnl_socket_recvfrom() reports neither the sender nor the size of a truncated datagram.
#pragma once

#include <linux/filter.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <memory>
#include <span>
#include <vector>

#include "base/clock.hpp"
#include "base/fd.hpp"
#include "base/system_error.hpp"
#include "netlink/batch.hpp"
#include "netlink/message.hpp"

struct mnl_socket;
namespace sempervivum::netlink {

/// Holds one datagram. Channel::receive() enlarges it when a datagram does not fit.
using ReceiveBuffer = std::vector<std::byte>;

class Channel {
 public:
  /// `bus` is the netlink family, such as NETLINK_ROUTE. Without CAP_NET_ADMIN, net.core.rmem_max limits
  /// `receive_buffer` (bytes).
  static base::SystemResult<Channel> open(int bus, int receive_buffer);

  /// Joins multicast groups such as RTNLGRP_LINK.
  base::SystemResult<void> join(std::initializer_list<unsigned> groups);
  /// Ignores groups that were not joined.
  void leave(std::initializer_list<unsigned> groups);

  /// Attaches a socket filter (socket(7), SO_ATTACH_FILTER).
  base::SystemResult<void> attach(std::span<const sock_filter> program);

  /// Sends to the kernel. rtnetlink has executed the requests when the call returns.
  base::SystemResult<void> send(std::span<const std::byte> requests);

  enum class Arrival : std::uint8_t {
    datagram,
    nothing,    // none waiting
    foreign,    // not from the kernel: dropped
    overrun,    // the kernel had to drop some (ENOBUFS)
    truncated,  // longer than the buffer, which has been grown for the next
    failed      // see `error`; a datagram may still be waiting
  };
  struct Received {
    Arrival arrival = Arrival::nothing;
    Bytes datagram;
    int error = 0;
  };
  /// Receives one datagram without blocking. The result is a view into `buffer`.
  [[nodiscard]] Received receive(ReceiveBuffer &buffer);

  /// Our netlink port, which replies to our requests carry.
  std::uint32_t port() const;
  base::Fd fd() const;

 private:
  struct Close {
    void operator()(mnl_socket *socket) const;
  };
  explicit Channel(mnl_socket *socket) : socket_{socket} {}
  void set(int option, int value);

  std::unique_ptr<mnl_socket, Close> socket_;
  /// The last receive() failed with ENOBUFS.
  bool overran_ = false;
};

inline constexpr base::Duration default_reply_timeout = std::chrono::seconds{5};

/// Sends one request and blocks until the end of the dump or the acknowledgement, calling `visit` for each message of
/// the reply. Returns the kernel's error, if any. Unread replies to earlier requests are discarded first.
base::SystemResult<void> request_and_wait(Channel &channel, Batch request,
                                          const std::function<void(const Message &)> &visit,
                                          base::Duration timeout = default_reply_timeout);
/// The same for a request whose reply is one short message. It spares the large buffer, because it is called often.
base::SystemResult<void> request_short_reply(Channel &channel, Batch request,
                                             const std::function<void(const Message &)> &visit);

}  // namespace sempervivum::netlink
