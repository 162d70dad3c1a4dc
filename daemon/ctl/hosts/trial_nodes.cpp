#include "daemon/ctl/hosts/trial_nodes.hpp"

#include <algorithm>
#include <random>
#include <ranges>

#include "daemon/ctl/hosts/step_watch.hpp"

namespace sempervivum::ctl {

using daemon::TrialAction;

static_assert(2 * node_request_timeout < daemon::trial_lease);

TrialNodes::TrialNodes(ReloadSession &session)
    : session_{session}, id_{std::random_device{}() | 1U}, nodes_(session.hosts.size(), Node{{{}, true}}) {
  // A slow login would let the leases of the other nodes end.
  session.shells.set_login_time({});
}

std::vector<NodeResult> TrialNodes::ask(const NodeRequest &request, TrialAction action,
                                        std::span<const std::size_t> chosen, base::Duration limit) {
  std::vector requests(nodes_.size(), request);
  for (std::size_t node = 0; node < nodes_.size(); ++node) {
    // A renewal whose reply is lost would move the end of a lease on which the command relies.
    const auto otherwise = nodes_[node].last.is_reached ? TrialAction::renew : TrialAction::query;
    requests[node].trial = {id_, std::ranges::contains(chosen, node) ? action : otherwise};
  }
  auto results =
      ask_nodes(session_.shells, session_.invocation, session_.hosts, requests, limit, RemoteShells::AtSignal::finish);
  for (const auto &[node, result] : std::views::zip(nodes_, results)) {
    if (node.last.is_reached) node.silent_since = result.asked_at;
    node.last = result;
  }
  return results;
}

bool TrialNodes::complete(const NodeRequest &request, TrialAction action, std::span<const std::size_t> chosen) {
  const auto end = base::Clock::now() + node_reload_timeout;
  const bool is_undo = action == TrialAction::undo;
  const auto at_signal = is_undo ? RemoteShells::AtSignal::finish : RemoteShells::AtSignal::give_up;
  do {
    ask(request, action, chosen);
    const bool is_busy =
        std::ranges::any_of(nodes_, [](const Node &node) { return node.has_answered() && node.last.trial.is_busy; });
    const bool has_loss = !std::ranges::all_of(nodes_, &Node::has_answered);
    if (!is_busy || (has_loss && !is_undo) || session_.shells.is_interrupted(at_signal)) return true;
  } while (base::Clock::now() < end);
  return false;
}

std::optional<base::Instant> TrialNodes::end_of_lost_leases() const {
  std::optional<base::Instant> end;
  for (const auto &node : nodes_)
    if (!node.last.is_reached) end = std::max(end.value_or(node.lease_end()), node.lease_end());
  return end;
}

}  // namespace sempervivum::ctl
