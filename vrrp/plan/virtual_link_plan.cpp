#include "vrrp/plan/virtual_link_plan.hpp"

#include <linux/if_link.h>
#include <net/if.h>

#include <algorithm>
#include <array>
#include <utility>

#include "base/format.hpp"
#include "base/vrrp_facts.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

namespace {

constexpr std::size_t max_name_length = IF_NAMESIZE - 1;
constexpr std::size_t mac_size = 6;

/// Accepts six octets, or five to which the VRID is appended. The standard virtual MACs are reserved, and are refused.
std::optional<base::HardwareAddress> given_mac(const parser::Vmac &vmac, base::Vrid vrid) {
  if (!vmac.address) return std::nullopt;
  const auto given = vmac.address->bytes();
  std::vector octets(given.begin(), given.end());
  if (octets.size() + 1 == mac_size) octets.push_back(std::byte{vrid.value()});
  const base::HardwareAddress address{octets};
  if (octets.size() != mac_size || is_virtual_mac(address)) return std::nullopt;
  return address;
}

std::uint16_t ipvlan_flags(const parser::Ipvlan &ipvlan) {
  using Mode = parser::Ipvlan::Mode;
  if (ipvlan.mode == Mode::private_) return IPVLAN_F_PRIVATE;
  return ipvlan.mode == Mode::vepa ? IPVLAN_F_VEPA : std::uint16_t{0};
}

bool is_ipv6(const parser::VirtualAddress &line) { return line.prefix.address.family() == base::Family::ipv6; }

bool is_same_link(const VirtualLinkPlan &one, const VirtualLinkPlan &other) {
  return one.name == other.name && one.base == other.base && one.kind == other.kind && one.hardware == other.hardware;
}

bool can_be_together(const VirtualLinkPlan &one, const VirtualLinkPlan &other) {
  if (one.name == other.name) return false;
  if (one.base != other.base) return true;
  if (one.kind.index() != other.kind.index()) return false;
  return one.hardware.bytes().empty() || one.hardware != other.hardware;
}

class Renaming {
 public:
  Renaming(const std::string &before, const std::string &after) : before_{before}, after_{after} {}

  template <class Name>
  void operator()(Name &name) const {
    if (name == before_) name = after_;
  }

  void operator()(PlannedAddress &planned) const { (*this)(planned.interface); }
  void operator()(TrackRule &tracker) const {
    if (tracker.kind == TrackKind::interface) (*this)(tracker.name);
  }

  void operator()(InstancePlan &instance) const {
    // Unless it carries the adverts, the link is tracked only because VIPs are on it, so its tracker is renamed too.
    if (instance.interface != before_) each(instance.trackers);
    (*this)(instance.interface);
    each(instance.addresses);
    each(instance.excluded);
    each(instance.extra.interfaces);
  }

  template <class List>
  void each(List &list) const {
    for (auto &one : list) (*this)(one);
  }

 private:
  const std::string &before_;
  const std::string &after_;
};

void rename_in_filter(FirewallPlan &firewall, const InstancePlan &owner, const std::string &before,
                      const std::string &after) {
  for (auto *vmacs : {&firewall.vmacs4, &firewall.vmacs6})
    if (auto entry = vmacs->extract(before)) {
      entry.key() = after;
      vmacs->insert(std::move(entry));
    }
  for (const auto &planned : owner.resources().addresses) {
    if (planned.interface != after) continue;
    if (auto entry = firewall.vips.extract(filtered_vip(before, planned.address))) {
      entry.key().first = after;
      firewall.vips.insert(std::move(entry));
    }
  }
}

}  // namespace

bool conflicts_with(const VirtualLinkPlan &held, const std::vector<VirtualLinkPlan> &plans) {
  const auto is_held = [&](const VirtualLinkPlan &plan) { return is_same_link(held, plan); };
  if (std::ranges::any_of(plans, is_held)) return false;
  return !std::ranges::all_of(plans, [&](const VirtualLinkPlan &plan) { return can_be_together(held, plan); });
}

std::string link_name(const std::string &prefix, const std::string &number, base::Vrid vrid) {
  const auto end = base::format("{}.{}", number, vrid.value());
  return prefix.substr(0, max_name_length - end.size()) + end;
}

base::HardwareAddress virtual_mac(base::Family family, base::Vrid vrid) {
  const auto prefix = base::virtual_mac_prefix(family);
  std::vector octets(prefix.begin(), prefix.end());
  octets.push_back(std::byte{vrid.value()});
  return base::HardwareAddress{octets};
}

bool is_virtual_mac(const base::HardwareAddress &address) {
  return address.bytes().size() == mac_size && base::has_virtual_mac_prefix(address);
}

VirtualLinkPlanner::VirtualLinkPlanner(const parser::Config &config, const HostInterfaces &host)
    : host_{host},
      prefix_{config.global.vmac_prefix.value_or(default_link_prefix)},
      address_prefix_{config.global.vmac_addr_prefix.value_or(prefix_)} {
  for (const auto &instance : config.instances) {
    if (instance.use_vmac && instance.use_vmac->name) names_.insert(*instance.use_vmac->name);
    if (instance.use_ipvlan && instance.use_ipvlan->name) names_.insert(*instance.use_ipvlan->name);
  }
}

