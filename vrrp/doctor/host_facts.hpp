/// What the doctor reads of the host besides packets. What cannot be read is empty. All of these may block briefly.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "vrrp/doctor/observation.hpp"

namespace sempervivum::vrrp {

/// How many packets rp_filter has dropped in this network namespace.
std::uint64_t reverse_path_drops();

/// Empty: there is no such interface.
std::string name_of_link(base::InterfaceIndex link);

/// The interface of the route to an IPv4 address.
std::string route_to(const base::IpAddress &address);

/// The chains of nftables, except those of `own_table`.
std::vector<FilterChain> filter_chains(const std::string &own_table);

std::set<TcpListener> tcp_listeners();

}  // namespace sempervivum::vrrp
