/// What works in a cluster before a reload, and so has to work after each of its steps. Pure.
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "daemon/ctl/control/reload_outcome.hpp"
#include "daemon/ctl/hosts/node_client.hpp"
#include "daemon/ctl/hosts/node_ports.hpp"
#include "daemon/ctl/hosts/reload_report.hpp"

namespace sempervivum::ctl {

/// A port of a VIP that has answered another node, or `any_port` if only the VIP itself has.
struct AnsweringPort {
  Endpoint endpoint{};
  /// See NodePorts.
  bool is_service = false;
  bool has_clients = false;
};

/// `names` and `planned` have an entry for each node, and a node is its index in them.
struct Baseline {
  std::vector<std::string> names{};
  std::vector<PlannedReload> planned{};
  std::vector<AnsweringPort> ports{};
};

/// Return the VIPs that no node has after the reload, and those that no node has before it.
std::set<base::IpAddress> dropped_vips(std::span<const PlannedReload> nodes);
std::set<base::IpAddress> added_vips(std::span<const PlannedReload> nodes);

/// Returns the ports of a node's VIPs that seem idle, and that the reload may close without an undo: their VIP is
/// dropped, or another node has no listener.
std::vector<Endpoint> ports_to_watch(std::span<const PlannedReload> nodes, std::span<const NodePorts> ports,
                                     std::size_t node);

/// Returns the VIPs and the virtual servers that all files drop, although clients are connected there.
std::vector<std::string> dropped_with_clients(std::span<const PlannedReload> nodes, std::span<const NodePorts> ports);

/// Probes the ports of the VIPs that stay, and returns those that answer. Adds the rest to `not_verified`.
std::vector<AnsweringPort> find_answering_ports(std::span<const PlannedReload> nodes, std::span<const NodePorts> ports,
                                                const ProbeAll &probe, std::vector<NotVerified> &not_verified);

}  // namespace sempervivum::ctl
