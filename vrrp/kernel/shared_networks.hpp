/// Finds the interfaces on which the removal of an IPv4 address of ours could remove an address that must stay. Pure.
///
/// Without promote_secondaries, the kernel removes all addresses of a network with its primary one. A VIP can become
/// primary at any time, for example when the host's address is renewed. So the sysctl is needed where the network also
/// has an address of the host, or a second one of ours. An address that is added behind a lone VIP is neither: scripts
/// rely on its disappearing with the VIP.
#pragma once

#include <map>
#include <set>
#include <utility>

#include "netlink/link_cache.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

class SharedNetworks {
 public:
  /// In a network that the previous plan did not have, any other address counts as the host's.
  void set_plan(const Plan &plan, const netlink::LinkCache &link_cache);
  /// Must be called for every change. Returns whether interfaces() may have grown.
  bool on_netlink_change(const netlink::Change &change, const netlink::LinkCache &link_cache);
  /// Counts the interface's networks as shared with the host, because a previous process has done so.
  void assume_host_address(const base::InterfaceName &interface);
  /// Our virtual links are not among them, because they are created with promote_secondaries.
  std::set<base::InterfaceName> interfaces() const;

 private:
  struct Network {
    std::set<base::IpAddress> planned;
    /// It stays true while the host's address is missing.
    bool has_host_address = false;
  };
  using Networks = std::map<std::pair<base::InterfaceName, netlink::Prefix>, Network>;

  bool record(const netlink::Link &link, const netlink::Address &address);

  Networks networks_;
};

}  // namespace sempervivum::vrrp
