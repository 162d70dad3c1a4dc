#include "vrrp/kernel/primary_address.hpp"

#include <map>

#include "netlink/route.hpp"

namespace sempervivum::vrrp {
namespace {

struct Precedence {
  bool ours_first = false;
  bool has_foreign = false;
};

}  // namespace

netlink::Prefix network_of(const netlink::Address &address) {
  return {netlink::network_address(address.peer.value_or(address.address), address.prefix_length),
          address.prefix_length};
}

bool is_marked_virtual(const netlink::Address &address) { return address.protocol == netlink::keepalived_protocol; }

bool is_foreign_secondary(const netlink::Address &address) {
  return address.has(netlink::AddressFlag::secondary) && address.address.family() == base::Family::ipv4 &&
         !is_marked_virtual(address);
}

std::set<netlink::Prefix> networks_with_primary_vip(base::InterfaceIndex link,
                                                    const std::set<netlink::AddressKey> &ours,
                                                    const netlink::LinkCache &link_cache) {
  std::map<netlink::Prefix, Precedence> networks;
  link_cache.for_each_address(link, [&](const netlink::Address &address) {
    if (address.address.family() != base::Family::ipv4) return;
    auto &network = networks[network_of(address)];
    const bool is_ours = ours.contains(address.key());
    network.has_foreign |= !is_ours && !is_marked_virtual(address);
    network.ours_first |= is_ours && !address.has(netlink::AddressFlag::secondary);
  });
  std::set<netlink::Prefix> usurped;
  for (const auto &[network, precedence] : networks)
    if (precedence.ours_first && precedence.has_foreign) usurped.insert(network);
  return usurped;
}

bool is_hosts_own(const netlink::Address &address, const netlink::LinkCache &link_cache) {
  if (is_marked_virtual(address) || is_foreign_secondary(address)) return false;
  if (address.prefix_length < base::full_prefix(address.address.family())) return true;
  bool alone = true;
  link_cache.for_each_address(address.link, [&](const netlink::Address &other) {
    const bool counts = other.address.family() == address.address.family() && !other.address.is_link_local();
    alone = alone && (!counts || other.key() == address.key());
  });
  return alone;
}

}  // namespace sempervivum::vrrp
