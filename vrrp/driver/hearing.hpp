/// What instances say to each other, and who hears whom, by the daemon's own codec. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <span>

#include "base/address.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

struct Speaker {
  const InstancePlan &plan;
  /// Where its adverts come from.
  const base::IpAddress &source;
};

/// Writes an advert of this priority, and returns its size.
std::size_t write_advert(const Speaker &speaker, base::Priority priority, const base::IpAddress &destination,
                         std::span<std::byte> packet);
/// What an instance hears of a packet; nothing: it has no use for it.
std::optional<HeardAdvert> read_advert(const Speaker &listener, std::span<const std::byte> packet,
                                       const Arrival &arrival);

/// Whether an instance uses the adverts of another node's.
bool hears(const Speaker &listener, const Speaker &speaker);

}  // namespace sempervivum::vrrp
