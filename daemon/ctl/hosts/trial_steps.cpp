// keepalivedctl -H reload: tries the edit step by step, and then confirms it or undoes it.

#include <algorithm>
#include <cmath>
#include <ranges>
#include <utility>

#include "base/format.hpp"
#include "daemon/ctl/hosts/reload_steps.hpp"
#include "daemon/ctl/hosts/step_watch.hpp"
#include "daemon/ctl/hosts/trial_nodes.hpp"

namespace sempervivum::ctl {
namespace {

using daemon::TrialAction;
using daemon::TrialPhase;

/// After an undo, a check has to reach `rise` again, and a VIP may have to move back.
constexpr std::chrono::seconds recovery_tolerance{15};
/// After the end of its lease, a node needs a moment to reload and to become reachable again.
constexpr std::chrono::seconds self_undo_time{2};

NodeState state_after_restart(const daemon::StatusPage &page) {
  if (page.reload.undone) return NodeState::undone;
  return page.reload.file_is_newer ? NodeState::unknown : NodeState::reloaded;
}

class Trial {
 public:
  Trial(ReloadSession &session, const ReloadOrder &order, const Baseline &baseline)
      : session_{session}, order_{order}, baseline_{baseline} {}

  void run() {
    if (!store()) return cancel();
    for (const auto &step : order_.steps)
      if (!load(step) || !verify(step)) return undo();
    if (!confirm()) return undo();
    nodes_.ask({}, TrialAction::finish, all_);
    watch_.announce_after_splits();
  }

 private:
  const std::string &name(std::size_t node) const { return baseline_.names[node]; }

  /// Stops the session for a node that has left the trial. Returns whether the trial can go on.
  bool check_nodes(ClusterResult if_lost = ClusterResult::node_lost) {
    for (const auto node : all_)
      if (!nodes_[node].has_answered())
        session_.stop(if_lost, base::format("{} {}", name(node), nodes_[node].last.failure_text()));
      else if (nodes_[node].is_in(TrialPhase::none))
        session_.stop(if_lost, base::format("keepalived on {} has been restarted.", name(node)));
      else if (nodes_[node].is_in(TrialPhase::undone))
        session_.stop(if_lost,
                      base::format("{} has returned by itself, because it has not heard from this command for {} s.",
                                   name(node), daemon::trial_lease.count()));
    return !session_.has_stopped();
  }

  void complete(const NodeRequest &request, TrialAction action, std::span<const std::size_t> chosen) {
    if (nodes_.complete(request, action, chosen)) return;
    for (const auto node : all_)
      if (nodes_[node].last.trial.is_busy)
        session_.stop(ClusterResult::node_lost,
                      base::format("{} is still busy after {} s.", name(node), node_reload_timeout.count()));
  }

  bool store() {
    complete({.status = true}, TrialAction::store, all_);
    for (const auto node : all_) {
      const auto &reply = nodes_[node].last;
      if (!nodes_[node].has_answered() || reply.trial.is_busy) continue;
      if (reply.trial.phase == TrialPhase::not_stored)
        session_.stop(
            ClusterResult::not_stored,
            base::format("{} cannot store its running configuration for an undo: {}", name(node), reply.trial.why));
      else if (reply.trial.phase == TrialPhase::none)
        session_.stop(ClusterResult::busy, base::format("On {}, {}.", name(node), reply.trial.why));
      else if (std::abs(reply.page.reload.at.value_or(0) - baseline_.planned[node].page.reload.at.value_or(0)) > 0.01)
        session_.stop(ClusterResult::busy, name(node) + " has been reloaded since this command began.");
    }
    return !session_.has_stopped() && check_nodes(ClusterResult::no_answer);
  }

  void cancel() {
    const auto at_store = nodes_.all();
    // A node finishes only when it has stored its copy.
    if (std::ranges::any_of(at_store, [](const auto &node) { return node.last.trial.is_busy; })) nodes_.ask({});
    nodes_.ask({}, TrialAction::finish, all_);
    for (const auto &[before, node, report] : std::views::zip(at_store, nodes_.all(), session_.report.nodes)) {
      if (report.state == NodeState::unchanged) continue;
      // A node with a copy cannot know that no other one was reloaded. One without it would start with its files.
      if (!node.has_answered())
        report.state = before.is_in(TrialPhase::stored) ? NodeState::returning : NodeState::unknown;
      if (node.is_in(TrialPhase::undone)) report.state = NodeState::undone;
    }
  }

