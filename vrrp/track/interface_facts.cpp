#include "vrrp/track/interface_facts.hpp"

#include <algorithm>
#include <variant>

#include "vrrp/plan/messages.hpp"

namespace sempervivum::vrrp {

namespace {

using netlink::Address;
using netlink::Link;
using netlink::LinkCache;

/// Prefers a link that is up.
const Link *link_with_address(const base::IpAddress &wanted, const LinkCache &link_cache) {
  const Link *found = nullptr;
  link_cache.for_each_link([&](const Link &link) {
    if (link_cache.can_send(link.index, wanted) && (found == nullptr || !found->is_up()))
      found = link_cache.link(link.index);
  });
  return found;
}

/// Returns the interface with the instance's own addresses, which is below any virtual link.
const Link *base_link(const InstancePlan &plan, const LinkCache &link_cache) {
  return link_cache.link(plan.base_interface.empty() ? plan.interface : plan.base_interface);
}

}  // namespace

Binding find_binding(const InstancePlan &plan, const LinkCache &link_cache, const OwnAddresses &own) {
  const auto *vrf = plan.vrf.empty() ? nullptr : link_cache.link(plan.vrf);
  const bool anywhere = plan.interface.empty() && (vrf != nullptr || plan.vrf.empty());
  Binding binding{.link = nullptr, .bound = !anywhere, .vrf = vrf, .source = plan.source};
  if (!binding.bound) {
    if (plan.source) binding.link = link_with_address(*plan.source, link_cache);
    return binding;
  }
  binding.link = link_cache.link(plan.interface);
  const auto *base = plan.source ? nullptr : base_link(plan, link_cache);
  if (base != nullptr) binding.source = own.source(base->index, plan.family);
  // A virtual link keeps its copy of an IPv6 address that the base has lost.
  if (base != nullptr && !binding.source && binding.link != nullptr)
    binding.source = own.source(binding.link->index, plan.family);
  return binding;
}

bool has_configured_source(const InstancePlan &plan, const LinkCache &link_cache) {
  const auto *base = base_link(plan, link_cache);
  if (!plan.source || (base != nullptr && link_cache.can_send(base->index, *plan.source))) return true;
  const bool must_be_there = base != nullptr && plan.source->is_link_local();
  return !must_be_there && link_with_address(*plan.source, link_cache) != nullptr;
}

base::InterfaceIndex vrf_of(const InstancePlan &plan, const LinkCache &link_cache) {
  const auto *link = link_cache.link(plan.interface.empty() ? plan.vrf : plan.interface);
  if (link == nullptr) return {};
  return link->kind == "vrf" ? link->index : link_cache.vrf_of(*link);
}

// If the notification of the MTU was lost, the removal of the link-local address still shows the loss of IPv6.
std::optional<base::InterfaceIndex> link_without_groups(const netlink::Change &change) {
  const auto *changed = std::get_if<netlink::LinkChanged>(&change);
  if (changed != nullptr && std::min(changed->before.mtu, changed->after.mtu) < smallest_ipv6_mtu)
    return changed->after.index;
  const auto *removed = std::get_if<netlink::AddressRemoved>(&change);
  const bool tells = removed != nullptr && removed->address.address.is_link_local() &&
                     removed->address.protocol != netlink::keepalived_protocol;
  return tells ? std::optional{removed->address.link} : std::nullopt;
}

std::vector<std::string> changed_interfaces(const netlink::Change &change, const LinkCache &link_cache) {
  if (const auto *address = changed_address(change)) {
    const auto *link = link_cache.link(address->link);
    return {link == nullptr ? std::string{} : link->name};
  }
  if (const auto *added = std::get_if<netlink::LinkAdded>(&change)) return {added->link.name};
  if (const auto *removed = std::get_if<netlink::LinkRemoved>(&change)) return {removed->link.name};
  const auto &[before, after] = std::get<netlink::LinkChanged>(change);
  return before.name == after.name ? std::vector{after.name} : std::vector{before.name, after.name};
}

bool uses_interface(const InstancePlan &plan, const std::string &name) {
  const auto is_on_it = [&](const PlannedAddress &vip) { return vip.interface == name; };
  return plan.interface == name || plan.base_interface == name || plan.vrf == name ||
         plan.tracks(TrackKind::interface, name) || std::ranges::any_of(plan.addresses, is_on_it) ||
         std::ranges::any_of(plan.excluded, is_on_it);
}

void log_link_change(const base::Log &log, const netlink::Change &change,
                     const std::function<bool(const Link &)> &is_used) {
  const auto *removed = std::get_if<netlink::LinkRemoved>(&change);
  if (removed != nullptr && (log.detailed() || is_used(removed->link)))
    log.info(messages::link_gone, removed->link.name);
  const auto *changed = std::get_if<netlink::LinkChanged>(&change);
  if (changed != nullptr && changed->before.is_up() != changed->after.is_up() && is_used(changed->after))
    log.info(base::runtime(changed->after.is_up() ? messages::link_up : messages::link_down), changed->after.name);
}

void log_address_change(const base::Log &log, const netlink::Change &change, const LinkCache &link_cache) {
  const bool assigned = std::holds_alternative<netlink::AddressAdded>(change);
  if (!assigned && !std::holds_alternative<netlink::AddressRemoved>(change)) return;
  // An address of a deleted link is logged only if its label still gives the name. The deletion is logged anyway.
  const auto &address = *changed_address(change);
  const auto *link = link_cache.link(address.link);
  const std::string_view name = link == nullptr ? address.label.view() : std::string_view{link->name};
  const auto text = assigned ? messages::address_assigned : messages::address_deassigned;
  if (!name.empty()) log.write(base::Severity::info, base::runtime(text), address.address.to_string(), name);
}

void InterfaceChanges::on_netlink_change(const netlink::Change &change, const netlink::LinkCache &link_cache,
                                         const OwnAddresses &own) {
  if (const auto *address = changed_address(change)) {
    if (!own.matters(*address)) return;
    moved_.insert(address->address);
    if (own.is_virtual(*address)) return;
  }
  for (auto &name : changed_interfaces(change, link_cache)) changed_.insert(name);
}

bool InterfaceChanges::has_changed(const InstancePlan &plan) const {
  const auto tracks = [this](const TrackRule &tracked) { return changed_.contains(tracked.name); };
  return plan.interface.empty() || changed_.contains(plan.interface) || changed_.contains(plan.base_interface) ||
         std::ranges::any_of(plan.trackers_of(TrackKind::interface), tracks);
}

bool InterfaceChanges::concern(const InstancePlan &plan) const {
  if (plan.source && moved_.contains(*plan.source)) return true;
  return !changed_.empty() && has_changed(plan);
}

}  // namespace sempervivum::vrrp
