/// Tells primary from secondary IPv4 addresses. The first address of a network on an interface is the primary one, and
/// is the source of outgoing packets. The others are secondary, in the order in which they were added. Pure.
#pragma once

#include "netlink/address.hpp"
#include "netlink/link_cache.hpp"

namespace sempervivum::vrrp {

/// Returns 10.9.0.0/24 for 10.9.0.7/24.
netlink::Prefix network_of(const netlink::Address &address);

/// Returns whether the address has keepalived's protocol. The kernel records that since Linux 5.18.
bool is_marked_virtual(const netlink::Address &address);

/// Returns whether a VIP of an address owner (priority 255) was the host's before any daemon ran, and so must not be
/// removed. An unmarked address counts as a stale VIP if it is secondary, or if it has a full-length prefix and the
/// interface had another unmarked address first. The order of IPv6 addresses is unknown, so any other one counts.
bool is_hosts_own(const netlink::Address &address, const netlink::LinkCache &link_cache);

}  // namespace sempervivum::vrrp