std::string VirtualLinkPlanner::free_name(const std::string &prefix, base::Family family, base::Vrid vrid) {
  auto name = link_name(prefix, "", vrid);
  if (names_.insert(name).second) return name;
  name = link_name(prefix, "6", vrid);
  if (family == base::Family::ipv6 && names_.insert(name).second) return name;
  unsigned number = 1;
  while (!names_.insert(name = link_name(prefix, std::to_string(number), vrid)).second) ++number;
  return name;
}

bool VirtualLinkPlanner::sends_from_base(const parser::VrrpInstance &instance) {
  if (!instance.use_vmac) return false;
  const bool unicast = !instance.unicast_peer.empty();
  // Otherwise the host's own address would also have to be on the VMAC, where other hosts would see it.
  if (unicast && instance.family == base::Family::ipv6) return true;
  return !instance.strict_mode.value_or(false) && (unicast || instance.vmac_xmit_base);
}

/// Returns an unnamed VMAC with the instance's VRID on `base`.
VirtualLinkPlan VirtualLinkPlanner::vmac(const parser::VrrpInstance &instance, const std::string &base,
                                         base::Family family) {
  const auto vrid = *instance.virtual_router_id;
  VirtualLinkPlan link{.owner = instance.name,
                       .name = {},
                       .base = base,
                       .kind = netlink::Macvlan{},
                       .hardware = virtual_mac(family, vrid),
                       .family = family};
  link.copies_link_local = link.ipv6 = family == base::Family::ipv6;
  return link;
}

bool VirtualLinkPlanner::is_vmac(const std::string &interface) const {
  const auto at = std::ranges::find(links_, interface, &VirtualLinkPlan::name);
  return at != links_.end() && std::holds_alternative<netlink::Macvlan>(at->kind);
}

std::optional<std::string> VirtualLinkPlanner::own_link(const parser::VrrpInstance &instance) {
  if (!instance.interface || (!instance.use_vmac && !instance.use_ipvlan)) return std::nullopt;
  auto link = vmac(instance, *instance.interface, instance.family);
  link.ipv6 = link.ipv6 || std::ranges::any_of(instance.virtual_ipaddress_excluded, is_ipv6);
  std::optional<std::string> name;
  if (instance.use_vmac) {
    name = instance.use_vmac->name;
    link.group = instance.use_vmac->group;
    link.announces_base = instance.use_vmac->netlink_notify_msg;
    if (!instance.strict_mode.value_or(false))
      link.hardware = given_mac(*instance.use_vmac, *instance.virtual_router_id).value_or(link.hardware);
    link.copies_link_local = link.copies_link_local && !sends_from_base(instance);
  } else {
    const auto &ipvlan = *instance.use_ipvlan;
    name = ipvlan.name;
    link.group = ipvlan.group;
    link.kind = netlink::Ipvlan{.flags = ipvlan_flags(ipvlan)};
    link.hardware = {};
    link.ipv6 = true;
    link.copies_link_local = false;
    if (ipvlan.address) link.address = netlink::Prefix{ipvlan.address->address, ipvlan.address->effective_length()};
  }
  const bool taken = name && (name == instance.interface || host_.is_real(*name) ||
                              std::ranges::contains(links_, *name, &VirtualLinkPlan::name));
  if (taken) link.configured_name = *std::exchange(name, std::nullopt);
  link.name = name ? *name : free_name(prefix_, instance.family, *instance.virtual_router_id);
  links_.push_back(link);
  return link.name;
}

std::string VirtualLinkPlanner::interface_for(const parser::VrrpInstance &instance,
                                              const parser::VirtualAddress &address) {
  const auto own = instance.interface.value_or("");
  auto base = address.dev.value_or(own);
  const auto family = address.prefix.address.family();
  const bool at_home = base == own && family == instance.family;
  const auto is_own = [&](const VirtualLinkPlan &link) { return link.owner == instance.name; };
  if (at_home && instance.use_vmac)
    if (const auto at = std::ranges::find_if(links_, is_own); at != links_.end()) return at->name;
  if (!address.use_vmac && !(instance.use_vmac_addr && !at_home)) return base;
  auto wanted = vmac(instance, base, family);
  const auto is_same = [&](const VirtualLinkPlan &link) {
    return link.owner == wanted.owner && link.base == base && link.hardware == wanted.hardware;
  };
  if (const auto at = std::ranges::find_if(links_, is_same); at != links_.end()) return at->name;
  wanted.name = free_name(address_prefix_, family, *instance.virtual_router_id);
  links_.push_back(wanted);
  return wanted.name;
}

void rename_link(Plan &plan, const std::string &owner, const std::string &before, const std::string &after) {
  for (auto &link : plan.links)
    if (link.owner == owner && link.name == before) link.name = after;
  const auto instance = std::ranges::find(plan.instances, owner, &InstancePlan::name);
  if (instance == plan.instances.end()) return;
  Renaming{before, after}(*instance);
  // Routes and rules that name `before` now refer to the foreign interface, which must be tracked.
  track_resources(*instance, after);
  rename_in_filter(plan.firewall, *instance, before, after);
}

}  // namespace sempervivum::vrrp
