/// Finds out whether a VIP stays on a master whose checks fail, although a backup is healthy. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "vrrp/dump/instance_status.hpp"

namespace sempervivum::ctl {

/// The instance that one node has for a VIP.
struct NodeInstance {
  const std::string &host;
  const vrrp::InstanceStatus &status;
  /// The node's clock when it took the status, in seconds since 1970.
  double time = 0;
};

/// Returns why no healthy backup takes over, such as "lb2 has nopreempt". Returns nothing if the master's checks pass,
/// if no backup is known to be healthier, or if one is about to take over.
///
/// A backup is healthier if it passes a check that the master fails, and fails none that the master passes.
std::optional<std::string> why_vip_stays(const NodeInstance &master, const std::vector<NodeInstance> &others);

}  // namespace sempervivum::ctl
