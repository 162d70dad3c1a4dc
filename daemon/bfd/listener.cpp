#include "bfd/listener.hpp"

#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <utility>

#include "base/shortage.hpp"
#include "base/socket_options.hpp"

namespace sempervivum::bfd {
namespace {

/// Holds the packets of all sessions while the process is not scheduled on a busy node.
constexpr std::size_t receive_buffer = std::size_t{8} << 20U;
constexpr std::size_t receive_batch_size = 16;
constexpr std::chrono::microseconds batch_interval{2500};
/// The length field of a BFD packet has one byte.
constexpr std::size_t max_packet_size = 256;

struct Slot {
  std::array<std::byte, max_packet_size> bytes;
  alignas(cmsghdr) std::array<char, 128> control;
  sockaddr_storage sender;
  iovec part;
};

[[nodiscard]] bool set(int socket, int level, int option) {
  const int on = 1;
  return setsockopt(socket, level, option, &on, sizeof on) == 0;
}

[[nodiscard]] bool prepare(int socket, base::Family family) {
  if (family == base::Family::ipv4) return set(socket, IPPROTO_IP, IP_RECVTTL) && set(socket, IPPROTO_IP, IP_PKTINFO);
  return set(socket, IPPROTO_IPV6, IPV6_V6ONLY) && set(socket, IPPROTO_IPV6, IPV6_RECVHOPLIMIT) &&
         set(socket, IPPROTO_IPV6, IPV6_RECVPKTINFO);
}

[[nodiscard]] bool bind_to(int socket, base::Family family, std::uint16_t port) {
  if (family == base::Family::ipv4) {
    const sockaddr_in any{.sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {}, .sin_zero = {}};
    return bind(socket, reinterpret_cast<const sockaddr *>(&any), sizeof any) == 0;
  }
  sockaddr_in6 any{};
  any.sin6_family = AF_INET6;
  any.sin6_port = htons(port);
  return bind(socket, reinterpret_cast<const sockaddr *>(&any), sizeof any) == 0;
}

template <class T>
T value_of(const cmsghdr &control) {
  T value;
  std::memcpy(&value, CMSG_DATA(&control), sizeof value);
  return value;
}

template <class Address>
base::IpAddress address(base::Family family, const Address &address) {
  return {family, std::as_bytes(std::span{&address, 1})};
}

void read_sender(const sockaddr_storage &sender, Arrival &arrival) {
  if (sender.ss_family == AF_INET) {
    const auto &from = reinterpret_cast<const sockaddr_in &>(sender);
    arrival.source = address(base::Family::ipv4, from.sin_addr);
    arrival.source_port = ntohs(from.sin_port);
  } else {
    const auto &from = reinterpret_cast<const sockaddr_in6 &>(sender);
    arrival.source = address(base::Family::ipv6, from.sin6_addr);
    arrival.source_port = ntohs(from.sin6_port);
  }
}

void read_control_messages(msghdr &header, Arrival &arrival) {
  for (auto *one = CMSG_FIRSTHDR(&header); one != nullptr; one = CMSG_NXTHDR(&header, one)) {
    if (one->cmsg_level == IPPROTO_IP && one->cmsg_type == IP_TTL)
      arrival.ttl = static_cast<unsigned>(value_of<int>(*one));
    if (one->cmsg_level == IPPROTO_IPV6 && one->cmsg_type == IPV6_HOPLIMIT)
      arrival.ttl = static_cast<unsigned>(value_of<int>(*one));
    if (one->cmsg_level == IPPROTO_IP && one->cmsg_type == IP_PKTINFO)
      arrival.destination = address(base::Family::ipv4, value_of<in_pktinfo>(*one).ipi_addr);
    if (one->cmsg_level == IPPROTO_IPV6 && one->cmsg_type == IPV6_PKTINFO) {
      const auto info = value_of<in6_pktinfo>(*one);
      arrival.destination = address(base::Family::ipv6, info.ipi6_addr);
      arrival.interface = info.ipi6_ifindex;
    }
  }
}

}  // namespace

base::SystemResult<std::unique_ptr<Listener>> Listener::open(boost::asio::io_context &io, event::Timers &timers,
                                                             base::Family family, std::uint16_t port,
                                                             Receiver receiver) {
  base::UniqueFd socket{::socket(base::socket_family(family), SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)};
  if (!socket || !prepare(socket.number(), family))
    return std::unexpected(base::SystemError{errno, "open a socket for BFD"});
  errno = 0;
  base::set_receive_buffer(socket.borrow(), receive_buffer);
  if (base::is_shortage(errno)) return std::unexpected(base::SystemError{errno, "set the receive buffer"});
  if (!bind_to(socket.number(), family, port)) return std::unexpected(base::SystemError{errno, "bind to BFD's port"});
  return std::make_unique<Listener>(io, timers, std::move(socket), family, std::move(receiver));
}

Listener::Listener(boost::asio::io_context &io, event::Timers &timers, base::UniqueFd socket, base::Family family,
                   Receiver receiver)
    : socket_{std::move(socket)},
      watched_{io},
      poll_timer_{timers, [this](base::Instant) { serve(true); }},
      family_{family},
      receiver_{std::move(receiver)} {
  watch();
}

void Listener::watch() {
  if (!watched_.is_open()) watched_.assign(socket_.borrow());
  watched_.when_readable([this] { serve(base::Clock::now() - served_ < batch_interval); });
}

void Listener::serve(bool busy) {
  const bool came = drain();
  served_ = base::Clock::now();
  if (!lacks_resources_ && (!came || !busy)) return watch();
  // Remove the socket from epoll, where each packet would wake the process.
  watched_.close();
  poll_timer_.arm(served_ - served_.time_since_epoch() % batch_interval + batch_interval);
}

bool Listener::drain() {
  std::size_t all = 0;
  for (auto count = receive_batch_size; count == receive_batch_size; all += count) count = receive();
  // No packet may follow that would show the end of the shortage.
  if (lacks_resources_) poll_timer_.arm(base::Clock::now() + batch_interval);
  return all > 0;
}

std::size_t Listener::receive() {
  std::array<Slot, receive_batch_size> slots;
  std::array<mmsghdr, receive_batch_size> headers{};
  for (std::size_t at = 0; at < slots.size(); ++at) {
    auto &slot = slots[at];
    slot.part = {slot.bytes.data(), slot.bytes.size()};
    headers[at].msg_hdr = {.msg_name = &slot.sender,
                           .msg_namelen = sizeof slot.sender,
                           .msg_iov = &slot.part,
                           .msg_iovlen = 1,
                           .msg_control = slot.control.data(),
                           .msg_controllen = slot.control.size(),
                           .msg_flags = 0};
  }
  const int count = recvmmsg(socket_.number(), headers.data(), headers.size(), MSG_DONTWAIT, nullptr);
  lacks_resources_ = count < 0 && errno != EAGAIN && base::is_shortage(errno);
  for (int at = 0; at < count; ++at) {
    const auto index = static_cast<std::size_t>(at);
    Arrival arrival{.source = {}, .destination = base::IpAddress::any(family_)};
    read_sender(slots[index].sender, arrival);
    read_control_messages(headers[index].msg_hdr, arrival);
    arrival.datagram = std::span{slots[index].bytes}.first(headers[index].msg_len);
    receiver_(arrival);
  }
  return static_cast<std::size_t>(std::max(count, 0));
}

}  // namespace sempervivum::bfd
