#include "vrrp/plan/firewall_plan.hpp"

#include <algorithm>
#include <ranges>

#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {
namespace {

constexpr auto default_table = "keepalived";

VipSet set_for(const base::IpAddress &address, bool by_name) {
  if (address.family() == base::Family::ipv4) return VipSet::ipv4;
  if (!address.is_link_local()) return VipSet::ipv6;
  return by_name ? VipSet::link_local_name : VipSet::link_local;
}

/// With dont_track_primary the interface may be recreated, so it is matched by name unless nftables_ifindex is set.
void add_addresses(const InstancePlan &instance, bool prefers_index, FirewallPlan &firewall) {
  const bool by_name = !instance.track_primary && !prefers_index;
  for (const auto &planned : instance.resources().addresses)
    firewall.vips.emplace(filtered_vip(planned.interface, planned.address), set_for(planned.address.address, by_name));
}

}  // namespace

FilteredVip filtered_vip(const base::InterfaceName &interface, const netlink::Address &address) {
  auto key = address.key();
  key.link = {};
  return {interface, key};
}

bool FirewallPlan::empty() const { return vmacs4.empty() && vmacs6.empty() && vips.empty(); }

bool FirewallPlan::has(VipSet set) const { return std::ranges::contains(vips | std::views::values, set); }

bool FirewallPlan::needs_index_of(const std::string &interface) const {
  const auto is_base = [&](const auto &entry) { return entry.second == interface; };
  const auto is_on_it = [&](const auto &entry) {
    return entry.second == VipSet::link_local && entry.first.first == interface;
  };
  return vmacs4.contains(interface) || vmacs6.contains(interface) || std::ranges::any_of(vmacs4, is_base) ||
         std::ranges::any_of(vmacs6, is_base) || std::ranges::any_of(vips, is_on_it);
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
  for (const auto &link : plan.links) {
    if (!std::holds_alternative<netlink::Macvlan>(link.kind)) continue;
    if (link.family == base::Family::ipv4) firewall.vmacs4[link.name] = link.base;
    if (link.ipv6) firewall.vmacs6[link.name] = link.base;
  }
  return firewall;
}

}  // namespace sempervivum::vrrp
