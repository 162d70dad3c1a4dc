/// The temporary routes that let this host send TCP resets from IPv4 VIPs that it no longer has.
///
/// The kernel sends no IPv4 packet from an address that is not local. `local VIP dev lo table local` makes it local
/// without adding an address, so programs that watch addresses see nothing. While such a route exists, the kernel would
/// also use the VIP in ARP on every interface: InterfaceSettings::restrict_arp() must be in force.
#pragma once

#include "base/address.hpp"
#include "base/log.hpp"
#include "base/system_error.hpp"
#include "netlink/route.hpp"

namespace sempervivum::vrrp {

/// Its protocol and its metric distinguish the route from any that is configured.
netlink::Route reset_route(const base::IpAddress &vip);

/// Removes the routes that a killed process or a failed sweep has left. It blocks. A transient error is returned, and
/// any other is logged.
base::SystemResult<void> remove_stale_reset_routes(const base::Log &log);

}  // namespace sempervivum::vrrp