  bool load(const std::vector<std::size_t> &step) {
    complete({}, TrialAction::load, step);
    for (const auto node : step) {
      const auto &reply = nodes_[node].last.trial;
      for (const auto &problem : reply.problems) session_.show(node, problem);
      if (nodes_[node].is_in(TrialPhase::refused))
        session_.stop(ClusterResult::file_refused, base::format("{} has refused its file: {}", name(node), reply.why));
      if (!nodes_[node].is_in(TrialPhase::loaded) && !nodes_[node].is_in(TrialPhase::superseded)) continue;
      watch_.on_reloaded(node);
      session_.show(node, "reloaded");
    }
    return check_nodes();
  }

  /// Returns false unless all nodes have answered.
  bool read_nodes(std::vector<NodeNow> &now) {
    auto results = nodes_.ask({.status = true});
    if (!std::ranges::all_of(nodes_.all(), &TrialNodes::Node::has_answered)) return false;
    for (const auto &[node, result] : std::views::zip(now, results)) {
      node.ports = NodePorts{result};
      node.page = std::move(result.page);
    }
    return true;
  }

  /// A node that another program has reloaded runs the new file too, unless that has changed again.
  bool read_nodes_on_trial(std::vector<NodeNow> &now) {
    // A probe that was lost with its node has no result, so the node must not go unnoticed.
    if (!check_nodes()) return false;
    const bool has_pages = read_nodes(now);
    for (const auto node : all_) {
      if (!has_pages || !nodes_[node].is_in(TrialPhase::superseded) || nodes_[node].last.trial.is_busy) continue;
      watch_.on_reloaded(node);
      if (now[node].page.reload.ok == false)
        session_.stop(ClusterResult::node_lost,
                      name(node) + " has refused a reload that another program has asked for.");
    }
    return check_nodes();
  }

  ProbeResults probe(std::span<const Endpoint> endpoints) {
    return probe_from_nodes([this](const NodeRequest &request) { return nodes_.ask(request); }, endpoints);
  }

  bool verify(const std::vector<std::size_t> &step) {
    const bool is_last = &step == &order_.steps.back();
    const auto judgement = watch_.run(is_last);
    if (!judgement || !check_nodes()) return false;
    report_outcomes(session_, step, *judgement);
    stop_unless_kept(session_, *judgement);
    if (session_.has_stopped()) return false;
    if (!is_last) return true;
    auto &known = session_.report.not_verified;
    const auto count = known.size();
    for (const auto &vip : judgement->not_verified)
      if (!std::ranges::contains(known, vip)) known.push_back(vip);
    session_.show(not_verified_lines(std::span{known}.subspan(count)));
    return true;
  }

  /// Only the status of a daemon that has been restarted tells what it runs.
  void ask_restarted_nodes() {
    if (std::ranges::any_of(nodes_.all(), [](const auto &node) { return node.is_in(TrialPhase::none); }))
      nodes_.ask({.status = true});
  }

  bool confirm() {
    is_confirming_ = true;
    complete({}, TrialAction::confirm, all_);
    ask_restarted_nodes();
    const auto is_confirmed = [](const TrialNodes::Node &node) {
      return node.is_in(TrialPhase::confirmed) || node.is_in(TrialPhase::superseded) ||
             (node.is_in(TrialPhase::none) && state_after_restart(node.last.page) == NodeState::reloaded);
    };
    if (std::ranges::all_of(nodes_.all(), is_confirmed)) {
      for (auto &node : session_.report.nodes) node.state = NodeState::reloaded;
      return true;
    }
    if (!check_nodes()) return false;
    for (const auto node : all_)
      if (!is_confirmed(nodes_[node]))
        session_.stop(ClusterResult::not_stored,
                      base::format("{} cannot confirm the edit: {}", name(node), nodes_[node].last.trial.why));
    return false;
  }

