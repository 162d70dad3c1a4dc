/// Receives packets with recvmmsg(2), and extracts the advert and its arrival time.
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
#include "vrrp/packet/advert.hpp"

namespace sempervivum::vrrp {

/// A view of the IP payload, including any authentication header, and the packet's metadata.
struct Delivery {
  std::span<const std::byte> message;
  Arrival arrival;
};

/// Returns whether the socket should accept this destination. An unbound IPv6 socket receives every group that any
/// socket on the host has joined, regardless of IPV6_MULTICAST_ALL.
inline bool is_for(const RawSocketPlan &plan, const base::IpAddress &destination) {
  return !destination.is_multicast() || destination == plan.group;
}

/// One received packet with its ancillary data. read() does not set the arrival time.
struct Incoming {
  alignas(cmsghdr) std::array<std::byte, 128> control;
  sockaddr_in6 sender;
  iovec buffer;

  /// Must be called before each read, because the kernel overwrites the lengths.
  void make_ready(msghdr &header) {
    header = {};
    header.msg_name = &sender;
    header.msg_namelen = sizeof sender;
    header.msg_iov = &buffer;
    header.msg_iovlen = 1;
    header.msg_control = control.data();
    header.msg_controllen = control.size();
  }
  /// Returns nothing if the IP header is malformed or the packet was truncated.
  std::optional<Delivery> read(mmsghdr &header, const RawSocketPlan &plan) const;
};

/// Reads at most one packet for each of `headers`, without blocking. Returns their number, or 0 on an error.
std::size_t receive(base::Fd fd, std::span<mmsghdr> headers);

/// Buffers for several packets, on the receiver's stack. The headers, which every read writes, are adjacent in memory
/// and separate from the large packet buffers. Unused entries are not touched.
template <std::size_t Count, std::size_t Size>
class IncomingBatch {
 public:
  static constexpr std::size_t size = Count;

  IncomingBatch() {}  // NOLINT: the members stay uninitialised
  IncomingBatch(const IncomingBatch &) = delete;
  IncomingBatch &operator=(const IncomingBatch &) = delete;

  std::size_t take(base::Fd fd, std::size_t max_count = Count) {
    for (std::size_t i = 0; i < max_count; ++i) {
      packets_[i].buffer = {buffers_[i].data(), buffers_[i].size()};
      packets_[i].make_ready(headers_[i].msg_hdr);
    }
    return receive(fd, std::span{headers_}.first(max_count));
  }
  std::optional<Delivery> read(std::size_t index, const RawSocketPlan &plan) {
    return packets_[index].read(headers_[index], plan);
  }
  /// Returns the packet's header, which has its ancillary data.
  msghdr &header(std::size_t index) { return headers_[index].msg_hdr; }

 private:
  std::array<mmsghdr, Count> headers_;
  std::array<Incoming, Count> packets_;
  std::array<std::array<std::byte, Size>, Count> buffers_;
};

/// Converts the kernel's time stamp of a packet to the monotonic clock, from one reading of both clocks. Pure.
///
/// The stamp (SO_TIMESTAMPNS, see socket(7)) is wall-clock time, which can be stepped. Therefore only the packet's age
/// is taken from it, and a packet with an implausible age counts as just arrived. A clock step thus never causes an
/// early takeover.
struct ArrivalClock {
  base::Instant present{};
  std::chrono::nanoseconds wall{};
  /// A negative age, or one above this limit, is attributed to a clock step. A reader that keeps up with its socket
  /// finds no packet older than 10 ms.
  static constexpr base::Duration oldest = std::chrono::milliseconds{10};

  base::Instant arrival(std::chrono::nanoseconds stamp) const;
  /// Sets the times of `arrival` from the stamp in the ancillary data.
  void date(Arrival &arrival, msghdr &header) const;

  static ArrivalClock read();
};

}  // namespace sempervivum::vrrp
