/// Finds out for `-H doctor` what a client of the VIPs would see. Pure: the caller sends the probes.
///
/// Silence alone proves nothing, because a firewall may admit only the clients. So each finding needs a counterpart
/// that works: the same port on another node, or the same service in the other address family.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "daemon/ctl/hosts/joint_diagnosis.hpp"
#include "daemon/ctl/hosts/node_client.hpp"
#include "daemon/ctl/hosts/node_ports.hpp"

namespace sempervivum::ctl {

struct ServingNode {
  std::string name{};
  daemon::StatusPage page{};
  NodePorts ports{};
};

struct ClientView {
  std::vector<JointCause> findings{};
  /// The ports of the VIPs that have answered another node, and those that have not.
  std::vector<Endpoint> answering{}, unanswered{};
};

ClientView examine_as_client(std::span<const ServingNode> nodes, const ProbeAll &probe);

}  // namespace sempervivum::ctl