  /// Repeats a request until all nodes are reached, or until `after` has passed since the leases of the lost ones
  /// ended.
  void await_lost_nodes(TrialAction action, std::span<const std::size_t> chosen, base::Duration after) {
    for (auto end = nodes_.end_of_lost_leases(); end; end = nodes_.end_of_lost_leases()) {
      const auto time_left = [&] { return *end + after - base::Clock::now(); };
      session_.shells.pause(std::min<base::Duration>(time_left(), node_poll_pause), RemoteShells::AtSignal::finish);
      if (time_left() <= base::Duration{} || session_.shells.is_interrupted(RemoteShells::AtSignal::finish)) return;
      // A round that is cut short must not make a node that answers count as lost.
      if (time_left() < self_undo_time && action != TrialAction::undo) continue;
      const auto limit = action == TrialAction::undo ? node_request_timeout : time_left();
      nodes_.ask({}, action, chosen, std::min<base::Duration>(limit, node_request_timeout));
    }
  }

  void undo() {
    session_.report.undone = true;
    // A node that cannot be reached keeps the new adverts until its lease ends, and the others have to agree with it.
    if (order_.mode == ReloadMode::together && nodes_.end_of_lost_leases()) {
      session_.show("waiting for the lease of the node that does not answer\n");
      await_lost_nodes(TrialAction::renew, {}, {});
    }
    session_.show("undoing the edit on all nodes\n");
    complete({}, TrialAction::undo, all_);
    if (nodes_.end_of_lost_leases()) {
      await_lost_nodes(TrialAction::undo, all_, self_undo_time);
      if (!nodes_.end_of_lost_leases()) complete({}, TrialAction::undo, all_);
    }
    ask_restarted_nodes();
    for (const auto node : all_) report_state(node);
    if (std::ranges::all_of(nodes_.all(), &TrialNodes::Node::has_answered)) watch_recovery();
  }

  void report_state(std::size_t node) {
    auto &state = session_.report.nodes[node].state;
    const auto &trial = nodes_[node].last.trial;
    if (state == NodeState::unchanged) return;
    if (!nodes_[node].has_answered() || trial.is_busy) {
      state = is_confirming_ ? NodeState::unknown : NodeState::returning;
      return;
    }
    state = trial.phase == TrialPhase::undone ? NodeState::undone : NodeState::reloaded;
    if (trial.phase == TrialPhase::none) state = state_after_restart(nodes_[node].last.page);
    if (trial.phase == TrialPhase::not_undone)
      session_.stop(session_.report.result, base::format("{} cannot undo the edit: {}", name(node), trial.why));
    if (trial.phase == TrialPhase::superseded)
      session_.stop(session_.report.result,
                    name(node) + " cannot undo the edit, because another program has reloaded it.");
  }

  /// The cluster has to keep the same promises with the old configuration, in which nothing has changed.
  void watch_recovery() {
    auto unchanged = baseline_;
    for (auto &node : unchanged.planned) node.preview = {.notifies = node.preview.notifies};
    const auto read = [this](std::vector<NodeNow> &now) { return read_nodes(now); };
    StepWatch recovery{session_, unchanged, {read, probe_all_}, recovery_tolerance};
    recovery.inherit_splits(watch_);
    const auto judgement = recovery.run(true);
    if (!judgement) return;
    recovery.announce_after_splits();
    for (const auto &breach : judgement->breaches | std::views::take(max_reported_breaches))
      session_.report.still_wrong.push_back(breach.text);
  }

  ReloadSession &session_;
  const ReloadOrder &order_;
  const Baseline &baseline_;
  std::vector<std::size_t> all_ = session_.all_nodes();
  TrialNodes nodes_{session_};
  ProbeAll probe_all_ = [this](std::span<const Endpoint> endpoints) { return probe(endpoints); };
  StepWatch watch_{
      session_, baseline_, {[this](std::vector<NodeNow> &now) { return read_nodes_on_trial(now); }, probe_all_}};
  /// A node that does not answer may have got the confirmation.
  bool is_confirming_ = false;
};

}  // namespace

void try_steps(ReloadSession &session, const ReloadOrder &order, const Baseline &baseline) {
  Trial{session, order, baseline}.run();
}

}  // namespace sempervivum::ctl
