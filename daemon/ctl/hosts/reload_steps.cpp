#include "daemon/ctl/hosts/reload_steps.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "base/format.hpp"
#include "daemon/api/control_records.hpp"
#include "daemon/api/fixed_texts.hpp"
#include "daemon/ctl/control/reload_remarks.hpp"
#include "daemon/ctl/hosts/cluster.hpp"
#include "daemon/ctl/hosts/node_survey.hpp"

namespace sempervivum::ctl {
namespace {

using Nodes = std::vector<std::size_t>;

/// The limit for the verdicts of one step. It covers the default delay_loop of a minute, with timeouts and retries.
constexpr std::chrono::seconds verdict_timeout{90};
/// The daemon allows a minute for reading the file, and a minute for a child process.
constexpr std::chrono::seconds node_reload_timeout{150};
/// A node that has just become master may lack its VIPs for a moment, so a problem counts only after this time.
constexpr std::chrono::seconds min_problem_time{1};
/// After a down interval a second master has appeared, and within this time its adverts have been noticed.
constexpr std::chrono::seconds second_master_time{2};
constexpr std::chrono::milliseconds node_poll_pause{250};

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

/// Stops the session with `if_silent`, and returns nothing, unless all nodes answer.
std::optional<std::vector<daemon::StatusPage>> read_pages(ReloadSession &session, const Nodes &nodes,
                                                          ClusterResult if_silent) {
  const auto runs = run_twice_if_needed(session, nodes, "show --json", ssh_timeout, RemoteShells::AtSignal::give_up);
  std::vector<daemon::StatusPage> pages;
  for (const auto &[index, run] : std::views::zip(nodes, runs)) {
    auto node = surveyed_node(session.hosts[index], run);
    if (node.page)
      pages.push_back(std::move(*node.page));
    else
      session.stop(if_silent, base::format("{} {}", node.host.name, why_unavailable(node)));
  }
  return pages.size() == nodes.size() ? std::optional{std::move(pages)} : std::nullopt;
}

/// Shows that all connections work, just before the nodes are told to reload.
void renew_pages(ReloadSession &session, const Nodes &nodes) {
  auto pages = read_pages(session, nodes, ClusterResult::no_answer);
  for (std::size_t at = 0; pages && at < nodes.size(); ++at) {
    const auto &page = session.planned[nodes[at]].page = std::move((*pages)[at]);
    if (const auto why = why_not_reloadable(page); !why.empty())
      session.stop(ClusterResult::no_answer, base::format("{} {}", session.hosts[nodes[at]].name, why));
  }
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

/// Watches the nodes of one step after their reload, until it is known whether they work.
class StepWatch {
 public:
  /// `election_time` is 0 unless the adverts have changed.
  StepWatch(ReloadSession &session, const Nodes &nodes, daemon::ChangedChecks checks, base::Duration election_time)
      : session_{session}, nodes_{nodes}, checks_{std::move(checks)}, election_time_{election_time} {}

  void run() {
    while (update() && !is_decided() && elapsed() < verdict_timeout) {
      announce_wait();
      session_.shells.pause(node_poll_pause);
    }
    if (!session_.has_stopped()) conclude();
  }

 private:
  base::Duration elapsed() const { return base::Clock::now() - began_; }
  bool is_settled() const { return std::ranges::all_of(outcomes_, &ReloadOutcome::is_settled); }

  /// An election can give two masters for a moment, which a node then reports for another down interval.
  bool is_decided() const {
    if (!is_settled() || elapsed() < election_time_) return false;
    return !trouble_since_ || elapsed() - *trouble_since_ >= std::max<base::Duration>(min_problem_time, election_time_);
  }

  /// Returns false if a node does not answer, or a signal has arrived.
  bool update() {
    auto pages = read_pages(session_, nodes_, ClusterResult::node_lost);
    if (!pages) return false;
    outcomes_.clear();
    std::vector<NodeAnswer> answers;
    for (const auto &[index, page] : std::views::zip(nodes_, *pages)) {
      const auto &outcome = outcomes_.emplace_back(evaluate_reload(session_.planned[index], checks_, page, elapsed()));
      auto &node = session_.report.nodes[index];
      node.checks = outcome.checks;
      node.critical = outcome.critical;
      node.still_critical = outcome.still_critical;
      answers.push_back({node.node, std::move(page)});
    }
    splits_.clear();
    for (const auto &vip : join(answers))
      if (std::ranges::count_if(vip.roles,
                                [](const auto &role) { return role && role->state == vrrp::State::master; }) > 1)
        splits_.push_back(base::format("{}: {}", vip.address, vip.verdict));
    if (splits_.empty() && std::ranges::all_of(outcomes_, [](const auto &one) { return one.critical.empty(); }))
      trouble_since_.reset();
    else if (!trouble_since_)
      trouble_since_ = elapsed();
    return true;
  }

  void announce_wait() {
    if (std::exchange(is_announced_, true)) return;
    if (election_time_ > base::Duration::zero())
      session_.show(base::format("watching for a second master for {:.0f} s\n", base::in_seconds(election_time_)));
    else if (!is_settled())
      session_.show(nodes_.front(), base::format("waiting up to {} s for its {}", verdict_timeout.count(),
                                                 checks_.empty() ? "instances" : "checks"));
  }

  void show_outcome(std::size_t node, const ReloadOutcome &outcome) const {
    session_.show(node, warning_lines(check_lines(outcome)));
    const auto passed = std::ranges::count(outcome.checks, CheckState::passed, &CheckOutcome::state);
    if (passed > 0 && passed == std::ssize(outcome.checks)) session_.show(node, "its new and changed checks pass");
    for (const auto &line : problem_lines(outcome.still_critical))
      session_.show(node, "warning: it is still CRITICAL: " + line);
  }

  void conclude() {
    if (!splits_.empty()) session_.stop(ClusterResult::two_masters, splits_.front());
    for (std::size_t at = 0; at < nodes_.size(); ++at) {
      const auto &outcome = outcomes_[at];
      const auto &name = session_.hosts[nodes_[at]].name;
      show_outcome(nodes_[at], outcome);
      const bool is_split =
          std::ranges::contains(outcome.critical, daemon::ProblemKind::split_brain, &daemon::Problem::kind);
      for (const auto &line : problem_lines(outcome.critical))
        session_.stop(is_split ? ClusterResult::two_masters : ClusterResult::node_critical,
                      base::format("{} is CRITICAL with the new file: {}", name, line));
      if (outcome.critical.empty() && !outcome.is_settled())
        session_.stop(ClusterResult::no_verdict,
                      base::format("After {} s it is still unknown whether {} works.", verdict_timeout.count(), name));
    }
  }

  ReloadSession &session_;
  const Nodes &nodes_;
  daemon::ChangedChecks checks_;
  base::Duration election_time_;
  base::Instant began_ = base::Clock::now();
  std::vector<ReloadOutcome> outcomes_;
  /// A line for each VIP that has two masters among the nodes.
  std::vector<std::string> splits_;
  /// The value of elapsed() since which there has been a critical problem or a split.
  std::optional<base::Duration> trouble_since_;
  bool is_announced_ = false;
};

/// A node that has become CRITICAL is harmless only if another one can hold its VIPs.
void report_lost_vips(ReloadSession &session) {
  auto pages = read_pages(session, session.all_nodes(), ClusterResult::node_lost);
  if (!pages) return;
  std::vector<NodeAnswer> answers;
  for (auto &page : *pages) answers.push_back({session.hosts[answers.size()].name, std::move(page)});
  std::vector<std::string> lost;
  for (const auto &vip : join(answers))
    if (std::ranges::all_of(vip.roles, [](const auto &role) { return !role || role->state == vrrp::State::fault; }))
      lost.push_back(vip.address);
  if (lost.empty()) return;
  session.stop(ClusterResult::no_master,
               base::format("None of these nodes holds {}: each is in FAULT or in maintenance.", name_list(lost)));
  session.report.result = ClusterResult::no_master;
}

}  // namespace

void run_steps(ReloadSession &session, const ReloadOrder &order) {
  auto election_time = longest_down_interval(session.planned);
  if (election_time > base::Duration::zero())
    election_time = std::min<base::Duration>(election_time + second_master_time, verdict_timeout);
  for (std::size_t step = 0; step < order.steps.size() && !session.has_stopped(); ++step) {
    const auto &nodes = order.steps[step];
    renew_pages(session, nodes);
    if (!session.has_stopped()) reload_nodes(session, nodes);
    if (!session.has_stopped())
      StepWatch{session, nodes, checks_to_watch(session.planned, order, step), election_time}.run();
  }
  const auto is_reloaded = [](const NodeReload &node) { return node.state == NodeState::reloaded; };
  if (session.report.result == ClusterResult::node_critical && std::ranges::all_of(session.report.nodes, is_reloaded))
    report_lost_vips(session);
}

}  // namespace sempervivum::ctl
