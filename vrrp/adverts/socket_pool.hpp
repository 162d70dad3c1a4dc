/// The advert sockets of the process, and which instance a packet is for.
///
/// Instances on the same interface and family share one socket; it closes with
/// the last of them. A packet goes to the instances that registered its VRID on
/// the socket it came by (unicast ones may share a VRID; the one
/// whose peer sent it gets it). Unknown VRIDs are none of our
/// business, but may be told (log_unknown_vrids).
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

#include "base/expected.hpp"
#include "vrrp/adverts/advert_socket.hpp"
#include "vrrp/adverts/outbox.hpp"
#include "vrrp/protocol/advert.hpp"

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

/// A place on a socket: sends, and receives until it is destroyed.
class Endpoint {
 public:
  /// Whose it is; outlives the endpoint.
  class Subscriber : public Outbox::Sender {
   public:
    virtual void receive(std::span<const std::byte> message, const Arrival &arrival) = 0;
    /// Where several have the same VRID on one socket (unicast only): whether the sender is its.
    virtual bool knows(const base::IpAddress &sender) const = 0;
    /// Where several of those know the sender: whether the advert is addressed to its source address.
    virtual bool sends_from(const base::IpAddress &address) const = 0;
  };

  Endpoint(const Endpoint &) = delete;
  Endpoint &operator=(const Endpoint &) = delete;
  ~Endpoint();

  /// At the end of the loop's turn or when flush() says so, whichever is first.
  void send(std::span<const std::byte> message, const Arrival &way, AhAuth *seal);
  void flush();
  /// Nothing that is not yet sent is sent any more.
  void forget();
  /// Makes room for as many more bytes that have arrived and are not yet read; for
  /// as long as the socket lives.
  void widen(std::size_t bytes);
  /// See AdvertSocket::receive_backlog.
  void receive_backlog(base::Instant now);
  const SocketKey &key() const;
  /// Whether its socket hears its group: joined again where the kernel has forgotten it.
  bool hears_group();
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
  /// Of the same VRID.
  Endpoint *next_ = nullptr;
};

class SocketPool {
 public:
  /// Told once of each VRID heard on a socket where nobody has it.
  using Unknown = std::function<void(base::Vrid vrid, const Arrival &arrival)>;

  SocketPool(boost::asio::io_context &io, Unknown unknown) : io_{io}, unknown_{std::move(unknown)}, outbox_{io} {}
  SocketPool(const SocketPool &) = delete;
  SocketPool &operator=(const SocketPool &) = delete;

  /// What waits to be sent leaves now.
  void flush() { outbox_.flush(); }
  base::SystemResult<std::unique_ptr<Endpoint>> join(const SocketKey &key, base::Vrid vrid,
                                                     Endpoint::Subscriber &subscriber);
  /// An advert over IPv4 that the kernel kept from the sockets on this link.
  void hear_owner(base::InterfaceIndex link, std::span<const std::byte> message, const Arrival &arrival);
  /// The kernel has forgotten which groups the sockets on this link have joined.
  void renew(base::InterfaceIndex link, base::Family family);
  /// What was refused once is refused to all who ask for the same, until this is called.
  void try_again() { refused_.clear(); }

 private:
  friend class Endpoint;
  using SharedSocket = Endpoint::SharedSocket;

  base::SystemResult<std::shared_ptr<SharedSocket>> socket_for(const SocketKey &key);
  void note_unknown(const SocketKey &key, base::Vrid vrid, const Arrival &arrival);
  void dispatch(SharedSocket &shared, std::span<const std::byte> message, const Arrival &arrival);

  boost::asio::io_context &io_;
  Unknown unknown_;
  std::set<std::pair<SocketKey, base::Vrid>> unknown_vrids_;
  Outbox outbox_;
  std::map<SocketKey, std::weak_ptr<SharedSocket>> sockets_;
  std::map<SocketKey, base::SystemError> refused_;
};

}  // namespace sempervivum::vrrp
