/// Plans the packet filter: what no_accept and strict mode drop, and what a VMAC must not send. Pure.
///
/// Without accept, a master that is not the address owner neither receives packets for its VIPs nor sends any from
/// them, except for neighbour discovery (RFC 9568 section 6.1, Accept_Mode). IGMP and MLD reports of a VMAC are sent on
/// its base interface, or a switch would learn the virtual MAC at a backup's port. Router solicitations of a VMAC are
/// dropped.
///
/// The rules are the same as keepalived's. keepalived has the VIPs in its tables only while it is master, but ours stay
/// for the life of the instance. The effect is the same, because a backup has no VIPs, and a takeover needs no update.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/address.hpp"
#include "parser/model/model.hpp"

namespace sempervivum::vrrp {

struct Plan;

/// Link-local addresses with the names of their interfaces.
using LinkLocals = std::vector<std::pair<base::IpAddress, std::string>>;

struct FirewallPlan {
  std::string table;
  /// The priority of the chains. keepalived's default of -1 is just before the standard filter priority of 0.
  std::int32_t priority = -1;
  /// Every drop rule has a counter.
  bool counters = false;
  /// The base interface of each VMAC, for each family.
  std::map<std::string, std::string> vmacs4{};
  std::map<std::string, std::string> vmacs6{};
  std::vector<base::IpAddress> addresses4{};
  std::vector<base::IpAddress> addresses6{};
  LinkLocals link_local{};
  /// The link-local VIPs that are matched by interface name instead of index.
  LinkLocals link_local_names{};

  bool empty() const;
  /// Returns whether a set holds the index of this interface.
  bool needs_index_of(const std::string &interface) const;
  bool operator==(const FirewallPlan &) const = default;
};

/// Returns the name of our nftables tables.
std::string firewall_table(const parser::Config &config);
FirewallPlan firewall_plan(const parser::Config &config, const Plan &plan);

}  // namespace sempervivum::vrrp
