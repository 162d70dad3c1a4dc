#include "vrrp/driver/cluster_members.hpp"

#include <algorithm>

namespace sempervivum::vrrp {
namespace {

bool lists_own_vip(const InstancePlan &plan, const AddressList &vips) {
  const auto is_listed = [&](const PlannedAddress &vip) { return vips.contains(vip.address.address); };
  return std::ranges::any_of(plan.addresses, is_listed) || std::ranges::any_of(plan.excluded, is_listed);
}

}  // namespace

bool is_foreign_advert(const InstancePlan &plan, const base::IpAddress &sender, const AddressList &vips) {
  if (plan.addresses.empty() || vips.size() == 0) return false;
  return !std::ranges::contains(plan.peers, sender, &Peer::address) && !lists_own_vip(plan, vips);
}

bool ClusterMembers::admit(const InstancePlan &plan, const base::IpAddress &sender, const AddressList &vips) {
  if (std::ranges::contains(routers_, sender)) return true;
  if (lists_own_vip(plan, vips)) add(sender);
  return !is_foreign_advert(plan, sender, vips);
}

void ClusterMembers::add(const base::IpAddress &router) {
  if (routers_.size() == max_routers) routers_.erase(routers_.begin());
  routers_.push_back(router);
}

}  // namespace sempervivum::vrrp
