/// Tells primary from secondary IPv4 addresses. The first address of a network on an interface is the primary one, and
/// is the source of outgoing packets. The others are secondary, in the order in which they were added. Pure.
///
/// The host's own address must be the primary one. A VIP can take that position if a killed daemon left it behind, or
/// if the host's address was removed and added again.
#pragma once

#include <set>

#include "netlink/address.hpp"
#include "netlink/link_cache.hpp"

namespace sempervivum::vrrp {

/// Returns 10.9.0.0/24 for 10.9.0.7/24.
netlink::Prefix network_of(const netlink::Address &address);

/// Returns whether the address has keepalived's protocol. The kernel records that since Linux 5.18.
bool is_marked_virtual(const netlink::Address &address);

/// Returns whether the address is a secondary IPv4 address without keepalived's protocol.
bool is_foreign_secondary(const netlink::Address &address);

/// Returns the networks on `link` in which one of `ours` is primary although the host has an address of its own.
std::set<netlink::Prefix> networks_with_primary_vip(base::InterfaceIndex link,
                                                    const std::set<netlink::AddressKey> &ours,
                                                    const netlink::LinkCache &link_cache);

/// Returns whether a VIP of an address owner (priority 255) was the host's before any daemon ran, and so must not be
/// removed. An unmarked address counts as a stale VIP if it is secondary, or if it has a full-length prefix and the
/// interface has other addresses.
bool is_hosts_own(const netlink::Address &address, const netlink::LinkCache &link_cache);

}  // namespace sempervivum::vrrp
