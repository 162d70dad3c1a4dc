/// Finds the VIPs that are the host's only address on the interface of an instance. Removing such an address would cut
/// the host off, and would leave the instance without a source for its adverts. Pure.
///
/// Only an address without keepalived's protocol counts. On an interface that no instance sends from, such an address
/// may as well be a VIP that a killed keepalived has left, so it does not count either.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "netlink/link_cache.hpp"
#include "vrrp/driver/fault.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

/// Returns such VIPs with their link indexes. The VIPs of an address owner (priority 255) are not among them.
std::vector<PlannedAddress> only_addresses(std::span<const InstancePlan *const> instances,
                                           const netlink::LinkCache &link_cache);
std::vector<PlannedAddress> only_addresses(std::span<const InstancePlan> instances,
                                           const netlink::LinkCache &link_cache);

/// Returns the fault of an instance that has one of the `only` addresses as its VIP.
std::optional<Fault> only_address_fault(const InstancePlan &instance, std::span<const PlannedAddress> only);

}  // namespace sempervivum::vrrp
