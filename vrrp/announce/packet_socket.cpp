#include "vrrp/announce/packet_socket.hpp"

#include <linux/if_packet.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <optional>
#include <utility>

#include "base/shortage.hpp"
#include "base/socket_options.hpp"
#include "vrrp/packet/advert.hpp"

namespace sempervivum::vrrp {
namespace {

constexpr std::size_t frames_per_turn = 64;

/// Returns the link on which a packet arrived, or nothing if the packet is not for this host.
std::optional<base::InterfaceIndex> link_of_arrival(msghdr &header, const sockaddr_storage &sender) {
  if (sender.ss_family == AF_PACKET) {
    const auto &from = reinterpret_cast<const sockaddr_ll &>(sender);
    if (from.sll_pkttype == PACKET_OTHERHOST || from.sll_pkttype == PACKET_OUTGOING) return std::nullopt;
    return base::InterfaceIndex{static_cast<std::uint32_t>(from.sll_ifindex)};
  }
  const auto *control = CMSG_FIRSTHDR(&header);
  if (control == nullptr || control->cmsg_type != IPV6_PKTINFO) return std::nullopt;
  in6_pktinfo info{};
  std::memcpy(&info, CMSG_DATA(control), sizeof info);
  return base::InterfaceIndex{info.ipi6_ifindex};
}

}  // namespace

base::SystemResult<base::UniqueFd> open_packet_socket(std::uint16_t ethertype, base::InterfaceIndex link,
                                                      std::span<const sock_filter> filter) {
  // With protocol 0 the socket receives nothing until it is bound, which is after it has its filter.
  base::UniqueFd fd{socket(AF_PACKET, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)};
  if (!fd) return std::unexpected(base::SystemError{errno, "open packet socket"});
  if (auto done = base::attach_filter(fd.borrow(), filter, "filter packets"); !done)
    return std::unexpected(std::move(done.error()));
  sockaddr_ll address{};
  address.sll_family = AF_PACKET;
  address.sll_protocol = htons(ethertype);
  address.sll_ifindex = static_cast<int>(link.value());
  if (bind(fd.number(), reinterpret_cast<const sockaddr *>(&address), sizeof address) != 0)
    return std::unexpected(base::SystemError{errno, "listen at interface"});
  return fd;
}

PacketSocket::Opened PacketSocket::open(boost::asio::io_context &loop, std::uint16_t ethertype,
                                        base::InterfaceIndex link, Filter filter, Receiver receiver) {
  return open_packet_socket(ethertype, link, filter).transform([&](base::UniqueFd fd) {
    return std::make_unique<PacketSocket>(loop, std::move(fd), std::move(receiver));
  });
}

PacketSocket::Opened PacketSocket::open_icmpv6(boost::asio::io_context &loop, Filter filter, Receiver receiver) {
  base::UniqueFd fd{socket(AF_INET6, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, IPPROTO_ICMPV6)};
  const int on = 1;
  if (!fd || setsockopt(fd.number(), IPPROTO_IPV6, IPV6_RECVPKTINFO, &on, sizeof on) != 0)
    return std::unexpected(base::SystemError{errno, "open ICMPv6 socket"});
  if (auto done = base::attach_filter(fd.borrow(), filter, "filter ICMPv6 messages"); !done)
    return std::unexpected(std::move(done.error()));
  return std::make_unique<PacketSocket>(loop, std::move(fd), std::move(receiver));
}

PacketSocket::PacketSocket(boost::asio::io_context &loop, base::UniqueFd fd, Receiver receiver)
    : fd_{std::move(fd)},
      waiter_{loop, fd_.borrow()},
      receiver_{std::move(receiver)},
      retry_{loop, [this] { wait(); }} {
  wait();
}

base::SystemResult<void> PacketSocket::join(base::InterfaceIndex link, const base::IpAddress &group) {
  ipv6_mreq membership{.ipv6mr_multiaddr = {}, .ipv6mr_interface = link.value()};
  std::memcpy(&membership.ipv6mr_multiaddr, group.bytes().data(), sizeof(in6_addr));
  if (setsockopt(fd_.number(), IPPROTO_IPV6, IPV6_JOIN_GROUP, &membership, sizeof membership) != 0 &&
      errno != EADDRINUSE)
    return std::unexpected(base::SystemError{errno, "join a multicast group"});
  return {};
}

void PacketSocket::wait() {
  waiter_.when_readable([this] {
    for (std::size_t i = 0; i < frames_per_turn && read(); ++i) continue;
    if (!retry_.is_pending()) wait();
  });
}

/// Returns whether there was a packet.
bool PacketSocket::read() {
  std::array<std::byte, 60 + max_advert_size> packet;
  alignas(cmsghdr) std::array<std::byte, CMSG_SPACE(sizeof(in6_pktinfo))> control;
  sockaddr_storage sender{};
  iovec buffer{packet.data(), packet.size()};
  msghdr header{};
  header.msg_name = &sender;
  header.msg_namelen = sizeof sender;
  header.msg_iov = &buffer;
  header.msg_iovlen = 1;
  header.msg_control = control.data();
  header.msg_controllen = control.size();
  const auto size = recvmsg(fd_.number(), &header, 0);
  // The packet stays queued, so waiting for it would be a busy loop.
  if (size < 0 && errno != EAGAIN && base::is_shortage(errno)) retry_.schedule();
  if (size < 0) return false;
  retry_.reset();
  if (const auto link = link_of_arrival(header, sender))
    receiver_(*link, std::span{packet}.first(static_cast<std::size_t>(size)));
  return true;
}

}  // namespace sempervivum::vrrp
