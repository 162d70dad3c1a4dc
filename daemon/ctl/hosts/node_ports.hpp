/// The TCP ports of one node, and which of them belong to a VIP. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "daemon/ctl/node/request.hpp"

namespace sempervivum::ctl {

class NodePorts {
 public:
  NodePorts() = default;
  explicit NodePorts(const NodeReply &reply);

  void add_clients(const Endpoint &endpoint) { used_[endpoint] = true; }

  /// Returns the ports that have a listener for the address.
  std::set<std::uint16_t> open_at(const base::IpAddress &address) const;
  bool listens_at(const Endpoint &endpoint) const { return open_at(endpoint.address).contains(endpoint.port); }
  /// Returns whether the only listener of an IPv4 endpoint is bound to ::, and so may refuse IPv4.
  bool may_refuse_ipv4(const Endpoint &endpoint) const;
  /// Returns whether the port belongs to the VIP, and not only to the node: it is bound to the VIP, or is used there.
  bool is_service(const Endpoint &endpoint) const { return listeners_.contains(endpoint) || is_used(endpoint); }
  bool is_used(const Endpoint &endpoint) const { return used_.contains(endpoint); }
  bool has_clients(const Endpoint &endpoint) const { return is_used(endpoint) && used_.at(endpoint); }
  /// Returns the ports of a VIP that are worth a probe, the services first. sshd counts only if it is a service,
  /// because a firewall may count its SYNs.
  std::vector<std::uint16_t> ports_to_probe(const base::IpAddress &vip) const;

 private:
  std::set<Endpoint> listeners_;
  std::map<Endpoint, bool> used_;
};

/// Returns "10.0.0.100 (TCP 80 443), 10.0.0.101 (the address alone)". A long list is cut.
std::string ports_text(std::span<const Endpoint> ports);

/// More probes for one VIP would look like a port scan.
inline constexpr std::size_t max_probed_ports = 32;

}  // namespace sempervivum::ctl
