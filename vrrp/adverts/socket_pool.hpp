/// Owns the advert sockets of the process, and dispatches packets to instances.
///
/// Instances with the same interface and family share one socket, which closes with the last of them. A packet goes to
/// the instance that has registered its VRID on that socket. Unicast instances may share a VRID; then the instance
/// whose peer sent the packet gets it. Unknown VRIDs are ignored, but can be logged (log_unknown_vrids).
///
/// Thread: the protocol thread only.
#pragma once

#include <boost/asio/io_context.hpp>
#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "base/system_error.hpp"
#include "vrrp/adverts/advert_socket.hpp"
#include "vrrp/adverts/outbox.hpp"
#include "vrrp/packet/advert.hpp"

namespace sempervivum::vrrp {

struct SocketKey {
  base::Family family = base::Family::ipv4;
  base::InterfaceIndex link;
  std::optional<base::IpAddress> group;
  /// ip_protocol, or ah_protocol.
  std::uint8_t protocol = ip_protocol;

  auto operator<=>(const SocketKey &) const = default;
};

class SocketPool;

/// An instance's registration on a shared socket. It sends adverts, and receives them until it is destroyed.
class Endpoint {
 public:
  /// The user of an endpoint, which must outlive it.
  class Subscriber : public Outbox::Sender {
   public:
    virtual void receive(std::span<const std::byte> message, const Arrival &arrival) = 0;
    /// Returns whether `sender` is one of its peers. Used when unicast instances share a VRID and a socket.
    virtual bool has_peer(const base::IpAddress &sender) const = 0;
    /// Returns whether `address` is its source address. Used when several such instances have the sender as a peer.
    virtual bool sends_from(const base::IpAddress &address) const = 0;
  };

  Endpoint(const Endpoint &) = delete;
  Endpoint &operator=(const Endpoint &) = delete;
  ~Endpoint();

  /// Queues the advert until the end of the event loop's turn or until flush(), whichever comes first.
  void send(std::span<const std::byte> message, const Arrival &way, AhAuth *seal, Outbox::Rank rank);
  void flush();
  /// Discards the queued adverts of this endpoint.
  void forget();
  /// Discards only those that are copies.
  void forget_copies();
  /// Adds `bytes` to the receive buffer size requested for the socket. The size is never reduced again.
  void grow_receive_buffer(std::size_t bytes);
  /// See AdvertSocket::receive_backlog.
  void receive_backlog(base::Instant now);
  const SocketKey &key() const;
  /// Rejoins the multicast group if the kernel may have dropped it. Returns false if that fails.
  [[nodiscard]] bool ensure_membership();
  base::Vrid vrid() const { return vrid_; }
  const AdvertSocket &socket() const;

 private:
  friend class SocketPool;
  struct SharedSocket;
  Endpoint(SocketPool &pool, base::Vrid vrid, Subscriber &subscriber, std::shared_ptr<SharedSocket> shared);

  SocketPool &pool_;
  base::Vrid vrid_;
  Subscriber &subscriber_;
  std::shared_ptr<SharedSocket> shared_;
  /// The next endpoint with the same VRID.
  Endpoint *next_ = nullptr;
};

class SocketPool {
 public:
  /// Called once for each socket and VRID that has adverts but no instance.
  using Unknown = std::function<void(base::Vrid vrid, const Arrival &arrival)>;

  SocketPool(boost::asio::io_context &io, Unknown unknown) : io_{io}, unknown_{std::move(unknown)}, outbox_{io} {}
  SocketPool(const SocketPool &) = delete;
  SocketPool &operator=(const SocketPool &) = delete;

  /// Sends all queued adverts now.
  void flush() { outbox_.flush(); }
  /// Calls AdvertSocket::receive_backlog for every socket, once for each `now`.
  void receive_backlog(base::Instant now);
  base::SystemResult<std::unique_ptr<Endpoint>> join(const SocketKey &key, base::Vrid vrid,
                                                     Endpoint::Subscriber &subscriber);
  /// Dispatches an IPv4 advert that the kernel dropped before it reached the sockets on this link (owner_watch.hpp).
  void dispatch_owner_advert(base::InterfaceIndex link, std::span<const std::byte> message, const Arrival &arrival);
  /// Records that the kernel has dropped the multicast memberships of the sockets on this link.
  void renew(base::InterfaceIndex link, base::Family family);
  /// Clears the cached errors. Until then, join() does not retry a socket that could not be opened.
  void clear_open_errors() { refused_.clear(); }

 private:
  friend class Endpoint;
  using SharedSocket = Endpoint::SharedSocket;

  base::SystemResult<std::shared_ptr<SharedSocket>> socket_for(const SocketKey &key);
  void on_unknown_vrid(const SocketKey &key, base::Vrid vrid, const Arrival &arrival);
  void dispatch(SharedSocket &shared, std::span<const std::byte> message, const Arrival &arrival);

  boost::asio::io_context &io_;
  Unknown unknown_;
  std::set<std::pair<SocketKey, base::Vrid>> unknown_vrids_;
  Outbox outbox_;
  std::map<SocketKey, std::weak_ptr<SharedSocket>> sockets_;
  std::map<SocketKey, base::SystemError> refused_;
  base::Instant backlog_read_{};
};

}  // namespace sempervivum::vrrp
