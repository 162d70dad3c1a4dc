#include "vrrp/kernel/link_settings.hpp"

#include <variant>

namespace sempervivum::vrrp {

netlink::LinkSettings kind_settings(const VirtualLinkPlan &plan) {
  using enum netlink::Ipv4Setting;
  netlink::LinkSettings settings;
  settings.ipv4 = {{tag, own_link_tag}};
  if (!std::holds_alternative<netlink::Macvlan>(plan.kind)) return settings;
  settings.addresses = netlink::AddressGeneration::none;
  // An IPv6 VMAC too would answer ARP for the host's other addresses.
  settings.ipv4.emplace_back(arp_ignore, 1);
  if (plan.family == base::Family::ipv4)
    settings.ipv4.insert(settings.ipv4.end(), {{accept_local, 1}, {rp_filter, 0}, {promote_secondaries, 1}});
  return settings;
}

std::optional<netlink::LinkSettings> inherited_settings(const VirtualLinkPlan &plan, const netlink::Link &link,
                                                        const netlink::LinkCache &link_cache) {
  const auto *base = link_cache.link(plan.base);
  if (base == nullptr) return std::nullopt;
  netlink::LinkSettings settings;
  if (const auto group = plan.group.value_or(base->group); group != link.group) settings.group = group;
  const bool is_port = link.master != link_cache.vrf_of(link);
  if (const auto vrf = link_cache.vrf_of(*base); vrf != link.master && !is_port) settings.master = vrf;
  return settings.group || settings.master ? std::optional{settings} : std::nullopt;
}

}  // namespace sempervivum::vrrp
