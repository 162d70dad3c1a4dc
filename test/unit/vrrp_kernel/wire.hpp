/// A veth pair and a packet capture at its far end.
#pragma once

#include <linux/if_packet.h>
#include <net/ethernet.h>
#include <net/if.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <string_view>
#include <vector>

#include "base/address.hpp"
#include "base/fd.hpp"
#include "base/strong.hpp"
#include "namespace.hpp"
#include "netlink/monitor.hpp"
#include "vrrp/adverts/advert_socket.hpp"
#include "vrrp/adverts/outgoing.hpp"

namespace sempervivum::vrrp::test {

inline base::InterfaceIndex index_of(const char *name) { return base::InterfaceIndex{if_nametoindex(name)}; }

/// Packets are dropped silently until both ends are running.
inline void wait_until_wire_runs() {
  boost::asio::io_context loop;
  const auto monitor = netlink::Monitor::open(loop).value();
  const auto runs = [&](std::string_view name) { return monitor.link(name) != nullptr && monitor.link(name)->is_up(); };
  REQUIRE(sempervivum::test::run_until(loop, [&] { return runs("va") && runs("vb"); }));
}

/// 224.0.0.18 and ff02::12 (RFC 9568 sections 5.1.1.2 and 5.1.2.2)
inline base::IpAddress default_group(base::Family family) {
  return base::IpAddress::parse(family == base::Family::ipv4 ? "224.0.0.18" : "ff02::12").value();
}

/// va and vb, with fixed hardware addresses and without the kernel's own IPv6
/// chatter.
inline void make_veth_pair() {
  using sempervivum::test::ip;
  ip("link add name va address 02:00:00:00:00:0a type veth peer name vb address 02:00:00:00:00:0b");
  ip("link set va addrgenmode none up");
  ip("link set vb addrgenmode none up");
  wait_until_wire_runs();
}

/// Sends one message at once.
inline base::SystemResult<void> send_advert(AdvertSocket &socket, std::span<const std::byte> message,
                                            const base::IpAddress &source, const base::IpAddress &destination,
                                            std::uint8_t ttl = required_ttl) {
  OutgoingPacket packet;
  auto sent = socket.make(packet, message, {source, destination, ttl}, nullptr);
  if (!sent) return sent;
  if (sendmsg(socket.fd().number(), &packet.header(), MSG_DONTWAIT) < 0)
    sent = std::unexpected(base::SystemError{errno, "send advert"});
  return sent;
}

/// Captures whole frames of one Ethernet type on one interface.
class Capture {
 public:
  Capture(const char *name, unsigned ether_type)
      : fd_{socket(AF_PACKET, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, htons(static_cast<std::uint16_t>(ether_type)))} {
    sockaddr_ll address{};
    address.sll_family = AF_PACKET;
    address.sll_protocol = htons(static_cast<std::uint16_t>(ether_type));
    address.sll_ifindex = static_cast<int>(if_nametoindex(name));
    REQUIRE(bind(fd_.number(), reinterpret_cast<const sockaddr *>(&address), sizeof address) == 0);
    const int buffer = 16 << 20;
    setsockopt(fd_.number(), SOL_SOCKET, SO_RCVBUFFORCE, &buffer, sizeof buffer);
  }

  using Frame = std::vector<std::byte>;

  /// The next frame, or none within `timeout`.
  Frame receive(std::chrono::milliseconds timeout = std::chrono::seconds{5}) {
    pollfd readable{fd_.number(), POLLIN, 0};
    if (poll(&readable, 1, static_cast<int>(timeout.count())) != 1) return {};
    Frame frame(2048);
    const auto size = recv(fd_.number(), frame.data(), frame.size(), 0);
    frame.resize(size < 0 ? 0 : static_cast<std::size_t>(size));
    return frame;
  }

  /// Returns the next frame that has `value` at `offset`, skipping the kernel's own traffic.
  Frame receive_with(std::size_t offset, std::uint8_t value) {
    auto frame = receive();
    while (!frame.empty() && (frame.size() <= offset || frame[offset] != std::byte{value})) frame = receive();
    return frame;
  }

  /// Returns `count` frames, or fewer after a timeout.
  std::vector<Frame> receive_many(std::size_t count) {
    std::vector<Frame> frames;
    while (frames.size() < count) {
      frames.push_back(receive());
      if (frames.back().empty()) break;
    }
    return frames;
  }

 private:
  base::UniqueFd fd_;
};

}  // namespace sempervivum::vrrp::test
