/// Adverts on the wire: one raw socket of IP protocol 112, or of 51 (AH), per
/// interface and family, which sends and receives.
///
/// IPv4 goes with a header of our own making, whose identification counts adverts;
/// IPv6 with source and hop limit beside the packet; for the rest see raw_socket.hpp.
/// The VRRP checksum is the codec's, not the kernel's.
/// A packet counts as arrived when the kernel took it in, not when we woke up for it.
/// The socket survives its interface going down and up; when the interface is
/// gone, sending fails (ENODEV, ENXIO) and a new socket has to be opened.
///
/// Runs on the thread of its io_context; nothing is allocated per packet.
#pragma once

#include <boost/asio/io_context.hpp>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>

#include "base/address.hpp"
#include "base/clock.hpp"
#include "base/expected.hpp"
#include "base/fd.hpp"
#include "vrrp/adverts/raw_socket.hpp"
#include "vrrp/protocol/advert.hpp"

namespace sempervivum::vrrp {

class AhAuth;
class OutgoingPacket;

class AdvertSocket {
 public:
  using Config = RawSocketPlan;
  /// `message` is the IP payload, an authentication header included, a view that is
  /// valid during the call.
  using Receiver = std::function<void(std::span<const std::byte> message, const Arrival &arrival)>;

  static base::SystemResult<AdvertSocket> open(boost::asio::io_context &loop, const Config &config, Receiver receiver);
  AdvertSocket(AdvertSocket &&) noexcept;
  AdvertSocket &operator=(AdvertSocket &&) noexcept;
  AdvertSocket(const AdvertSocket &) = delete;
  AdvertSocket &operator=(const AdvertSocket &) = delete;
  ~AdvertSocket();

  /// Makes the packet of one message, to be sent with others (outbox.hpp).
  /// Both addresses are of the socket's family; the source need not be
  /// configured on the host. `seal`: AH, or null.
  base::SystemResult<void> make(OutgoingPacket &packet, std::span<const std::byte> message, const Arrival &way,
                                AhAuth *seal);
  base::Fd fd() const;
  /// Delivers the packets that were queued at `now`. The loop reads only a few in each turn, so after
  /// a stall a master down timer can expire while the master's advert is still in the queue.
  /// The receiver must not call this.
  void receive_backlog(base::Instant now);

  const Config &config() const;

 private:
  class Impl;
  explicit AdvertSocket(std::shared_ptr<Impl> impl);

  std::shared_ptr<Impl> impl_;
};

}  // namespace sempervivum::vrrp
