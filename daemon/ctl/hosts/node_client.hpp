/// Sends requests to keepalivedctl on the nodes (daemon/ctl/node/request.hpp).
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "daemon/ctl/common/invocation.hpp"
#include "daemon/ctl/hosts/remote_shells.hpp"
#include "daemon/ctl/node/request.hpp"

namespace sempervivum::ctl {

struct NodeResult : NodeReply {
  /// keepalivedctl has replied. Otherwise `failure` says why it has not.
  bool is_reached = false;
  /// When the request was sent.
  base::Instant asked_at{};

  /// Returns the failure as the rest of a sentence that begins with the node's name.
  std::string failure_text() const { return (is_reached ? "does not answer: " : "cannot be reached: ") + failure; }
};

/// A node takes less than this for a request, unless that asks for `used_ports`, `former_peers` or `running_source`.
inline constexpr std::chrono::seconds node_request_timeout{7};
inline constexpr std::chrono::seconds slow_request_timeout{30};

/// Asks all hosts in parallel; `requests` has one entry for each. A request whose connection breaks at once is sent
/// again.
std::vector<NodeResult> ask_nodes(RemoteShells &shells, const Invocation &invocation, std::span<const Host> hosts,
                                  std::span<const NodeRequest> requests, base::Duration limit,
                                  RemoteShells::AtSignal at_signal = RemoteShells::AtSignal::give_up);

/// Sends one request to all nodes.
using AskAll = std::function<std::vector<NodeResult>(const NodeRequest &request)>;
using ProbeResults = std::map<Endpoint, ProbeResult>;
/// Returns a result for each of the endpoints.
using ProbeAll = std::function<ProbeResults(std::span<const Endpoint> endpoints)>;

/// Has every node probe the endpoints at other hosts, and returns the best result for each.
ProbeResults probe_from_nodes(const AskAll &ask, std::span<const Endpoint> endpoints, bool stays_on_link = false);

}  // namespace sempervivum::ctl
