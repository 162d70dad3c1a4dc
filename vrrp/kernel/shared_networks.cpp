#include "vrrp/kernel/shared_networks.hpp"

#include <variant>
#include <vector>

#include "vrrp/kernel/primary_address.hpp"

namespace sempervivum::vrrp {
namespace {

bool can_have_secondaries(const netlink::Address &address) {
  return address.address.family() == base::Family::ipv4 &&
         address.prefix_length < base::full_prefix(base::Family::ipv4);
}

}  // namespace

void SharedNetworks::set_plan(const Plan &plan, const netlink::LinkCache &link_cache) {
  const auto before = std::exchange(networks_, {});
  std::set<base::InterfaceName> virtual_links;
  for (const auto &link : plan.links) virtual_links.insert(link.name);
  const auto add = [&](const std::vector<PlannedAddress> &addresses) {
    for (const auto &[interface, address, track] : addresses)
      if (can_have_secondaries(address) && !virtual_links.contains(interface))
        networks_[{interface, network_of(address)}].planned.insert(address.address);
  };
  for (const auto &instance : plan.instances) {
    add(instance.addresses);
    add(instance.excluded);
  }
  for (const auto &group : plan.static_resources) add(group.resources.addresses);
  for (auto &[key, network] : networks_)
    if (const auto known = before.find(key); known != before.end())
      network.has_host_address = known->second.has_host_address;
  link_cache.for_each_link([&](const netlink::Link &link) {
    link_cache.for_each_address(link.index, [&](const netlink::Address &address) {
      if (!address.has(netlink::AddressFlag::secondary) || !before.contains({link.name, network_of(address)}))
        record(link, address);
    });
  });
}

bool SharedNetworks::on_netlink_change(const netlink::Change &change, const netlink::LinkCache &link_cache) {
  if (const auto *added = std::get_if<netlink::AddressAdded>(&change)) {
    const auto *link = link_cache.link(added->address.link);
    return link != nullptr && !added->address.has(netlink::AddressFlag::secondary) && record(*link, added->address);
  }
  const auto *changed = std::get_if<netlink::LinkChanged>(&change);
  if (changed == nullptr || changed->before.name == changed->after.name) return false;
  bool has_grown = false;
  link_cache.for_each_address(changed->after.index,
                              [&](const netlink::Address &address) { has_grown |= record(changed->after, address); });
  return has_grown;
}

/// Returns whether this is the first address of the host in one of our networks.
bool SharedNetworks::record(const netlink::Link &link, const netlink::Address &address) {
  if (!can_have_secondaries(address) || is_marked_virtual(address)) return false;
  const auto at = networks_.find({link.name, network_of(address)});
  if (at == networks_.end() || at->second.planned.contains(address.address)) return false;
  return !std::exchange(at->second.has_host_address, true);
}

void SharedNetworks::assume_host_address(const base::InterfaceName &interface) {
  for (auto &[key, network] : networks_)
    if (key.first == interface) network.has_host_address = true;
}

std::set<base::InterfaceName> SharedNetworks::interfaces() const {
  std::set<base::InterfaceName> names;
  for (const auto &[key, network] : networks_)
    if (network.has_host_address || network.planned.size() > 1) names.insert(key.first);
  return names;
}

}  // namespace sempervivum::vrrp
