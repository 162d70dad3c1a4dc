#include "vrrp/driver/advert_acceptance.hpp"

#include <algorithm>
#include <array>

#include "vrrp/driver/foreign_advert.hpp"
#include "vrrp/driver/plan_advert.hpp"
#include "vrrp/packet/advert.hpp"

namespace sempervivum::vrrp {
namespace {

/// Returns whether the sender's packets reach the listener's socket.
bool reaches(const AdvertEndpoint &speaker, const AdvertEndpoint &listener) {
  const auto &from = speaker.plan;
  const auto &to = listener.plan;
  if (from.router.vrid != to.router.vrid || from.family != to.family || from.unicast() != to.unicast()) return false;
  if (!from.unicast()) return from.multicast_group == to.multicast_group;
  return std::ranges::contains(from.peers, listener.source, &Peer::address);
}

}  // namespace

std::size_t write_advert(const AdvertEndpoint &speaker, base::Priority priority, const base::IpAddress &destination,
                         std::span<std::byte> packet) {
  const auto &plan = speaker.plan;
  const auto addresses = packed_addresses(plan);
  const auto advert = advert_of(plan, addresses, priority);
  return encode(advert, speaker.source, destination, packet, plan.checksum);
}

std::optional<HeardAdvert> read_advert(const AdvertEndpoint &listener, std::span<const std::byte> packet,
                                       const Arrival &arrival) {
  const auto &plan = listener.plan;
  const auto addresses = packed_addresses(plan);
  const auto expected = expectation_of(plan, addresses, listener.source);
  const auto advert = decode(packet, arrival);
  if (!advert || mismatch(*advert, arrival, expected).reject) return std::nullopt;
  return HeardAdvert{.sender = arrival.source, .priority = advert->priority, .interval = advert->interval};
}

bool accepts_adverts_of(const AdvertEndpoint &listener, const AdvertEndpoint &speaker) {
  if (!reaches(speaker, listener)) return false;
  const auto &from = speaker.plan;
  const auto &to = listener.plan;
  if (from.auth == AuthType::ah && to.auth == AuthType::ah && from.auth_data != to.auth_data) return false;
  const Arrival arrival{.source = speaker.source,
                        .destination = from.unicast() ? listener.source : from.multicast_group,
                        .ttl = from.ttl,
                        .authenticated = from.auth == AuthType::ah};
  std::array<std::byte, max_advert_size> packet;
  const auto size = write_advert(speaker, from.router.priority, arrival.destination, packet);
  return read_advert(listener, std::span{packet}.first(size), arrival).has_value();
}

bool accepts_trailers_of(const InstancePlan &listener, const InstancePlan &speaker) {
  if (!speaker.hmac || speaker.hmac->mode == HmacMode::receive_only)
    return !listener.hmac || listener.hmac->mode != HmacMode::enforce;
  const auto &keys = speaker.hmac->keys;
  const auto active = std::ranges::find(keys, speaker.hmac->active_key, &HmacKey::id);
  return listener.hmac && active != keys.end() && std::ranges::contains(listener.hmac->keys, *active);
}

bool is_foreign_to(const AdvertEndpoint &listener, const AdvertEndpoint &speaker) {
  const auto vips = packed_addresses(speaker.plan);
  return is_foreign_advert(listener.plan, speaker.source, {speaker.plan.family, vips});
}

}  // namespace sempervivum::vrrp
