#include "daemon/ctl/control/reload_outcome.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <ranges>
#include <set>
#include <span>
#include <string_view>
#include <utility>

#include "base/escape.hpp"
#include "base/format.hpp"
#include "daemon/api/health.hpp"

namespace sempervivum::ctl {
namespace {

using base::Unsettled;

/// A list shows this many entries.
constexpr std::size_t max_listed = 5;

CheckState tracker_state(const vrrp::TrackerStatus &tracker, double delay, double elapsed) {
  if (!tracker.ok || tracker.unsettled == Unsettled::untried || elapsed < delay) return CheckState::pending;
  if (tracker.unsettled == Unsettled::contradicted) return *tracker.ok ? CheckState::failing : CheckState::recovering;
  if (tracker.cannot_run) return CheckState::not_run;
  if (!tracker.is_failing()) return CheckState::passed;
  const bool may_come_up = tracker.kind == vrrp::TrackKind::bfd && elapsed < base::in_seconds(session_setup_time);
  return may_come_up ? CheckState::pending : CheckState::failed;
}

CheckOutcome tracker_outcome(const vrrp::TrackerStatus &tracker, double delay, double elapsed) {
  CheckOutcome outcome{.name = tracker.name, .state = tracker_state(tracker, delay, elapsed), .kind = tracker.kind};
  if (outcome.state == CheckState::failed) outcome.why = tracker.why;
  if (outcome.state == CheckState::not_run) outcome.why = tracker.cannot_run.value_or("");
  return outcome;
}

CheckOutcome server_outcome(const daemon::ServiceReport &service, const daemon::ServerReport &server) {
  auto name = base::format("{} of {}", server.server, service.service);
  if (server.unsettled == Unsettled::suspended)
    return {std::move(name), CheckState::not_run, "ha_suspend runs it only on the node that has the VIP"};
  if (server.unsettled == Unsettled::untried) return {std::move(name), CheckState::pending};
  if (server.unsettled == Unsettled::contradicted) return {std::move(name), CheckState::failing};
  if (server.not_checked) return {std::move(name), CheckState::not_run, server.not_checked->why};
  if (server.failed_checks > 0) return {std::move(name), CheckState::failed, server.why};
  return {std::move(name), CheckState::passed};
}

/// An instance stays in FAULT if the cause moves between it and its sync group.
daemon::ProblemKind comparable_kind(const daemon::Problem &problem) {
  return problem.kind == daemon::ProblemKind::group_fault ? daemon::ProblemKind::fault : problem.kind;
}

class OutcomeBuilder {
 public:
  OutcomeBuilder(const PlannedReload &planned, const daemon::ChangedChecks &checks, const daemon::StatusPage &after,
                 base::Duration elapsed)
      : before_{planned.page}, after_{after}, elapsed_{base::in_seconds(elapsed)} {
    for (const auto &one : checks.trackers) delays_.emplace(TrackerKey{one.kind, one.name}, one.delay);
    for (const auto &one : checks.servers) servers_.emplace(one.service, one.server);
    for (const auto &one : planned.preview.instances)
      if (one.change != daemon::Change::removed) former_names_.emplace(one.name, former_name(one));
    for (const auto &one : before_.instances) former_instances_.emplace(one.name, &one);
    for (const auto &one : before_.services) former_services_.emplace(one.service, &one);
  }

  ReloadOutcome build() {
    outcome_.is_incomplete = after_.reload.at == before_.reload.at ||
                             !std::ranges::all_of(after_.processes, &daemon::ProcessReport::started);
    add_new_problems(daemon::daemon_health(before_), daemon::daemon_health(after_));
    // A stop is no problem for `health`, but many checks stop keepalived when they fail, and then exit with 0.
    if (after_.daemon.stopping) add_critical(daemon::ProblemKind::other, "keepalived is stopping");
    for (const auto &instance : after_.instances) add_instance(instance);
    for (auto &[key, check] : trackers_) outcome_.checks.push_back(std::move(check));
    for (const auto &service : after_.services) add_service(service);
    return std::move(outcome_);
  }

