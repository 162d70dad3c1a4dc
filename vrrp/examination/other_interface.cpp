#include "vrrp/examination/other_interface.hpp"

#include "vrrp/examination/host_facts.hpp"
#include "vrrp/examination/observation.hpp"

namespace sempervivum::vrrp {

OtherInterfaces::OtherInterfaces(const netlink::LinkCache &link_cache) : link_cache_{link_cache} {
  link_cache.for_each_link([this](const netlink::Link &link) {
    link_cache_.for_each_address(link.index, [&](const netlink::Address &one) {
      if (one.address.family() == base::Family::ipv4) links_.emplace(one.address, &link);
    });
  });
}

std::optional<std::pair<base::IpAddress, std::string>> OtherInterfaces::answered_vip(const InstancePlan &plan) const {
  if (plan.router.priority == base::owner_priority) return std::nullopt;
  for (const auto *list : {&plan.addresses, &plan.excluded})
    for (const auto &vip : *list) {
      const auto found = links_.find(vip.address.address);
      if (found == links_.end() || plan.source == found->first) continue;
      const auto *link = link_cache_.link(vip.interface);
      const auto &other = *found->second;
      if (link != nullptr && link != &other && uses_arp(*link) &&
          link_cache_.vrf_of(*link) == link_cache_.vrf_of(other) && answers_all_arp(link->name))
        return std::pair{found->first, other.name};
    }
  return std::nullopt;
}

}  // namespace sempervivum::vrrp
