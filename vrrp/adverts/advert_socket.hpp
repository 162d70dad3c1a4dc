/// A raw socket of IP protocol 112, or 51 (AH), that sends and receives the adverts of one interface and family.
///
/// For IPv4 we build the IP header, whose identification field counts the adverts. For IPv6 the source and the hop
/// limit are ancillary data. raw_socket.hpp describes the socket options. The codec computes the VRRP checksum, not the
/// kernel. A packet's arrival time is the kernel's time stamp, not the time of our wake-up.
///
/// The socket survives when its interface goes down and up. Once the interface is deleted, sending fails (ENODEV,
/// ENXIO) and the caller must open a new socket.
///
/// Thread: that of its io_context. Nothing is allocated per packet.
#pragma once

#include <boost/asio/io_context.hpp>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>

#include "base/address.hpp"
#include "base/clock.hpp"
#include "base/fd.hpp"
#include "base/system_error.hpp"
#include "vrrp/adverts/raw_socket.hpp"
#include "vrrp/packet/advert.hpp"

namespace sempervivum::vrrp {

class AhAuth;
class OutgoingPacket;

class AdvertSocket {
 public:
  using Config = RawSocketPlan;
  /// `message` is the IP payload, including any authentication header. The view is valid only during the call.
  using Receiver = std::function<void(std::span<const std::byte> message, const Arrival &arrival)>;

  static base::SystemResult<AdvertSocket> open(boost::asio::io_context &loop, const Config &config, Receiver receiver);
  AdvertSocket(AdvertSocket &&) noexcept;
  AdvertSocket &operator=(AdvertSocket &&) noexcept;
  AdvertSocket(const AdvertSocket &) = delete;
  AdvertSocket &operator=(const AdvertSocket &) = delete;
  ~AdvertSocket();

  /// Builds the packet for one message, to be sent in a batch (outbox.hpp). Both addresses must be of the socket's
  /// family; the source need not be configured on the host. `seal` is null without AH.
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
