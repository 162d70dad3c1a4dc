/// Decides whether the configured source address of an instance counts as present. Pure.
///
/// The address is present while it is on an interface or local by a route. Without it a unicast instance receives no
/// adverts. A short loss does no harm, so without track_src_ip a master or backup gets a grace period. That period ends
/// before a master down timer can expire because of the loss, on this node or on a peer.
#pragma once

#include <cstdint>
#include <optional>

#include "base/address.hpp"
#include "base/clock.hpp"
#include "vrrp/plan/plan.hpp"
#include "vrrp/protocol/router.hpp"

namespace sempervivum::vrrp {

enum class SourceLocation : std::uint8_t {
  interface,
  local_route,
  nowhere,
  /// The address is on no interface, and the routes could not be read.
  unknown,
};

class SourcePresence {
 public:
  /// Takes the current place of `plan.source`, and returns whether the address counts as present.
  bool observe(SourceLocation location, const InstancePlan &plan, const RouterState &router, base::Instant now);
  /// Returns when observe() must be called again, because local routes change without a notification and a grace period
  /// ends. It is empty while the address counts as missing, since the engine polls that fault.
  std::optional<base::Instant> next_check() const { return next_check_; }

 private:
  std::optional<base::IpAddress> source_;
  SourceLocation location_ = SourceLocation::nowhere;
  /// When the address was last found to be local by a route.
  base::Instant routed_at_{};
  base::Instant grace_ends_{};
  std::optional<base::Instant> next_check_;
};

}  // namespace sempervivum::vrrp
