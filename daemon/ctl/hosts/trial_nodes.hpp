/// The nodes of a trial (daemon/api/reload_trial.hpp), and what each has replied last.
///
/// Each request goes to all nodes and renews their leases. So if the command dies, all nodes return at the same time.
/// No request takes longer than half a lease, and the first signal does not cut one short.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "daemon/ctl/hosts/reload_session.hpp"

namespace sempervivum::ctl {

class TrialNodes {
 public:
  struct Node {
    NodeResult last{};
    /// When the first of the requests was sent that keepalivedctl has not answered. Its lease has begun no later.
    base::Instant silent_since{};

    bool has_answered() const { return last.failure.empty(); }
    bool is_in(daemon::TrialPhase phase) const { return has_answered() && last.trial.phase == phase; }
    base::Instant lease_end() const { return silent_since + daemon::trial_lease; }
  };

  explicit TrialNodes(ReloadSession &session);

  const std::vector<Node> &all() const { return nodes_; }
  const Node &operator[](std::size_t node) const { return nodes_[node]; }

  /// Sends `request` to all nodes, with `action` for those in `chosen` and a renewal for the others.
  std::vector<NodeResult> ask(const NodeRequest &request, daemon::TrialAction action = daemon::TrialAction::renew,
                              std::span<const std::size_t> chosen = {}, base::Duration limit = node_request_timeout);
  /// Repeats ask() until no node that answers is busy. Returns false if that has taken too long. Unless the action is
  /// an undo, it also ends at a signal, and when a node does not answer.
  bool complete(const NodeRequest &request, daemon::TrialAction action, std::span<const std::size_t> chosen);

  /// Returns the time at which the last of the nodes that cannot be reached has returned by itself, if there is one.
  std::optional<base::Instant> end_of_lost_leases() const;

 private:
  ReloadSession &session_;
  std::uint32_t id_;
  std::vector<Node> nodes_;
};

}  // namespace sempervivum::ctl
