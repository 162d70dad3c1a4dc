/// Determines, with the daemon's own codec, whether one instance accepts the adverts of another. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <span>

#include "base/address.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

struct AdvertEndpoint {
  const InstancePlan &plan;
  /// The source address of its adverts.
  const base::IpAddress &source;
};

/// Writes an advert of this priority, and returns its size.
std::size_t write_advert(const AdvertEndpoint &speaker, base::Priority priority, const base::IpAddress &destination,
                         std::span<std::byte> packet);
/// Decodes a packet for an instance; returns nothing if the instance rejects it.
std::optional<HeardAdvert> read_advert(const AdvertEndpoint &listener, std::span<const std::byte> packet,
                                       const Arrival &arrival);

/// Returns whether an instance accepts the adverts of an instance on another node.
bool accepts_adverts_of(const AdvertEndpoint &listener, const AdvertEndpoint &speaker);
/// Returns whether an instance accepts the auth_hmac trailers of an instance on another node, or their absence. Both
/// plans need their real keys, so accepts_adverts_of() leaves the trailers out.
bool accepts_trailers_of(const InstancePlan &listener, const InstancePlan &speaker);
/// Returns whether an instance that has not heard the speaker before takes it for another cluster
/// (foreign_advert.hpp).
bool is_foreign_to(const AdvertEndpoint &listener, const AdvertEndpoint &speaker);

}  // namespace sempervivum::vrrp
