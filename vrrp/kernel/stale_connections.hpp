/// Selects the TCP connections that VIPs have left behind on this host. Pure.
#pragma once

#include <optional>
#include <set>
#include <span>
#include <vector>

#include "base/address.hpp"
#include "base/strong.hpp"
#include "netlink/sock_diag.hpp"
#include "vrrp/driver/ssh_login.hpp"

namespace sempervivum::vrrp {

struct StaleConnection {
  /// An IPv4 address also if the socket has it as ::ffff:a.b.c.d.
  base::IpAddress vip;
  /// The remote address, in the family of `vip`.
  base::IpAddress peer;
  netlink::TcpSocket socket;
  /// The peer's socket, if the peer is on this host too.
  std::optional<netlink::TcpSocket> other_end{};
  /// The peer gets a reset only while the VIP has a local route (reset_routes.hpp).
  bool needs_route = false;
};

/// Returns each connection once whose local address is one of `vips`, except those of `logins`.
///
/// A socket that is bound to one of `vmacs` must send nothing: its reset would have the virtual MAC as its source, and
/// lead the switches back to this host. Such an IPv4 socket is ended without the route, and an IPv6 one is left out.
std::vector<StaleConnection> stale_connections(std::span<const netlink::TcpSocket> sockets,
                                               const std::set<base::IpAddress> &vips,
                                               const std::set<base::InterfaceIndex> &vmacs,
                                               std::span<const SshLogin> logins = {});

}  // namespace sempervivum::vrrp
