/// The connections and the report that both phases of `keepalivedctl -H ... reload` use.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/ctl/common/invocation.hpp"
#include "daemon/ctl/hosts/node_client.hpp"
#include "daemon/ctl/hosts/reload_report.hpp"
#include "daemon/ctl/hosts/remote_shells.hpp"

namespace sempervivum::ctl {

/// `hosts`, `planned` and `report.nodes` have an entry for each node, and a node is its index in them.
class ReloadSession {
 public:
  explicit ReloadSession(const Invocation &given);

  const Invocation &invocation;
  RemoteShells shells{RemoteUse::change};
  std::vector<Host> hosts;
  std::vector<PlannedReload> planned;
  ClusterReload report;

  std::vector<std::size_t> all_nodes() const;
  /// Runs keepalivedctl with these words on the nodes, as root.
  std::vector<RemoteRun> run_ctl(std::span<const std::size_t> nodes, std::string_view words, base::Duration limit,
                                 RemoteShells::AtSignal at_signal = RemoteShells::AtSignal::give_up);
  /// These send a request to each node, and stop the session unless all answer.
  std::vector<NodeResult> ask_each(std::span<const NodeRequest> requests);
  std::vector<NodeResult> ask_all(const NodeRequest &request) { return ask_each(std::vector(hosts.size(), request)); }

  /// Prints text at once, unless the output is JSON.
  void show(std::string_view text) const;
  /// The same, with the node's name before each line.
  void show(std::size_t node, std::string_view text) const;

  /// Records why the command cannot go on. The first call decides the result.
  void stop(ClusterResult result, std::string reason);
  /// Returns whether stop() has been called, or a signal has arrived.
  bool has_stopped();
};

}  // namespace sempervivum::ctl
