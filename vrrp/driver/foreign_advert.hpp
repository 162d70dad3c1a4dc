/// Tells the members of an instance's cluster from the routers of another cluster that uses the same VRID. Pure.
///
/// An advert is foreign if it lists none of the instance's VIPs. Following its sender would leave the VIPs to nobody.
/// A unicast peer is never foreign. Neither is any router for an instance without VIPs, which has nothing to lose.
#pragma once

#include "base/address.hpp"
#include "vrrp/packet/advert.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

/// Returns whether an advert with these VIPs is foreign.
bool is_foreign_advert(const InstancePlan &plan, const base::IpAddress &sender, const AddressList &vips);

}  // namespace sempervivum::vrrp
