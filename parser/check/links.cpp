// Checks the interfaces of instances: VMACs, ipvlans, VRFs, and interfaces of the wrong kind.

#include <algorithm>
#include <map>
#include <string>
#include <tuple>

#include "base/format.hpp"
#include "parser/check/checks.hpp"
#include "parser/model/defaults.hpp"

namespace sempervivum::parser {

namespace {

/// Adds findings about one instance.
struct LinkReporter {
  const VrrpInstance &instance;
  const SettingLocator &locator;
  Diagnostics &diagnostics;

  Finding &add(FindingId id, SourceSpan span, std::string_view message, std::string help = {}) const {
    return diagnostics.add(id, span, base::format("({}) {}", instance.name, message), std::move(help));
  }
  Finding &add(FindingId id, std::string_view keyword, std::string_view message, std::string help = {}) const {
    return add(id, locator.of(instance.span, keyword), message, std::move(help));
  }
};

std::string_view link_keyword(const VrrpInstance &instance) { return instance.use_vmac ? "use_vmac" : "use_ipvlan"; }

/// The name that use_vmac or use_ipvlan gives, or null.
const std::string *link_name(const VrrpInstance &instance) {
  if (instance.use_vmac && instance.use_vmac->name) return &*instance.use_vmac->name;
  return instance.use_ipvlan && instance.use_ipvlan->name ? &*instance.use_ipvlan->name : nullptr;
}

/// Whether the address has a different interface or family from the instance, so that it cannot be on the instance's
/// VMAC.
bool is_elsewhere(const VrrpInstance &instance, const VirtualAddress &address) {
  return (address.dev && address.dev != instance.interface) ||
         address.prefix.address.family() != deduced_family(instance);
}

void check_ipvlan(const LinkReporter &report) {
  const auto &instance = report.instance;
  if (!instance.use_ipvlan) return;
  const auto &address = instance.use_ipvlan->address;
  const auto family = deduced_family(instance);
  if (address && address->address.family() != family)
    report.add(FindingId::ignored_setting, "use_ipvlan",
               "the address of the ipvlan has a different address family from the instance and is ignored");
  if (!address && family == base::Family::ipv4)
    report.add(FindingId::ipvlan_without_source, "use_ipvlan", "an IPv4 ipvlan needs an address of its own",
               "add one after `use_ipvlan`");
  if (!instance.unicast_peer.empty() || instance.unicast_fault_no_peer)
    report.add(FindingId::tolerated, "use_ipvlan", "keepalived complains about unicast adverts on an ipvlan");
}

void check_vmac(const LinkReporter &report) {
  const auto &instance = report.instance;
  const bool unicast = !instance.unicast_peer.empty() || instance.unicast_fault_no_peer;
  if (unicast && instance.use_vmac && !instance.vmac_xmit_base)
    report.add(FindingId::vmac_without_xmit_base, "use_vmac",
               "unicast adverts with a VMAC need vmac_xmit_base, which is enabled automatically",
               "add `vmac_xmit_base`");
  if (instance.vmac_xmit_base && !instance.use_vmac)
    report.add(FindingId::ignored_setting, "vmac_xmit_base", "vmac_xmit_base has no effect without use_vmac");
  if (instance.promote_secondaries && (instance.use_vmac || instance.use_ipvlan))
    report
        .add(FindingId::ignored_setting, "promote_secondaries",
             "promote_secondaries is always set on a VMAC or ipvlan interface")
        .lower_to_note_if(true);
  for (const auto *address : all_addresses(instance))
    if (address->use_vmac && (is_elsewhere(instance, *address) ? instance.use_vmac_addr : bool{instance.use_vmac}))
      report
          .add(FindingId::ignored_setting, address->span, "the instance puts this address on a VMAC anyway",
               "remove `use_vmac` from this line")
          .lower_to_note_if(true);
}

void check_base(const LinkReporter &report) {
  const auto &instance = report.instance;
  if (instance.vrf && instance.interface)
    report.add(FindingId::ignored_setting, "vrf", "vrf is for instances without an interface");
  if (instance.vrf == "lo") report.add(FindingId::unsuitable_interface, "vrf", "the loopback interface is not a VRF");
  if (instance.interface || !instance.unicast_src_ip) return;
  if (instance.use_vmac || instance.use_ipvlan)
    report.add(FindingId::ignored_setting, link_keyword(instance), "a VMAC or ipvlan needs an `interface`");
  if (deduced_family(instance) == base::Family::ipv6 && instance.unicast_src_ip->is_link_local())
    report.add(FindingId::doubtful_value, "unicast_src_ip", "a link-local source address needs an `interface`");
  for (const auto *address : all_addresses(instance))
    if (!address->dev)
      report
          .add(FindingId::doubtful_value, address->span, "neither this address nor the instance has an interface",
               "name it with `dev`")
          .cautions = check_caution;
}

/// A VMAC is identified by its base interface, its VRID and its family.
class SharedVmacs {
 public:
  explicit SharedVmacs(const Config &config) {
    for (const auto &group : config.sync_groups)
      for (const auto &member : group.group) groups_.emplace(member.name, &group);
  }

