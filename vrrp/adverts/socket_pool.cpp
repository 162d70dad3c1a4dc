#include "vrrp/adverts/socket_pool.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/socket_options.hpp"

namespace sempervivum::vrrp {

namespace {

/// In bytes. It holds several adverts of each of 255 instances; the kernel's default holds hardly one.
constexpr std::size_t default_receive_buffer = std::size_t{1} << 20;

/// Skips the authentication header, if there is one.
base::Vrid vrid_of(const SocketKey &key, std::span<const std::byte> message) {
  return claimed_vrid(advert_in(message, key.protocol));
}

}  // namespace

/// One socket and its endpoints.
struct Endpoint::SharedSocket {
  explicit SharedSocket(SocketKey its_key) : key{its_key} {}

  SocketKey key;
  std::optional<AdvertSocket> socket;
  /// The receive buffer size that the subscribers have requested, in bytes.
  std::size_t buffer = 0;
  /// The kernel may have dropped the multicast membership.
  bool outdated = false;
  /// The first endpoint of each VRID, indexed by VRID up to the highest in use.
  std::vector<Endpoint *> first;

  base::SystemResult<void> renew() {
    if (!outdated) return {};
    auto joined = rejoin_group(socket->fd(), socket->config());
    outdated = !joined;
    return joined;
  }
  Endpoint *at(base::Vrid vrid) const { return vrid.value() < first.size() ? first[vrid.value()] : nullptr; }
  void add(Endpoint &endpoint) {
    if (endpoint.vrid_.value() >= first.size()) first.resize(endpoint.vrid_.value() + std::size_t{1});
    auto **slot = &first[endpoint.vrid_.value()];
    while (*slot != nullptr) slot = &(*slot)->next_;
    *slot = &endpoint;
  }
  void remove(const Endpoint &endpoint) {
    auto **slot = &first[endpoint.vrid_.value()];
    while (*slot != &endpoint) slot = &(*slot)->next_;
    *slot = endpoint.next_;
  }
};

Endpoint::Endpoint(SocketPool &pool, base::Vrid vrid, Subscriber &subscriber, std::shared_ptr<SharedSocket> shared)
    : pool_{pool}, vrid_{vrid}, subscriber_{subscriber}, shared_{std::move(shared)} {
  shared_->add(*this);
}

Endpoint::~Endpoint() {
  flush();
  shared_->remove(*this);
}

const SocketKey &Endpoint::key() const { return shared_->key; }

bool Endpoint::ensure_membership() { return shared_->renew().has_value(); }

const AdvertSocket &Endpoint::socket() const { return *shared_->socket; }

void Endpoint::send(std::span<const std::byte> message, const Arrival &way, AhAuth *seal, Outbox::Rank rank) {
  pool_.outbox_.add(*shared_->socket, message, way, seal, subscriber_, rank);
}

void Endpoint::flush() { pool_.outbox_.flush(); }

void Endpoint::forget() { pool_.outbox_.forget(subscriber_); }

void Endpoint::forget_copies() { pool_.outbox_.forget_copies(subscriber_); }

void Endpoint::grow_receive_buffer(std::size_t bytes) {
  if (bytes != 0) base::set_receive_buffer(shared_->socket->fd(), shared_->buffer += bytes);
}

void Endpoint::receive_backlog(base::Instant now) { shared_->socket->receive_backlog(now); }

base::SystemResult<std::unique_ptr<Endpoint>> SocketPool::join(const SocketKey &key, base::Vrid vrid,
                                                               Endpoint::Subscriber &subscriber) {
  return socket_for(key).transform(
      [&](auto shared) { return std::unique_ptr<Endpoint>{new Endpoint{*this, vrid, subscriber, std::move(shared)}}; });
}

base::SystemResult<std::shared_ptr<Endpoint::SharedSocket>> SocketPool::socket_for(const SocketKey &key) {
  auto &known = sockets_[key];
  if (auto shared = known.lock()) {
    if (auto renewed = shared->renew(); !renewed) return std::unexpected(std::move(renewed.error()));
    return shared;
  }
  if (const auto at = refused_.find(key); at != refused_.end()) return std::unexpected(at->second);
  const AdvertSocket::Config config{
      .family = key.family, .link = key.link, .group = key.group, .protocol = key.protocol};
  auto shared = std::make_shared<SharedSocket>(key);
  auto opened = AdvertSocket::open(io_, config, [this, &shared = *shared](auto message, const Arrival &arrival) {
    dispatch(shared, message, arrival);
  });
  if (!opened) return std::unexpected(refused_[key] = std::move(opened.error()));
  shared->socket.emplace(std::move(*opened));
  base::set_receive_buffer(shared->socket->fd(), default_receive_buffer);
  known = shared;
  return shared;
}

void SocketPool::renew(base::InterfaceIndex link, base::Family family) {
  for (const auto &[key, weak] : sockets_)
    if (const auto shared = weak.lock(); shared && key.link == link && key.family == family) shared->outdated = true;
}

// A receiver may open or close sockets, so the list is copied first.
void SocketPool::receive_backlog(base::Instant now) {
  if (std::exchange(backlog_read_, now) == now) return;
  std::vector<std::shared_ptr<SharedSocket>> open;
  for (const auto &[key, weak] : sockets_)
    if (auto shared = weak.lock()) open.push_back(std::move(shared));
  for (const auto &shared : open) shared->socket->receive_backlog(now);
}

void SocketPool::dispatch_owner_advert(base::InterfaceIndex link, std::span<const std::byte> message,
                                       const Arrival &arrival) {
  std::vector<std::shared_ptr<SharedSocket>> concerned;
  for (const auto &[key, weak] : sockets_) {
    const bool may_come = key.family == base::Family::ipv4 && key.protocol == ip_protocol &&
                          (key.link == link || key.link == base::InterfaceIndex{}) &&
                          (arrival.destination.is_multicast() ? key.group == arrival.destination : !key.group);
    const auto shared = may_come ? weak.lock() : nullptr;
    if (shared && shared->at(vrid_of(key, message)) != nullptr) concerned.push_back(shared);
  }
  for (const auto &shared : concerned) dispatch(*shared, message, arrival);
}

void SocketPool::dispatch(SharedSocket &shared, std::span<const std::byte> message, const Arrival &arrival) {
  const auto vrid = vrid_of(shared.key, message);
  auto *endpoint = shared.at(vrid);
  if (endpoint == nullptr) return on_unknown_vrid(shared.key, vrid, arrival);
  if (endpoint->next_ == nullptr) return endpoint->subscriber_.receive(message, arrival);
  Endpoint::Subscriber *chosen = nullptr;
  for (; endpoint != nullptr; endpoint = endpoint->next_) {
    auto &subscriber = endpoint->subscriber_;
    if (subscriber.has_peer(arrival.source) && (chosen == nullptr || subscriber.sends_from(arrival.destination)))
      chosen = &subscriber;
  }
  if (chosen != nullptr) chosen->receive(message, arrival);
}

void SocketPool::on_unknown_vrid(const SocketKey &key, base::Vrid vrid, const Arrival &arrival) {
  if (unknown_ && unknown_vrids_.insert({key, vrid}).second) unknown_(vrid, arrival);
}

}  // namespace sempervivum::vrrp
