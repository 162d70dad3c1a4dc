/// Ends the TCP connections of VIPs that this host has given up: first find(), then end(). After a transient error
/// (netlink/transient.hpp) both can be repeated.
///
/// Both block, for a time that grows with the number of sockets on the host. One sweep serves any number of VIPs.
///
/// Thread: one at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "base/address.hpp"
#include "base/clock.hpp"
#include "base/system_error.hpp"
#include "vrrp/driver/reset_tracker.hpp"
#include "vrrp/kernel/stale_connections.hpp"

namespace sempervivum::vrrp {

class ConnectionSweep {
 public:
  /// Returns whether the VIP is about to be set again. It is asked before each batch, in the thread of the sweep.
  using IsBack = std::function<bool(const base::IpAddress &vip)>;

  /// For `vmacs` and `logins` see stale_connections().
  ConnectionSweep(std::set<base::IpAddress> vips, std::set<base::InterfaceIndex> vmacs, std::vector<SshLogin> logins,
                  IsBack is_back)
      : vips_{std::move(vips)}, vmacs_{std::move(vmacs)}, logins_{std::move(logins)}, is_back_{std::move(is_back)} {}

  /// Lists the connections, except those of a VIP that the host still has. Fails if the kernel cannot end sockets.
  base::SystemResult<void> find();
  bool has_connections() const { return !found_.empty(); }
  /// Whether there are IPv4 connections with other hosts.
  bool needs_routes() const;
  /// Ends the connections. Without `use_routes` (reset_routes.hpp) the IPv4 peers on other hosts get no reset.
  base::SystemResult<void> end(bool use_routes);
  /// Whether end() may have failed to remove its routes.
  bool may_have_routes() const { return may_have_routes_; }
  /// The ended connections of each VIP that had any. Those that were opening or closing anyway are not counted.
  const std::map<base::IpAddress, EndedConnections> &ended() const { return ended_; }

 private:
  base::SystemResult<void> list();
  base::SystemResult<void> end_with_routes();
  base::SystemResult<void> destroy(const std::vector<StaleConnection> &connections, base::Instant deadline);

  std::set<base::IpAddress> vips_;
  std::set<base::InterfaceIndex> vmacs_;
  std::vector<SshLogin> logins_;
  IsBack is_back_;
  bool may_have_routes_ = false;
  std::vector<StaleConnection> found_;
  std::map<base::IpAddress, EndedConnections> ended_;
};

}  // namespace sempervivum::vrrp
