// Compares the VIPs and the addresses of virtual servers with the addresses of the local host.

#include <algorithm>
#include <set>

#include "base/format.hpp"
#include "parser/check/checks.hpp"
#include "parser/model/defaults.hpp"

namespace sempervivum::parser {

namespace {

using KnownAddresses = std::set<base::IpAddress>;

KnownAddresses all_vips(const Config &config) {
  KnownAddresses vips;
  for (const auto &instance : config.instances)
    for (const auto *address : all_addresses(instance)) vips.insert(address->prefix.address);
  return vips;
}

/// Only the instance's own interface is examined, because it needs an address to send adverts from. On any other
/// interface a VIP that is the only address may just as well be one that the running master has added.
void check_only_address(const VrrpInstance &instance, const KnownAddresses &vips, const HostFacts &host,
                        Diagnostics &diagnostics) {
  const auto source = instance.unicast_src_ip ? instance.unicast_src_ip : instance.mcast_src_ip;
  if (!instance.interface || is_owner(instance) || (source && !vips.contains(*source))) return;
  const auto present = host.addresses_of(*instance.interface);
  for (const auto *vip : all_addresses(instance)) {
    const auto &address = vip->prefix.address;
    const auto stays = [&](const base::IpAddress &other) {
      return other.family() == address.family() && !vips.contains(other);
    };
    const bool is_there =
        vip->dev.value_or(*instance.interface) == *instance.interface && std::ranges::contains(present, address);
    if (!is_there || address.family() != deduced_family(instance) || std::ranges::any_of(present, stays)) continue;
    diagnostics.add(
        FindingId::vip_is_only_address, vip->span,
        base::format("({}) {} is the only address of {}: the host cannot give it up, so the instance cannot work",
                     instance.name, address.to_string(), *instance.interface),
        "use an address that no host has as the VIP");
    return;
  }
}

/// A route of type local makes a whole network local, so such a file is not judged.
bool adds_local_route(const Config &config) {
  const auto has_local = [](const std::vector<Route> &routes) {
    return std::ranges::contains(routes, RouteType::local, &Route::type);
  };
  return has_local(config.static_routes) ||
         std::ranges::any_of(config.instances, has_local, &VrrpInstance::virtual_routes);
}

void check_service_addresses(const Config &config, KnownAddresses known, const HostFacts &host,
                             Diagnostics &diagnostics) {
  if (known.empty() || adds_local_route(config)) return;
  for (const auto &address : config.static_addresses) known.insert(address.prefix.address);
  const auto check = [&](const base::IpAddress &address, SourceSpan span) {
    if (!known.insert(address).second || host.is_local(address)) return;
    diagnostics.add(FindingId::foreign_service_address, span,
                    base::format("{} is neither a VIP nor an address of this host: clients reach this service only if "
                                 "something else makes it local",
                                 address.to_string()),
                    base::format("add {} to `virtual_ipaddress`, or name a VIP here", address.to_string()));
  };
  for (const auto &server : config.virtual_servers)
    if (server.service.kind == Service::Kind::address) check(server.service.address, server.span);
  for (const auto &group : config.virtual_server_groups)
    for (const auto &entry : group.entries)
      if (entry.kind == Service::Kind::address && entry.first == entry.last) check(entry.first, entry.span);
}

}  // namespace

void check_host_addresses(const Config &config, const HostFacts &host, Diagnostics &diagnostics) {
  const auto vips = all_vips(config);
  for (const auto &instance : config.instances) check_only_address(instance, vips, host, diagnostics);
  // After an error the VIP may be missing because of it.
  if (diagnostics.count(Severity::error) == 0) check_service_addresses(config, vips, host, diagnostics);
}

}  // namespace sempervivum::parser
