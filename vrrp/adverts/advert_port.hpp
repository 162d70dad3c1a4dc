/// One instance's adverts, in and out: encoding, authentication, judging, counting.
///
/// What is heard and passes all checks goes to the owner. A rejected advert is
/// counted, and logged once a minute for each reason.
///
/// While its interface is down a port is mute. What is sent to a unicast peer then
/// waits in the kernel for an address resolution that cannot come, and leaves when
/// the link is back: adverts, even resignations, of a time long past. So nothing is
/// sent, and what was under way is taken back (the owner forgets the neighbours).
///
/// v3 unicast over IPv4 had its checksum made with the multicast group before
/// keepalived 1.3.6; such a peer is recognised and answered alike.
///
/// Thread: the protocol thread only. Allocates nothing per packet.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/log.hpp"
#include "base/rare.hpp"
#include "netlink/picture.hpp"
#include "vrrp/adverts/socket_pool.hpp"
#include "vrrp/auth/auth_ah.hpp"
#include "vrrp/auth/auth_hmac.hpp"
#include "vrrp/plan/plan.hpp"
#include "vrrp/protocol/advert.hpp"
#include "vrrp/protocol/counters.hpp"
#include "vrrp/protocol/heard_routers.hpp"
#include "vrrp/protocol/router.hpp"
#include "vrrp/track/interface_facts.hpp"

namespace sempervivum::vrrp {

class AdvertPort final : private Endpoint::Subscriber {
 public:
  class Listener {
   public:
    Listener() = default;
    Listener(const Listener &) = delete;
    Listener &operator=(const Listener &) = delete;
    virtual ~Listener() = default;

    virtual void hear(const HeardAdvert &advert, base::Instant at) = 0;
    /// Told of each advert that is not used.
    virtual void note_refused(RejectReason reason, const Arrival &arrival) = 0;
  };
  /// What it is about; all outlive it.
  struct Owner {
    const InstancePlan &plan;
    const Router &router;
    Counters &counters;
    base::Log log;
    SocketPool &sockets;
    Listener &listener;
  };

  explicit AdvertPort(const Owner &owner);
  AdvertPort(const AdvertPort &) = delete;
  AdvertPort &operator=(const AdvertPort &) = delete;

  /// The owner has another plan. Sequence numbers and replay marks stay where
  /// authentication stays.
  void adopt();
  /// Takes its place on the socket of its interface, or gives it up when that has
  /// gone. Without a source address the last one stays, to resign with. Returns whether
  /// it has just become mute.
  bool take_place(const Place &place);
  /// "eth0: join multicast group: No buffer space available": why it has no socket there;
  /// empty if it has one, or no interface.
  std::string trouble() const { return trouble_.value_or({}); }
  /// The advert leaves at the end of the loop's turn.
  void send(base::Priority priority);
  /// The last sequence number of an authentication header; 0 without them.
  std::uint32_t sequence() const { return header_ ? header_->sequence() : 0; }
  void resume(std::uint32_t sequence) {
    if (header_) header_->resume(sequence);
  }
  /// See AdvertSocket::receive_backlog.
  void receive_backlog(base::Instant now) {
    if (endpoint_) endpoint_->receive_backlog(now);
  }
  const base::IpAddress &source() const { return source_; }
  /// "send an advert: Operation not permitted": why the last one did not leave; empty if it did.
  std::string send_trouble() const { return send_trouble_.value_or({}); }
  /// Other routers with our VRID, whether what they say is used or not.
  const HeardRouters &heard() const { return heard_; }
  /// Of its socket; -1 without one.
  int descriptor() const { return endpoint_ ? endpoint_->socket().fd().number() : -1; }

 private:
  struct Opened {
    Advert advert;
    /// Without its trailer.
    std::span<const std::byte> message;
    Arrival arrival;
  };

  SocketKey key(const Place &place) const;
  void take_endpoint(const Place &place);
  std::unique_ptr<Endpoint> find_endpoint(const Place &place);
  void note_trouble(const Place &place, const std::string &why);
  std::size_t receive_buffer(const netlink::Link *link) const;
  bool knows(const base::IpAddress &sender) const override;
  bool sends_from(const base::IpAddress &address) const override { return address == source_; }
  Advert own_advert(base::Priority priority) const;
  void send_to(const base::IpAddress &destination, const Advert &advert);
  const base::IpAddress &checksum_destination(const base::IpAddress &destination) const;
  void report(const base::SystemResult<void> &sent) override;

  void receive(std::span<const std::byte> packet, const Arrival &arrival) override;
  base::Expected<Opened, RejectReason> open(std::span<const std::byte> packet, const Arrival &arrival);
  base::Expected<Advert, RejectReason> read(std::span<const std::byte> message, const Arrival &arrival);
  Expectation expectation(const Arrival &arrival) const;
  std::optional<RejectReason> judge(const Opened &opened, Mismatch &found);
  void reject(RejectReason reason, const Arrival &arrival);
  std::optional<std::uint64_t> admit(RejectReason reason, const Arrival &arrival);
  void remark(const Mismatch &found, const Opened &opened);

  Owner owner_;
  std::unique_ptr<AhAuth> header_;
  std::unique_ptr<HmacAuth> trailer_;
  AuthData password_{};
  base::IpAddress source_;
  /// A peer makes its checksums as keepalived did long ago.
  bool old_checksum_ = false;
  bool mute_ = false;
  /// The advertised addresses as they stand in a packet.
  std::vector<std::byte> packed_addresses_;
  /// Made when the first packet is rejected.
  std::unique_ptr<RejectLog> reject_log_;
  /// Said once, until one leaves again.
  base::Rare<std::string> send_trouble_;
  HeardRouters heard_;
  base::Rare<std::string> trouble_;
  /// Last, for its end sends what waits.
  std::unique_ptr<Endpoint> endpoint_;
};

}  // namespace sempervivum::vrrp
