#include "vrrp/examination/observation.hpp"

#include <net/if_arp.h>

#include <algorithm>
#include <optional>

#include "netlink/link.hpp"
#include "vrrp/kernel/primary_address.hpp"

namespace sempervivum::vrrp {
namespace {

using netlink::Link;
using netlink::LinkCache;
using netlink::LinkFlag;

/// Returns the interface below a virtual link, which need not exist yet, or else the named interface; null if missing.
/// Nothing may be sent from a VMAC, because switches would learn its MAC at a backup's port.
const Link *real_link(std::string_view name, const std::vector<VirtualLinkPlan> &links, const LinkCache &link_cache) {
  const auto planned = std::ranges::find(links, name, &VirtualLinkPlan::name);
  const auto *link = link_cache.link(planned == links.end() ? name : std::string_view{planned->base});
  return link != nullptr && link->kind == netlink::Macvlan::name && is_virtual_mac(link->address)
             ? link_cache.link(link->lower)
             : link;
}

bool has_subnet_of(const Link &link, const base::IpAddress &vip, const LinkCache &link_cache, const OwnAddresses &own) {
  return link_cache.first_address(link.index, [&](const netlink::Address &one) {
    return one.address.family() == vip.family() && !own.is_virtual(one) &&
           network_of(one) == netlink::Prefix{netlink::network_address(vip, one.prefix_length), one.prefix_length};
  }) != nullptr;
}

std::string other_link_with_subnet(const Link &link, const base::IpAddress &vip, const LinkCache &link_cache,
                                   const OwnAddresses &own) {
  std::string name;
  if (vip.is_link_local() || has_subnet_of(link, vip, link_cache, own)) return name;
  link_cache.for_each_link([&](const Link &other) {
    if (other.is_up() && !other.has(LinkFlag::loopback) && has_subnet_of(other, vip, link_cache, own))
      name = other.name;
  });
  return name;
}

std::optional<AddressProbe> probe_for(const base::IpAddress &address, const Link *link, const LinkCache &link_cache,
                                      const OwnAddresses &own) {
  if (link == nullptr || !uses_arp(*link) || is_virtual_mac(link->address)) return std::nullopt;
  AddressProbe probe{address,       link->index, link->name,
                     link->address, {},          other_link_with_subnet(*link, address, link_cache, own)};
  if (address.family() == base::Family::ipv4) return probe;
  // A solicitation from :: would make another host's duplicate address detection fail.
  const auto *source = link_cache.first_address(link->index, [&](const netlink::Address &one) {
    return one.address.family() == base::Family::ipv6 && one.address.is_link_local() && one.is_usable() &&
           one.address != address && !own.is_virtual(one);
  });
  if (source == nullptr) return std::nullopt;
  probe.source = source->address;
  return probe;
}

/// A VIP that is the host's own address is present in every state, so it does not show that the host is master.
bool has_as_master(const InstancePlan &plan, const PlannedAddress &vip, const LinkCache &link_cache) {
  const auto *link = link_cache.link(vip.interface);
  const auto &address = vip.address.address;
  if (link == nullptr || link->has(LinkFlag::loopback) || plan.router.priority == base::owner_priority ||
      plan.source == address || !link_cache.can_send(link->index, address))
    return false;
  const auto *primary = link_cache.first_address(
      link->index, [](const netlink::Address &one) { return one.address.family() == base::Family::ipv4; });
  const bool is_own = primary != nullptr && primary->address == address && link->kind != netlink::Macvlan::name &&
                      primary->protocol != netlink::keepalived_protocol;
  return !is_own;
}

bool is_on_host(const base::IpAddress &address, const LinkCache &link_cache) {
  bool found = false;
  link_cache.for_each_link([&](const Link &link) { found = found || link_cache.can_send(link.index, address); });
  return found;
}

/// Chooses as SocketPool::dispatch() does: by the peer and, among the instances that have it, by the own address.
bool is_of_other_instance(const ExaminedInstance &instance, const UnicastPath &path) {
  const auto &plan = instance.plan;
  if (!std::ranges::contains(plan.peers, path.peer, &Peer::address))
    return plan.unicast() && std::ranges::contains(instance.paths_of_others, path.peer, &UnicastPath::peer);
  return plan.source != path.own && std::ranges::contains(instance.paths_of_others, path);
}

}  // namespace

ExaminedInstance examined_instance(const InstancePlan &plan, const std::vector<VirtualLinkPlan> &links,
                                   const LinkCache &link_cache, const OwnAddresses &own) {
  ExaminedInstance examined{.plan = plan, .link_name = plan.base_interface.text()};
  const auto *link = real_link(plan.base_interface.view(), links, link_cache);
  examined.link_is_up = link == nullptr ? plan.base_interface.empty() : link->is_up();
  const auto note_virtual_link = [&](const base::InterfaceName &name) {
    const auto *upper = link_cache.link(name);
    const auto *lower = real_link(name.view(), links, link_cache);
    if (upper == nullptr || lower == nullptr || upper == lower) return;
    if (lower == link) examined.virtual_links.insert(upper->index);
    if (upper->kind == netlink::Macvlan::name) examined.vmacs.insert(upper->name);
  };
  note_virtual_link(plan.interface);
  examined.has_vip = masters_vip(plan, link_cache).has_value();
  examined.has_source = !plan.source || is_on_host(*plan.source, link_cache);
  std::size_t looked_at = 0;
  for (const auto *list : {&plan.addresses, &plan.excluded})
    for (const auto &vip : *list) {
      if (++looked_at > max_probed_addresses) break;
      note_virtual_link(vip.interface);
      examined.has_any_vip = examined.has_any_vip || is_on_host(vip.address.address, link_cache);
      const auto *real = real_link(vip.interface.view(), links, link_cache);
      if (auto probe = probe_for(vip.address.address, real, link_cache, own))
        examined.probes.push_back(std::move(*probe));
    }
  if (link == nullptr) return examined;
  examined.link = link->index;
  examined.link_name = link->name;
  if (const auto *upper = link_cache.link(link->master);
      upper != nullptr && (upper->kind == "bridge" || upper->kind == "bond"))
    examined.port_of = upper->name;
  examined.first_address = own.source(link->index, plan.family);
  link_cache.for_each_address(link->index, [&](const netlink::Address &one) {
    if (one.address.family() == plan.family && !own.is_virtual(one)) examined.own_addresses.push_back(one.address);
  });
  return examined;
}

bool uses_arp(const Link &link) {
  return link.is_up() && !link.has(LinkFlag::no_arp) && link.hardware_type == ARPHRD_ETHER;
}

void find_shared_vips(std::span<ExaminedInstance> instances) {
  std::map<std::pair<base::InterfaceIndex, base::IpAddress>, std::vector<ExaminedInstance *>> users;
  for (auto &instance : instances)
    for (const auto *list : {&instance.plan.addresses, &instance.plan.excluded})
      for (const auto &vip : *list) users[{instance.link, vip.address.address}].push_back(&instance);
  for (const auto &[vip, sharing] : users)
    for (auto *instance : sharing)
      for (const auto *other : sharing)
        if (other != instance) instance->vrids_with_same_vip.insert(other->plan.router.vrid);
}

void find_shared_vrids(std::span<ExaminedInstance> instances) {
  for (auto &instance : instances)
    for (const auto &other : instances) {
      if (&other == &instance || other.link != instance.link || other.plan.router.vrid != instance.plan.router.vrid)
        continue;
      for (const auto &peer : other.plan.peers) instance.paths_of_others.push_back({other.plan.source, peer.address});
    }
}

std::optional<base::IpAddress> masters_vip(const InstancePlan &plan, const LinkCache &link_cache) {
  for (const auto *list : {&plan.addresses, &plan.excluded})
    for (const auto &vip : *list)
      if (has_as_master(plan, vip, link_cache)) return vip.address.address;
  return std::nullopt;
}

std::vector<base::HardwareAddress> own_hardware_addresses(const LinkCache &link_cache) {
  std::vector<base::HardwareAddress> addresses;
  link_cache.for_each_link([&](const Link &link) {
    if (link.hardware_type == ARPHRD_ETHER && !is_virtual_mac(link.address)) addresses.push_back(link.address);
  });
  return addresses;
}

HostAddresses host_addresses(const LinkCache &link_cache, const OwnAddresses &own) {
  HostAddresses host{.hardware = own_hardware_addresses(link_cache)};
  link_cache.for_each_link([&](const Link &link) {
    const auto *lower = link_cache.link_below(link);
    if (lower != nullptr && link.is_up()) host.lower_links.emplace(link.index, lower->index);
    link_cache.for_each_address(link.index, [&](const netlink::Address &one) {
      const auto &address = one.address;
      // A peer may send from a VIP, as an address owner does. The source that we give a VMAC is marked but not planned.
      if (own.is_planned(address) && !own.matters(one) && own.source(link.index, address.family()) != address) return;
      const bool is_scoped = address.family() == base::Family::ipv6 && address.is_link_local();
      host.ip.emplace(address, is_scoped ? link.index : base::InterfaceIndex{});
      if (is_scoped && lower != nullptr) host.ip.emplace(address, lower->index);
    });
  });
  return host;
}

bool is_on_link(const ExaminedInstance &instance, const SeenRouter &router) {
  return router.arrival.source.family() == instance.plan.family &&
         (instance.link == base::InterfaceIndex{} || instance.link == router.link);
}

bool concerns(const ExaminedInstance &instance, const SeenRouter &router) {
  return is_on_link(instance, router) &&
         (router.vrid != instance.plan.router.vrid ||
          !is_of_other_instance(instance, {router.arrival.destination, router.arrival.source}));
}

bool has_same_vrid(const ExaminedInstance &instance, const SeenRouter &router) {
  return router.vrid == instance.plan.router.vrid && concerns(instance, router);
}

unsigned sent_adverts(const ExaminedInstance &instance, const Observation &seen) {
  const auto &plan = instance.plan;
  const auto sent = seen.sent.find({instance.link, plan.family, plan.router.vrid});
  if (sent == seen.sent.end()) return 0;
  unsigned count = 0;
  for (const auto &[path, on_path] : sent->second)
    if (!path || !is_of_other_instance(instance, *path)) count += on_path;
  return count;
}

std::set<std::uint16_t> open_ports(const base::IpAddress &address, const std::set<TcpListener> &listeners) {
  std::set<std::uint16_t> ports;
  // A listener on :: accepts IPv4 too, unless it sets IPV6_V6ONLY.
  for (const auto &[bound, port] : listeners)
    if (bound == address || bound == base::IpAddress::any(address.family()) ||
        bound == base::IpAddress::any(base::Family::ipv6))
      ports.insert(port);
  return ports;
}

bool is_open_by_ipv6(const TcpListener &endpoint, const std::set<TcpListener> &listeners) {
  return !listeners.contains(endpoint) &&
         !listeners.contains({base::IpAddress::any(endpoint.address.family()), endpoint.port});
}

}  // namespace sempervivum::vrrp
