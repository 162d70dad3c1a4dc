/// Reads the host's state for the doctor. Each function may block briefly, and returns an empty value on an error.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "vrrp/examination/observation.hpp"

namespace sempervivum::vrrp {

/// Returns how many packets rp_filter has dropped in this network namespace.
std::uint64_t reverse_path_drops();

/// Returns the mode that applies to an interface: the larger of its own value and that of `all`.
RpFilter rp_filter_of(const std::string &link);

/// Returns whether the interface answers ARP for the addresses of other interfaces: it has neither arp_ignore nor
/// arp_filter, and the host has no chain of arptables or nftables that sees ARP.
bool answers_all_arp(const std::string &link);

/// Returns an empty name if there is no such interface.
std::string name_of_link(base::InterfaceIndex link);

struct HostRoute {
  /// The outgoing interface; empty if there is no route.
  std::string link{};
  /// The address belongs to this host.
  bool is_local = false;
  bool has_gateway = false;
  /// The source address of this host's connections to it.
  std::optional<base::IpAddress> source{};
};

HostRoute route_to(const base::IpAddress &address);

/// Returns the nftables chains, except those of `own_table`.
std::vector<FilterChain> filter_chains(const std::string &own_table);

std::set<TcpListener> tcp_listeners();

/// Interfaces, and the multicast groups that they have joined.
using Memberships = std::set<std::pair<base::InterfaceIndex, base::IpAddress>>;

Memberships multicast_memberships();

}  // namespace sempervivum::vrrp
