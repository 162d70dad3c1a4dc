#include "vrrp/kernel/link_settings.hpp"

#include <variant>

#include "netlink/sysctl.hpp"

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

LinkSysctl accept_local_sysctl(const std::string &vmac, bool is_resigning) {
  return {netlink::interface_setting(vmac, netlink::Ipv4Setting::accept_local), is_resigning ? 0 : 1};
}

std::vector<LinkSysctl> ipv4_sysctls(const VirtualLinkPlan &plan, bool is_resigning) {
  std::vector<LinkSysctl> all;
  for (const auto &[setting, value] : kind_settings(plan).ipv4) {
    if (setting == netlink::Ipv4Setting::accept_local)
      all.push_back(accept_local_sysctl(plan.name, is_resigning));
    else
      all.push_back({netlink::interface_setting(plan.name, setting), value});
  }
  return all;
}

std::vector<LinkSysctl> ipv6_sysctls(const VirtualLinkPlan &plan) {
  const auto path = [&plan](const char *name) {
    return netlink::interface_setting(base::Family::ipv6, plan.name, name);
  };
  std::vector<LinkSysctl> all{{path(ipv6_switch), plan.ipv6 ? 0 : 1, plan.ipv6}};
  if (plan.ipv6 && std::holds_alternative<netlink::Macvlan>(plan.kind)) all.push_back({path("accept_ra"), 0, false});
  return all;
}

std::vector<std::string> base_sysctls(const VirtualLinkPlan &plan) {
  using enum netlink::Ipv4Setting;
  if (!is_ipv4_vmac(plan)) return {};
  return {netlink::interface_setting(plan.base, arp_ignore), netlink::interface_setting(plan.base, arp_filter)};
}

bool is_ipv4_vmac(const VirtualLinkPlan &plan) {
  return plan.family == base::Family::ipv4 && std::holds_alternative<netlink::Macvlan>(plan.kind);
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
