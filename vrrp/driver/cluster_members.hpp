/// Tells the members of an instance's cluster from the routers of another cluster that uses the same VRID. Pure.
///
/// An advert is foreign if it lists none of the instance's VIPs. Following its sender would leave the VIPs to nobody.
/// A unicast peer is never foreign, and neither is a router that has listed one of the VIPs before: the nodes of a
/// cluster that changes its VIPs are reloaded one by one. If either side has no VIPs, the clusters cannot be told
/// apart.
#pragma once

#include <cstddef>
#include <vector>

#include "base/address.hpp"
#include "vrrp/packet/advert.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

/// Returns whether an advert with these VIPs is foreign, if nothing is known of its sender.
bool is_foreign_advert(const InstancePlan &plan, const base::IpAddress &sender, const AddressList &vips);

class ClusterMembers {
 public:
  /// A further router replaces the one that was added first.
  static constexpr std::size_t max_routers = 16;

  /// Returns whether the advert is one of this cluster, and remembers its sender if it lists one of the VIPs.
  bool admit(const InstancePlan &plan, const base::IpAddress &sender, const AddressList &vips);
  void add(const base::IpAddress &router);
  /// Returns the routers that have listed one of the VIPs.
  const std::vector<base::IpAddress> &all() const { return routers_; }

 private:
  std::vector<base::IpAddress> routers_;
};

}  // namespace sempervivum::vrrp