 private:
  using TrackerKey = std::pair<vrrp::TrackKind, std::string_view>;

  /// Returns whether there are any.
  bool add_new_problems(const daemon::Health &before, const daemon::Health &after) {
    const auto count = outcome_.critical.size();
    for (const auto &problem : after.problems) {
      const auto is_same = [&](const daemon::Problem &old) {
        return old.level == problem.level && comparable_kind(old) == comparable_kind(problem);
      };
      if (problem.level != daemon::HealthLevel::critical) continue;
      auto &list = std::ranges::any_of(before.problems, is_same) ? outcome_.still_critical : outcome_.critical;
      list.push_back(problem);
    }
    return outcome_.critical.size() > count;
  }

  void add_critical(daemon::ProblemKind kind, std::string text, base::Omittable<std::string> subject = {}) {
    outcome_.critical.push_back({daemon::HealthLevel::critical, std::move(text), kind});
    outcome_.critical.back().subject = std::move(subject);
  }

  const vrrp::InstanceStatus *former_instance(const vrrp::InstanceStatus &instance) const {
    const auto changed = former_names_.find(instance.name);
    const auto found = former_instances_.find(changed == former_names_.end() ? instance.name : changed->second);
    return found == former_instances_.end() ? nullptr : found->second;
  }

  /// Returns a changed tracker that has failed and has no weight, or null.
  const vrrp::TrackerStatus *add_trackers(const vrrp::InstanceStatus &instance) {
    const vrrp::TrackerStatus *fault = nullptr;
    for (const auto &tracker : instance.tracked) {
      const auto changed = delays_.find({tracker.kind, tracker.name});
      if (changed == delays_.end()) continue;
      const auto check = tracker_outcome(tracker, changed->second, elapsed_);
      if (check.state == CheckState::failed && tracker.weight == 0) fault = &tracker;
      auto &worst = trackers_.emplace(changed->first, check).first->second;
      if (check.state > worst.state) worst = check;
    }
    return fault;
  }

  void add_instance(const vrrp::InstanceStatus &instance) {
    const auto *former = former_instance(instance);
    const auto before = former == nullptr ? daemon::Health{} : daemon::instance_health(before_, *former);
    const auto after = daemon::instance_health(after_, instance);
    const auto *fault = add_trackers(instance);
    if (add_new_problems(before, after)) return;
    if (fault != nullptr)
      return add_critical(daemon::ProblemKind::fault,
                          base::format("{} cannot become master while {} fails", instance.name, fault->name),
                          {fault->name});
    // `health` reports this only for a master, and then the VIP is lost already.
    if (instance.without_vip == vrrp::WithoutVip::unexplained && former != nullptr && !former->without_vip)
      return add_critical(daemon::ProblemKind::no_vip, instance.name + " has no VIP configured");
    if (former != nullptr && before.ready && !after.ready) outcome_.has_waiting_instance = true;
  }

  void add_service(const daemon::ServiceReport &service) {
    bool has_failed_check = false;
    for (const auto &server : service.servers) {
      if (!servers_.contains({service.service, server.server})) continue;
      if (outcome_.checks.emplace_back(server_outcome(service, server)).state == CheckState::failed)
        has_failed_check = true;
    }
    const auto former = former_services_.find(service.service);
    const bool starts_anew = former == former_services_.end() || has_failed_check;
    add_new_problems(starts_anew ? daemon::Health{} : daemon::service_health(before_, *former->second),
                     daemon::service_health(after_, service));
  }

