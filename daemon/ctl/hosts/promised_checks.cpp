// The third promise: no check that passed fails, and no node has a new critical problem.

#include <algorithm>
#include <ranges>
#include <set>

#include "base/format.hpp"
#include "daemon/ctl/hosts/promises.hpp"

namespace sempervivum::ctl {
namespace {

using daemon::ProblemKind;
using vrrp::TrackerStatus;
using Trackers = std::map<std::pair<vrrp::TrackKind, std::string_view>, const TrackerStatus *>;

/// A node reports a second master, or the lack of one, for a master down interval after an election.
constexpr std::chrono::seconds min_election_tolerance{5};

bool has_failed(const TrackerStatus &tracker) {
  return tracker.cannot_run || (tracker.ok == false && !tracker.unsettled);
}

/// A script has had its `fall` already, and one that fails only on the master passes again when the VIP has left.
base::Duration tolerance_of(vrrp::TrackKind kind) {
  if (kind == vrrp::TrackKind::script) return {};
  return kind == vrrp::TrackKind::bfd ? session_setup_time : breach_tolerance;
}

/// A tracker that fails for one instance counts as failed.
Trackers trackers_on(const daemon::StatusPage &page) {
  Trackers all;
  for (const auto &instance : page.instances)
    for (const auto &tracker : instance.tracked)
      if (auto &known = all[{tracker.kind, tracker.name}]; known == nullptr || has_failed(tracker)) known = &tracker;
  return all;
}

class CheckJudge {
 public:
  CheckJudge(const Baseline &before, const Moment &now, Judgement &judgement)
      : before_{before}, now_{now}, judgement_{judgement}, out_{now, judgement} {
    for (const auto &node : now.nodes) trackers_.push_back(trackers_on(node.page));
  }

  void run() {
    judgement_.outcomes.resize(now_.nodes.size());
    for (std::size_t node = 0; node < now_.nodes.size(); ++node) {
      const auto former = trackers_on(before_.planned[node].page);
      for (const auto &[key, tracker] : trackers_[node])
        if (has_failed(*tracker)) judge_failure(node, *tracker, former.contains(key) ? former.at(key) : nullptr);
      if (const auto reloaded_at = now_.nodes[node].reloaded_at) judge_reload(node, now_.time - *reloaded_at, former);
    }
    judge_roles();
  }

 private:
  /// A role check that passes on a standby would give that node the VIP.
  void judge_roles() {
    std::map<std::string_view, std::ptrdiff_t> allowed;
    for (const auto &node : before_.planned)
      for (const auto &[key, tracker] : trackers_on(node.page)) allowed[key.second] += tracker->primary ? 1 : 0;
    std::map<std::string_view, std::vector<std::string>> primaries;
    for (const auto &[name, trackers] : std::views::zip(before_.names, trackers_))
      for (const auto &[key, tracker] : trackers)
        if (tracker->primary && !tracker->unsettled) primaries[key.second].push_back(name);
    for (const auto &[check, names] : primaries)
      if (std::ssize(names) > std::max<std::ptrdiff_t>(1, allowed[check]))
        out_.breach(ClusterResult::check_fails,
                    base::format("the role check {} passes on {}", check, base::join(names, " and ")));
  }

  bool fails_everywhere(const TrackerStatus &tracker) const {
    return std::ranges::all_of(trackers_, [&](const Trackers &all) {
      const auto found = all.find({tracker.kind, tracker.name});
      return found == all.end() || has_failed(*found->second);
    });
  }

  void judge_failure(std::size_t node, const TrackerStatus &tracker, const TrackerStatus *former) {
    if (former != nullptr && has_failed(*former)) return;
    const bool is_new = former == nullptr || !former->ok;
    // During a switchover a role check may pass nowhere for a moment.
    const base::Duration tolerance = tracker.tells_role() ? breach_tolerance : tolerance_of(tracker.kind);
    const auto report = [&](std::string_view where) {
      const auto why = tracker.cannot_run.value_or(tracker.why);
      const auto text =
          base::format("the check {} {} {}", tracker.name, tracker.cannot_run ? "cannot run" : "fails", where);
      out_.breach(ClusterResult::check_fails, why.empty() ? text : base::format("{}: {}", text, why), tolerance, text);
    };
    // A role check fails on each standby, and a new check may be one.
    if (tracker.cannot_run || (!is_new && !tracker.tells_role()))
      report("on " + before_.names[node]);
    else if ((!is_new || now_.is_last_step) && !tracker.only_lowers_priority() && fails_everywhere(tracker))
      report("on all nodes");
  }

  /// Returns whether the node's own edit changes a check that has failed there before.
  bool has_failed_before(std::size_t node, const std::string &name, const Trackers &former) const {
    const auto &checks = before_.planned[node].preview.checks;
    return checks && std::ranges::any_of(checks->trackers, [&](const daemon::ChangedTracker &one) {
             const auto found = former.find({one.kind, one.name});
             return one.name == name && found != former.end() && has_failed(*found->second);
           });
  }

  void judge_reload(std::size_t node, base::Duration elapsed, const Trackers &former) {
    const auto &name = before_.names[node];
    auto &outcome = judgement_.outcomes[node] =
        evaluate_reload(before_.planned[node], checks_, now_.nodes[node].page, elapsed);
    std::erase_if(outcome.critical, [&](const daemon::Problem &problem) {
      return problem.kind == ProblemKind::fault && problem.subject && has_failed_before(node, *problem.subject, former);
    });
    judge_servers(node, outcome);
    if (!outcome.has_verdicts()) return out_.await("the checks of " + name);
    if (!outcome.is_settled()) out_.await("the instances of " + name);
    const auto after_election =
        std::max<base::Duration>(min_election_tolerance, second_master_watch_time(before_.planned));
    for (const auto &problem : outcome.critical) {
      const bool is_split = problem.kind == ProblemKind::split_brain;
      base::Duration tolerance = breach_tolerance;
      if (problem.kind == ProblemKind::fault && outcome.has(CheckState::failed)) tolerance = {};
      if (is_split || problem.kind == ProblemKind::no_master) tolerance = after_election;
      out_.breach(is_split ? ClusterResult::two_masters : ClusterResult::node_critical,
                  base::format("{} is CRITICAL: {}", name, problem.text), tolerance,
                  base::format("{} {} {}", name, record::to_text(problem.kind), problem.instance.value_or("")));
    }
  }

  /// Only changed checks count, because some server of a large director fails at any time.
  void judge_servers(std::size_t node, const ReloadOutcome &outcome) {
    if (!outcome.has(CheckState::failed)) return;
    const auto &planned = before_.planned[node];
    std::set<std::string> passed;
    for (const auto &check : evaluate_reload(planned, checks_, planned.page, {}).checks)
      if (!check.kind && check.state == CheckState::passed) passed.insert(check.name);
    for (const auto &check : outcome.checks) {
      if (check.kind || check.state != CheckState::failed || !passed.contains(check.name)) continue;
      const auto text = base::format("the check of {} fails on {}", check.name, before_.names[node]);
      out_.breach(ClusterResult::check_fails, base::format("{}: {}", text, check.why), breach_tolerance, text);
    }
  }

  const Baseline &before_;
  const Moment &now_;
  Judgement &judgement_;
  JudgementBuilder out_;
  daemon::ChangedChecks checks_ = changed_checks(before_.planned);
  std::vector<Trackers> trackers_;
};

}  // namespace

void judge_checks(const Baseline &before, const Moment &now, Judgement &judgement) {
  CheckJudge{before, now, judgement}.run();
}

}  // namespace sempervivum::ctl
