// keepalivedctl -H reload --force. It needs only the documented commands on the nodes.

#include <algorithm>
#include <ranges>
#include <utility>

#include "base/format.hpp"
#include "daemon/api/control_records.hpp"
#include "daemon/api/fixed_texts.hpp"
#include "daemon/ctl/hosts/node_survey.hpp"
#include "daemon/ctl/hosts/reload_steps.hpp"
#include "daemon/ctl/hosts/step_watch.hpp"

namespace sempervivum::ctl {
namespace {

using Nodes = std::vector<std::size_t>;

/// Asks again if a command fails, because a lost connection is then opened anew.
std::vector<RemoteRun> run_twice_if_needed(ReloadSession &session, const Nodes &nodes, std::string_view words,
                                           base::Duration limit, RemoteShells::AtSignal at_signal) {
  auto runs = session.run_ctl(nodes, words, limit, at_signal);
  Nodes failed;
  std::vector<RemoteRun *> first_runs;
  for (const auto &[node, run] : std::views::zip(nodes, runs)) {
    if (run.status == exit_yes || run.status == exit_no) continue;
    failed.push_back(node);
    first_runs.push_back(&run);
  }
  auto second_runs = session.run_ctl(failed, words, limit, at_signal);
  for (const auto &[first, second] : std::views::zip(first_runs, second_runs)) *first = std::move(second);
  return runs;
}

/// Stops the session unless all nodes answer.
bool read_pages(ReloadSession &session, std::vector<NodeNow> &nodes) {
  const auto runs =
      run_twice_if_needed(session, session.all_nodes(), "show --json", ssh_timeout, RemoteShells::AtSignal::give_up);
  for (const auto &[host, run, now] : std::views::zip(session.hosts, runs, nodes)) {
    auto node = surveyed_node(host, run);
    if (node.page)
      now.page = std::move(*node.page);
    else
      session.stop(ClusterResult::node_lost, base::format("{} {}", host.name, why_unavailable(node)));
  }
  return !session.has_stopped();
}

/// A second reload of the same file changes nothing, so it is safe after a reply that was lost.
void reload_nodes(ReloadSession &session, const Nodes &nodes) {
  const auto runs =
      run_twice_if_needed(session, nodes, "reload --json", node_reload_timeout, RemoteShells::AtSignal::finish);
  for (const auto &[index, run] : std::views::zip(nodes, runs)) {
    auto &node = session.report.nodes[index];
    const auto reply = record::from_json<daemon::ReloadReply>(run.json());
    if (!reply) {
      node.state = NodeState::unknown;
      session.stop(ClusterResult::node_lost,
                   base::format("{} has not reported the result of its reload: {}", node.node, run.failure_reason()));
      continue;
    }
    for (const auto &problem : reply->problems) session.show(index, problem);
    if (std::ranges::contains(reply->problems, daemon::reload_cancelled_line)) {
      node.state = NodeState::unknown;
      session.stop(ClusterResult::node_lost, node.node + " has stopped during its reload.");
      continue;
    }
    if (!reply->ok) {
      session.stop(ClusterResult::file_refused, node.node + " has refused its file.");
      continue;
    }
    node.state = NodeState::reloaded;
    session.show(index, "reloaded");
  }
}

}  // namespace

void force_steps(ReloadSession &session, const ReloadOrder &order, const Baseline &baseline) {
  bool is_last = false;
  // The exit status still tells of a VIP without one holder, and of a node that has become CRITICAL.
  const auto is_reported = [&is_last](const Breach &breach) {
    return is_last && breach.result != ClusterResult::check_fails && breach.result != ClusterResult::port_closed;
  };
  const auto read_nodes = [&session](std::vector<NodeNow> &nodes) { return read_pages(session, nodes); };
  StepWatch watch{session, baseline, {read_nodes, {}, is_reported}, breach_tolerance};
  for (const auto &nodes : order.steps) {
    is_last = &nodes == &order.steps.back();
    reload_nodes(session, nodes);
    if (session.has_stopped()) return;
    for (const auto node : nodes) watch.on_reloaded(node);
    const auto judgement = watch.run(is_last);
    if (!judgement) return;
    report_outcomes(session, nodes, *judgement);
    if (is_last && !judgement->breaches.empty()) stop_unless_kept(session, *judgement);
  }
  watch.announce_after_splits();
}

}  // namespace sempervivum::ctl
