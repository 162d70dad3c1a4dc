/// Plans the packet filter: what no_accept and strict mode drop, and what a VMAC must not send. Pure.
///
/// Without accept, a master that is not the address owner neither receives packets for its VIPs nor sends any from
/// them, except for neighbour discovery (RFC 9568 section 6.1, Accept_Mode). IGMP and MLD reports of a VMAC are sent on
/// its base interface, or a switch would learn the virtual MAC at a backup's port. Router solicitations of a VMAC are
/// dropped, and so are its neighbour adverts for the link-local address of its base.
///
/// The sets have a VIP only while this node holds it (firewall.hpp), because a backup may have the same address on
/// another interface.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "base/address.hpp"
#include "base/interface_name.hpp"
#include "netlink/address.hpp"
#include "parser/model/model.hpp"

namespace sempervivum::vrrp {

struct Plan;

/// The set that filters a VIP. A link-local one is matched together with the index or the name of its interface.
enum class VipSet : std::uint8_t { ipv4, ipv6, link_local, link_local_name };

/// A VIP by the name of its interface, and its key without a link index.
using FilteredVip = std::pair<base::InterfaceName, netlink::AddressKey>;
using FilteredVips = std::map<FilteredVip, VipSet>;

FilteredVip filtered_vip(const base::InterfaceName &interface, const netlink::Address &address);

struct FirewallPlan {
  std::string table;
  /// The priority of the chains. keepalived's default of -1 is just before the standard filter priority of 0.
  std::int32_t priority = -1;
  /// Every drop rule has a counter.
  bool counters = false;
  /// The base interface of each VMAC, for each family that it has.
  std::map<std::string, std::string> vmacs4{};
  std::map<std::string, std::string> vmacs6{};
  FilteredVips vips{};

  bool empty() const;
  bool has(VipSet set) const;
  /// Returns whether a set holds the index of this interface.
  bool needs_index_of(const std::string &interface) const;
  bool operator==(const FirewallPlan &) const = default;
};

/// Returns the name of our nftables tables.
std::string firewall_table(const parser::Config &config);
FirewallPlan firewall_plan(const parser::Config &config, const Plan &plan);

}  // namespace sempervivum::vrrp
