#include "vrrp/kernel/primary_address.hpp"

#include "netlink/route.hpp"

namespace sempervivum::vrrp {

netlink::Prefix network_of(const netlink::Address &address) {
  return {netlink::network_address(address.peer.value_or(address.address), address.prefix_length),
          address.prefix_length};
}

bool is_marked_virtual(const netlink::Address &address) { return address.protocol == netlink::keepalived_protocol; }

bool is_hosts_own(const netlink::Address &address, const netlink::LinkCache &link_cache) {
  const auto family = address.address.family();
  const bool is_ipv4 = family == base::Family::ipv4;
  if (is_marked_virtual(address) || (is_ipv4 && address.has(netlink::AddressFlag::secondary))) return false;
  if (address.prefix_length < base::full_prefix(family)) return true;
  const auto *first = link_cache.first_address(address.link, [&](const netlink::Address &other) {
    if (other.key() == address.key()) return is_ipv4;
    return other.address.family() == family && !other.address.is_link_local() && !is_marked_virtual(other);
  });
  return first == nullptr || first->key() == address.key();
}

}  // namespace sempervivum::vrrp
