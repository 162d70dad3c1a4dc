/// Decides whether the configured source address of an instance counts as present. Pure.
///
/// The address is present while it is on an interface or local by a route. Without track_src_ip, one that has been
/// present counts as present from then on, as in keepalived: if all nodes lose their addresses, as when DHCP leases run
/// out, a fault would leave no master.
#pragma once

#include <cstdint>
#include <optional>

#include "base/address.hpp"
#include "base/clock.hpp"
#include "vrrp/plan/plan.hpp"
#include "vrrp/router/router.hpp"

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
  /// Returns when observe() must be called again, because local routes change without a notification.
  /// It is empty while the address counts as missing, since the engine polls that fault.
  std::optional<base::Instant> next_check() const { return next_check_; }
  bool has_been_present() const { return has_been_present_; }

 private:
  std::optional<base::IpAddress> source_;
  SourceLocation location_ = SourceLocation::nowhere;
  bool has_been_present_ = false;
  std::optional<base::Instant> next_check_;
};

}  // namespace sempervivum::vrrp
