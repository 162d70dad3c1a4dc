#include "vrrp/adverts/incoming.hpp"

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <ctime>

#include "base/clock.hpp"
#include "vrrp/packet/ipv4_packet.hpp"

namespace sempervivum::vrrp {

namespace {

using base::Family;
using base::IpAddress;

IpAddress from_raw(const in6_addr &raw) { return IpAddress{Family::ipv6, std::as_bytes(std::span{&raw, 1})}; }

/// Reads the destination and the hop limit from the IPv6 ancillary data. A packet cannot be validated without both.
std::optional<Arrival> read_arrival(msghdr &header, const sockaddr_in6 &sender) {
  std::optional<IpAddress> destination;
  std::optional<std::uint8_t> hop_limit;
  for (auto *cmsg = CMSG_FIRSTHDR(&header); cmsg != nullptr; cmsg = CMSG_NXTHDR(&header, cmsg)) {
    if (cmsg->cmsg_level != IPPROTO_IPV6) continue;
    if (cmsg->cmsg_type == IPV6_PKTINFO) {
      in6_pktinfo info;
      std::memcpy(&info, CMSG_DATA(cmsg), sizeof info);
      destination = from_raw(info.ipi6_addr);
    } else if (cmsg->cmsg_type == IPV6_HOPLIMIT) {
      int value = 0;
      std::memcpy(&value, CMSG_DATA(cmsg), sizeof value);
      hop_limit = static_cast<std::uint8_t>(value);
    }
  }
  if (!destination || !hop_limit) return std::nullopt;
  return Arrival{.source = from_raw(sender.sin6_addr), .destination = *destination, .ttl = *hop_limit};
}

bool receive_one(base::Fd fd, mmsghdr &packet) {
  const auto size = recvmsg(fd.number(), &packet.msg_hdr, MSG_DONTWAIT);
  if (size >= 0) packet.msg_len = static_cast<unsigned>(size);
  return size >= 0;
}

std::optional<std::chrono::nanoseconds> kernel_stamp(msghdr &header) {
  for (auto *cmsg = CMSG_FIRSTHDR(&header); cmsg != nullptr; cmsg = CMSG_NXTHDR(&header, cmsg)) {
    if (cmsg->cmsg_level != SOL_SOCKET || cmsg->cmsg_type != SCM_TIMESTAMPNS) continue;
    timespec time{};
    std::memcpy(&time, CMSG_DATA(cmsg), sizeof time);
    return base::from_timespec(time);
  }
  return std::nullopt;
}

}  // namespace

std::optional<Delivery> Incoming::read(mmsghdr &header, const RawSocketPlan &plan) const {
  if ((header.msg_hdr.msg_flags & MSG_TRUNC) != 0) return std::nullopt;
  const std::span bytes{static_cast<const std::byte *>(buffer.iov_base), header.msg_len};
  if (plan.family == Family::ipv6) {
    const auto arrival = read_arrival(header.msg_hdr, sender);
    if (!arrival) return std::nullopt;
    return Delivery{bytes, *arrival};
  }
  const auto packet = parse_ipv4(bytes);
  if (!packet || packet->protocol != plan.protocol) return std::nullopt;
  return Delivery{packet->payload, packet->arrival};
}

std::size_t receive(base::Fd fd, std::span<mmsghdr> headers) {
  if (headers.size() == 1) return receive_one(fd, headers.front()) ? 1 : 0;
  const auto count =
      recvmmsg(fd.number(), headers.data(), static_cast<unsigned>(headers.size()), MSG_DONTWAIT, nullptr);
  return count < 0 ? 0 : static_cast<std::size_t>(count);
}

base::Instant ArrivalClock::arrival(std::chrono::nanoseconds stamp) const {
  const auto age = wall - stamp;
  return age.count() < 0 || age > oldest ? present : present - age;
}

void ArrivalClock::date(Arrival &one, msghdr &header) const {
  one.stamp = kernel_stamp(header).value_or(wall);
  one.at = arrival(one.stamp);
  if (wall - one.stamp > oldest) one.queued_for = wall - one.stamp;
}

ArrivalClock ArrivalClock::read() {
  return {.present = base::Clock::now(), .wall = std::chrono::system_clock::now().time_since_epoch()};
}

}  // namespace sempervivum::vrrp