  void check(const LinkReporter &report) {
    const auto &instance = report.instance;
    if (!instance.interface || !instance.virtual_router_id) return;
    if (instance.use_vmac) claim(report, *instance.interface, deduced_family(instance));
    for (const auto *address : all_addresses(instance))
      if (address->use_vmac || (instance.use_vmac_addr && is_elsewhere(instance, *address)))
        claim(report, address->dev ? *address->dev : *instance.interface, address->prefix.address.family());
  }

 private:
  void claim(const LinkReporter &report, const std::string &interface, base::Family family) {
    const auto &instance = report.instance;
    const auto &first = *users_.try_emplace({interface, *instance.virtual_router_id, family}, &instance).first->second;
    const bool same_wire = first.interface == instance.interface && deduced_family(first) == deduced_family(instance);
    if (same_wire || (groups_[first.name] != nullptr && groups_[first.name] == groups_[instance.name])) return;
    report.add(FindingId::shared_vmac, instance.span,
               base::format("{} needs the same VMAC on {}", first.name, interface),
               "give them different virtual router IDs, or put them into one vrrp_sync_group");
  }

  std::map<std::string_view, const SyncGroup *> groups_;
  std::map<std::tuple<std::string_view, base::Vrid, base::Family>, const VrrpInstance *> users_;
};

void check_route_vrf(const Route &route, const HostFacts &host, Diagnostics &diagnostics) {
  const auto link = route.vrf ? host.link(*route.vrf) : std::nullopt;
  if (link && !link->is_vrf)
    diagnostics.add(FindingId::unsuitable_interface, route.span, base::format("{} is not a VRF", *route.vrf));
}

void check_instance_link(const LinkReporter &report, const HostFacts &host) {
  const auto &instance = report.instance;
  if (const auto *name = link_name(instance); name && host.interface_exists(*name) && !host.is_virtual_link(*name))
    report.add(FindingId::ignored_setting, link_keyword(instance),
               base::format("{} already exists and is not a VMAC or ipvlan; another name is used", *name),
               "choose a name that no interface has");
  const auto link = instance.interface && instance.interface != "lo" ? host.link(*instance.interface) : std::nullopt;
  if (!link) return;
  if (!link->is_ethernet && (instance.use_vmac || instance.use_ipvlan))
    report.add(FindingId::unsuitable_interface, link_keyword(instance),
               base::format("a VMAC or ipvlan needs an Ethernet interface, which {} is not", *instance.interface));
  if (!link->has_multicast && instance.unicast_peer.empty())
    report
        .add(FindingId::unsuitable_interface, "interface",
             base::format("{} does not support multicast", *instance.interface), "add a `unicast_peer` block")
        .cautions = advert_caution;
}

}  // namespace

void check_links(const Config &config, const SettingLocator &locator, Diagnostics &diagnostics) {
  std::map<std::string_view, std::string_view> named_by;
  SharedVmacs shared{config};
  for (const auto &instance : config.instances) {
    const LinkReporter report{instance, locator, diagnostics};
    check_ipvlan(report);
    check_vmac(report);
    check_base(report);
    shared.check(report);
    const auto *name = link_name(instance);
    if (name == nullptr) continue;
    if (const auto [first, is_new] = named_by.emplace(*name, instance.name); !is_new)
      report.add(FindingId::duplicate, link_keyword(instance),
                 base::format("{} already uses this interface name; another name is used", first->second));
  }
}

void check_link_kinds(const Config &config, const SettingLocator &locator, const HostFacts &host,
                      Diagnostics &diagnostics) {
  for (const auto &instance : config.instances) {
    check_instance_link({instance, locator, diagnostics}, host);
    for (const auto &route : instance.virtual_routes) check_route_vrf(route, host, diagnostics);
  }
  for (const auto &route : config.static_routes) check_route_vrf(route, host, diagnostics);
  for (const auto &group : config.garp_groups)
    for (const auto &interface : group.interfaces)
      if (host.is_virtual_link(interface.name))
        diagnostics.add(FindingId::unsuitable_interface, interface.span,
                        base::format("{} is a VMAC or ipvlan", interface.name), "name its base interface instead");
}

}  // namespace sempervivum::parser
