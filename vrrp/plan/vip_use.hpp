/// What the configuration says about the purpose of an instance's VIPs. `health` and `doctor` use it to tell an
/// intention from a mistake. Pure.
#pragma once

#include <cstdint>
#include <optional>

#include "parser/model/model.hpp"

namespace sempervivum::vrrp {

/// Whether the master accepts packets that are addressed to its VIPs.
enum class VipTraffic : std::uint8_t {
  accepted,
  /// The instance has no_accept.
  refused,
  /// Strict mode drops them. That suits a router, whose VIP is only a next hop.
  dropped,
  /// Strict mode drops them, although the instance tracks a script or a process, or a virtual server uses a VIP.
  service_blocked,
};

/// Why an instance has no VIP.
enum class WithoutVip : std::uint8_t {
  /// It has no_virtual_ipaddress.
  declared,
  /// It has another effect: routes, rules, notify scripts, a notify FIFO or a sync group.
  implied,
  unexplained,
};

struct VipUse {
  VipTraffic traffic = VipTraffic::accepted;
  /// Empty if the instance has a VIP.
  std::optional<WithoutVip> without_vip{};

  bool operator==(const VipUse &) const = default;
};

struct Plan;

/// Sets the member `vip_use` of each instance of a plan that is complete except for its packet filter.
void plan_vip_use(const parser::Config &config, Plan &plan);

}  // namespace sempervivum::vrrp