  const daemon::StatusPage &before_;
  const daemon::StatusPage &after_;
  double elapsed_;
  std::map<TrackerKey, double> delays_;
  std::set<std::pair<std::string_view, std::string_view>> servers_;
  std::map<std::string_view, std::string> former_names_;
  std::map<std::string_view, const vrrp::InstanceStatus *> former_instances_;
  std::map<std::string_view, const daemon::ServiceReport *> former_services_;
  std::map<TrackerKey, CheckOutcome> trackers_;
  ReloadOutcome outcome_;
};

std::string check_line(const CheckOutcome &check, std::string_view program) {
  const auto subject = base::format("the check {}{}", check.kind ? "" : "of ", check.name);
  const auto why = check.why.empty() ? "" : ": " + check.why;
  const auto hint = check.kind == vrrp::TrackKind::script && !program.empty()
                        ? base::format("; '{} try {}' shows its output", program, base::for_shell(check.name))
                        : "";
  switch (check.state) {
    case CheckState::not_run: return base::format("{} does not run here{}", subject, why);
    case CheckState::recovering: return subject + " passes, and counts as failed until `rise` is reached";
    case CheckState::failing:
      return base::format("{} has failed, and will count if it goes on failing{}", subject, hint);
    case CheckState::failed: return base::format("{} fails{}{}", subject, why, hint);
    case CheckState::pending: return subject + " has no result yet";
    case CheckState::passed: break;
  }
  return subject + " passes";
}

std::vector<std::string> first_lines(std::vector<std::string> lines, std::string_view what) {
  if (const auto count = lines.size(); count > max_listed + 1) {
    lines.resize(max_listed);
    lines.push_back(base::format("and {} more {}", count - max_listed, what));
  }
  return lines;
}

}  // namespace

bool ReloadOutcome::has(CheckState state) const { return std::ranges::contains(checks, state, &CheckOutcome::state); }

bool ReloadOutcome::has_verdicts() const {
  return has_first_results() && !has(CheckState::failing) && !has(CheckState::recovering);
}

bool ReloadOutcome::has_failure() const {
  return !critical.empty() || has(CheckState::failing) || has(CheckState::failed);
}

ReloadOutcome evaluate_reload(const PlannedReload &planned, const daemon::ChangedChecks &checks,
                              const daemon::StatusPage &after, base::Duration elapsed) {
  return OutcomeBuilder{planned, checks, after, elapsed}.build();
}

std::vector<std::string> changed_adverts(const daemon::ReloadPreview &preview) {
  std::vector<std::string> names;
  for (const auto &change : preview.instances)
    if (change.keeps_peers != true) names.push_back(change.name);
  return names;
}

std::vector<const daemon::InstancePreview *> instances_with_election(const daemon::ReloadPreview &preview) {
  std::set<std::string_view> released;
  for (const auto &change : preview.instances) released.insert_range(change.lost_addresses);
  const auto is_released = [&](const std::string &address) { return released.contains(address); };
  std::vector<const daemon::InstancePreview *> found;
  for (const auto &change : preview.instances)
    if (change.election > 0 &&
        (change.replaces ? change.keeps_peers != true : std::ranges::any_of(change.new_addresses, is_released)))
      found.push_back(&change);
  return found;
}

std::string former_name(const daemon::InstancePreview &change) {
  return change.was.value_or(change.replaces.value_or(""));
}

std::vector<std::string> check_lines(const ReloadOutcome &outcome, std::string_view program) {
  std::vector<std::string> lines;
  using enum CheckState;
  for (const auto state : {failed, failing, not_run, recovering, pending}) {
    std::vector<std::string> checks;
    for (const auto &check : outcome.checks)
      if (check.state == state) checks.push_back(check_line(check, program));
    std::ranges::move(first_lines(std::move(checks), "such checks"), std::back_inserter(lines));
  }
  return lines;
}

std::vector<std::string> problem_lines(const std::vector<daemon::Problem> &problems) {
  return first_lines(problems | std::views::transform(&daemon::Problem::text) | std::ranges::to<std::vector>(),
                     "problems");
}

std::string name_list(const std::vector<std::string> &names) {
  if (names.size() <= max_listed + 1) return base::join(names, ", ");
  return base::format("{} and {} more", base::join(std::span{names}.first(max_listed), ", "),
                      names.size() - max_listed);
}

}  // namespace sempervivum::ctl
