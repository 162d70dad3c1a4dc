/// Packets as recvmmsg(2) hands them over, what of them is the advert, and when it came.
#pragma once

#include <netinet/in.h>
#include <sys/socket.h>

#include <array>
#include <chrono>
#include <cstddef>
#include <optional>
#include <span>

#include "base/clock.hpp"
#include "base/fd.hpp"
#include "vrrp/adverts/raw_socket.hpp"
#include "vrrp/protocol/advert.hpp"

namespace sempervivum::vrrp {

/// The IP payload, an authentication header included, as a view; and how it came.
struct Delivery {
  std::span<const std::byte> message;
  Arrival arrival;
};

/// An IPv6 socket that is bound to no address hears every group that anybody on the host
/// has joined, IPV6_MULTICAST_ALL or not.
inline bool is_for(const RawSocketPlan &plan, const base::IpAddress &destination) {
  return !destination.is_multicast() || destination == plan.group;
}

/// One packet and what stands beside it; its arrival's time is not set.
struct Incoming {
  alignas(cmsghdr) std::array<std::byte, 128> control;
  sockaddr_in6 sender;
  iovec room;

  /// The kernel replaces the lengths by what it used.
  void make_ready(msghdr &header) {
    header = {};
    header.msg_name = &sender;
    header.msg_namelen = sizeof sender;
    header.msg_iov = &room;
    header.msg_iovlen = 1;
    header.msg_control = control.data();
    header.msg_controllen = control.size();
  }
  /// Nothing where there is no readable IP header, or the packet was too long for its room.
  std::optional<Delivery> read(mmsghdr &header, const RawSocketPlan &plan) const;
};

/// As many as have come, up to the number of `headers`; none if that fails. Does not wait.
std::size_t receive(base::Fd fd, std::span<mmsghdr> headers);

/// Room for several, on the stack of the one who receives. What is written each time
/// is close together, the long room for the packets apart; what is not made ready is
/// not touched.
template <std::size_t Count, std::size_t Size>
class IncomingBatch {
 public:
  static constexpr std::size_t size = Count;

  IncomingBatch() {}  // NOLINT: nothing is to be set
  IncomingBatch(const IncomingBatch &) = delete;
  IncomingBatch &operator=(const IncomingBatch &) = delete;

  std::size_t take(base::Fd fd, std::size_t most = Count) {
    for (std::size_t i = 0; i < most; ++i) {
      packets_[i].room = {rooms_[i].data(), rooms_[i].size()};
      packets_[i].make_ready(headers_[i].msg_hdr);
    }
    return receive(fd, std::span{headers_}.first(most));
  }
  std::optional<Delivery> read(std::size_t index, const RawSocketPlan &plan) {
    return packets_[index].read(headers_[index], plan);
  }
  /// With what the kernel put beside the packet.
  msghdr &header(std::size_t index) { return headers_[index].msg_hdr; }

 private:
  std::array<mmsghdr, Count> headers_;
  std::array<Incoming, Count> packets_;
  std::array<std::array<std::byte, Size>, Count> rooms_;
};

/// When a packet reached the host, from the kernel's time stamp beside it: both clocks at one
/// moment, and what they make of a stamp. Pure.
///
/// The stamp (SO_TIMESTAMPNS, see socket(7)) counts from 1970 and stands in a clock
/// that people set; the protocol counts on the monotonic one. What is taken from the
/// stamp is therefore the packet's age only, and an age that cannot be right means
/// that the packet has just come: nobody takes over too early because of it.
struct ArrivalClock {
  base::Instant present{};
  std::chrono::nanoseconds wall{};
  /// An age below nothing or beyond this is the wall clock's doing. Who reads as soon as there
  /// is something finds nothing older than 10 ms.
  static constexpr base::Duration oldest = std::chrono::milliseconds{10};

  base::Instant arrival(std::chrono::nanoseconds stamp) const;
  /// Dates an arrival by what the kernel put beside the packet.
  void date(Arrival &arrival, msghdr &header) const;

  static ArrivalClock read();
};

}  // namespace sempervivum::vrrp
