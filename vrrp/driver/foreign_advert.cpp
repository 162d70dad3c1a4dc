#include "vrrp/driver/foreign_advert.hpp"

#include <algorithm>

namespace sempervivum::vrrp {
namespace {

bool lists_own_vip(const InstancePlan &plan, const AddressList &vips) {
  const auto is_listed = [&](const PlannedAddress &vip) { return vips.contains(vip.address.address); };
  return std::ranges::any_of(plan.addresses, is_listed) || std::ranges::any_of(plan.excluded, is_listed);
}

}  // namespace

bool is_foreign_advert(const InstancePlan &plan, const base::IpAddress &sender, const AddressList &vips) {
  if (plan.addresses.empty()) return false;
  return !std::ranges::contains(plan.peers, sender, &Peer::address) && !lists_own_vip(plan, vips);
}

}  // namespace sempervivum::vrrp
