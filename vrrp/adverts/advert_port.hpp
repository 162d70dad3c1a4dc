/// Sends and receives the adverts of one instance: encoding, authentication, validation and counters.
///
/// An advert that passes all checks goes to the listener. A rejected advert is counted, and logged once a minute for
/// each reason. So is an advert of another cluster with the same VRID (driver/foreign_advert.hpp).
///
/// The port is muted while its interface is down. The kernel would queue unicast adverts for address resolution and
/// send them when the link is back, so peers would get stale adverts and even stale resignations. The port therefore
/// sends nothing and discards its queued adverts, and the instance flushes the peers' neighbour entries.
///
/// keepalived before 1.3.6 computed the checksum of v3 unicast adverts over IPv4 with the multicast group. The port
/// detects such a peer and then uses the same checksum.
///
/// Thread: the protocol thread only. Nothing is allocated per packet.
#pragma once

#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/log.hpp"
#include "base/rare.hpp"
#include "netlink/link_cache.hpp"
#include "vrrp/adverts/counters.hpp"
#include "vrrp/adverts/heard_routers.hpp"
#include "vrrp/adverts/socket_pool.hpp"
#include "vrrp/auth/auth_ah.hpp"
#include "vrrp/auth/auth_hmac.hpp"
#include "vrrp/packet/advert.hpp"
#include "vrrp/plan/plan.hpp"
#include "vrrp/router/router.hpp"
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

    /// `missing`: a VIP that the sender lacks. It is looked for only during a switchover.
    virtual void on_advert(const HeardAdvert &advert, const Arrival &arrival,
                           const std::optional<base::IpAddress> &missing) = 0;
    /// Called for each rejected advert but our own.
    /// `is_of_master`: its sender keeps advertising one of our VIPs.
    virtual void on_rejected(const Rejection &rejection, const Arrival &arrival, bool is_of_master) = 0;
  };
  /// The parts of the instance that the port uses. All of them outlive the port.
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

  /// Applies the instance's new plan. Sequence numbers and replay state are kept if the authentication is unchanged.
  void apply_plan();
  /// Joins the socket of the interface, or leaves it if the interface is gone. If there is no source address, the port
  /// keeps the last one so that it can resign. Returns whether the port has just been muted.
  bool apply_binding(const Binding &binding);
  /// Returns why the socket could not be opened, such as "eth0: join multicast group: No buffer space available". The
  /// text is empty if the port has a socket or has no interface.
  std::string socket_error() const { return socket_error_.value_or({}); }
  /// Queues an advert, which is sent at the end of this turn of the event loop. A resignation is sent twice.
  void send(base::Priority priority);
  /// Queues an advert that lists the VIPs of the last successor, if that lacked one of ours. A master that runs
  /// keepalived 2.2 drops any other advert, and would stay master beside us.
  void send_with_successors_vips(base::Priority priority);
  /// Returns the last AH sequence number, or 0 without AH.
  std::uint32_t sequence() const { return header_ ? header_->sequence() : 0; }
  /// A master that restarts begins a new series of AH sequence numbers, unless a backup takes over and continues the
  /// old one. A router in FAULT cannot, so it accepts any number. Call this when it leaves FAULT, because it may have
  /// received nothing meanwhile.
  void resynchronise();
  /// Continues from the state of a previous process.
  void resume(std::uint32_t sequence);
  /// See AdvertSocket::receive_backlog.
  void receive_backlog(base::Instant now) {
    if (endpoint_) endpoint_->receive_backlog(now);
  }
  const base::IpAddress &source() const { return source_; }
  /// Returns why the last advert was not sent, such as "send advert: Operation not permitted"; empty if it was sent.
  std::string send_error() const { return send_error_.value_or({}); }
  /// Returns the other routers with our VRID, including those whose adverts are rejected.
  const HeardRouters &heard() const { return heard_; }
  /// Returns the socket's file descriptor, or -1 without a socket.
  int descriptor() const { return endpoint_ ? endpoint_->socket().fd().number() : -1; }

 private:
  struct Opened {
    Advert advert;
    /// The advert without its HMAC trailer.
    std::span<const std::byte> message;
    Arrival arrival;
  };

  SocketKey key(const Binding &binding) const;
  void take_endpoint(const Binding &binding);
  std::unique_ptr<Endpoint> find_endpoint(const Binding &binding);
  void record_socket_error(const Binding &binding, const std::string &why);
  std::size_t receive_buffer(const netlink::Link *link) const;
  bool has_peer(const base::IpAddress &sender) const override;
  bool sends_from(const base::IpAddress &address) const override { return address == source_; }
  Advert own_advert(base::Priority priority) const;
  void send_once(base::Priority priority, Outbox::Rank rank);
  void send_to(const base::IpAddress &destination, const Advert &advert, Outbox::Rank rank);
  base::IpAddress checksum_destination(const base::IpAddress &destination) const;
  void report(const base::SystemResult<void> &sent) override;

  void receive(std::span<const std::byte> packet, const Arrival &arrival) override;
  Rejection::Sender sender_of(const ClaimedAdvert &claimed, const base::IpAddress &source) const;
  std::expected<Opened, RejectReason> open(std::span<const std::byte> packet, const Arrival &arrival);
  std::expected<Advert, RejectReason> read(std::span<const std::byte> message, const Arrival &arrival);
  Expectation expectation(const Arrival &arrival) const;
  std::optional<RejectReason> validate(const Opened &opened, Mismatch &found);
  void reject(RejectReason reason, std::span<const std::byte> packet, const Arrival &arrival);
  void ignore_foreign(const AddressList &vips, const Arrival &arrival);
  void count_rejected(const Rejection &rejection, const Arrival &arrival);
  std::optional<std::uint64_t> admit(RejectReason reason, const Arrival &arrival);
  void log_differences(const Mismatch &found, const Opened &opened);

  Owner owner_;
  std::unique_ptr<AhAuth> header_;
  std::unique_ptr<HmacAuth> trailer_;
  AuthData password_{};
  base::IpAddress source_;
  /// The MTU of the interface, or Ethernet's without one.
  std::uint32_t mtu_ = 1500;
  /// A peer uses the checksum of keepalived before 1.3.6.
  bool old_checksum_ = false;
  bool mute_ = false;
  /// The last advert was a resignation.
  bool has_resigned_ = false;
  /// The VIPs in wire format.
  std::vector<std::byte> packed_addresses_;
  base::Rare<std::vector<std::byte>> successors_vips_;
  /// Allocated when the first packet is rejected.
  std::unique_ptr<RejectLog> reject_log_;
  /// The last send error. It is logged once, until a send succeeds again.
  base::Rare<std::string> send_error_;
  HeardRouters heard_;
  base::Rare<std::string> socket_error_;
  /// Declared last, because its destructor sends the queued adverts.
  std::unique_ptr<Endpoint> endpoint_;
};

}  // namespace sempervivum::vrrp
