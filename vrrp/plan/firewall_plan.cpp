#include "vrrp/plan/firewall_plan.hpp"

#include <algorithm>

#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {
namespace {

constexpr auto default_table = "keepalived";

/// With dont_track_primary the interface may be recreated, so it is matched by name unless nftables_ifindex is set.
void add_addresses(const InstancePlan &instance, bool prefers_index, FirewallPlan &firewall) {
  const bool by_name = !instance.track_primary && !prefers_index;
  for (const auto &planned : instance.resources().addresses) {
    const auto &address = planned.address.address;
    if (address.family() == base::Family::ipv4)
      firewall.addresses4.push_back(address);
    else if (address.is_link_local())
      (by_name ? firewall.link_local_names : firewall.link_local).emplace_back(address, planned.interface.text());
    else
      firewall.addresses6.push_back(address);
  }
}

}  // namespace

bool FirewallPlan::empty() const {
  return vmacs4.empty() && vmacs6.empty() && addresses4.empty() && addresses6.empty() && link_local.empty() &&
         link_local_names.empty();
}

bool FirewallPlan::needs_index_of(const std::string &interface) const {
  const auto is_on_it = [&](const auto &entry) { return entry.second == interface; };
  return vmacs4.contains(interface) || vmacs6.contains(interface) || std::ranges::any_of(vmacs4, is_on_it) ||
         std::ranges::any_of(vmacs6, is_on_it) || std::ranges::any_of(link_local, is_on_it);
}

std::string firewall_table(const parser::Config &config) {
  const auto table = config.global.firewall.nftables.value_or("");
  return table.empty() ? default_table : table;
}

FirewallPlan firewall_plan(const parser::Config &config, const Plan &plan) {
  const auto &given = config.global.firewall;
  FirewallPlan firewall{.table = firewall_table(config),
                        .priority = given.nftables_priority.value_or(-1),
                        .counters = given.nftables_counters};
  for (const auto &instance : plan.instances)
    if (instance.vip_use.traffic != VipTraffic::accepted) add_addresses(instance, given.nftables_ifindex, firewall);
  for (const auto &link : plan.links)
    if (std::holds_alternative<netlink::Macvlan>(link.kind))
      (link.family == base::Family::ipv4 ? firewall.vmacs4 : firewall.vmacs6)[link.name] = link.base;
  return firewall;
}

}  // namespace sempervivum::vrrp
