#include "daemon/ctl/hosts/failing_master.hpp"

#include <algorithm>
#include <set>

#include "base/clock.hpp"
#include "base/format.hpp"
#include "parser/check/tracked.hpp"

namespace sempervivum::ctl {
namespace {

/// After this many seconds a takeover is overdue, even if no cause is known.
constexpr double takeover_timeout = 60;

std::set<std::string> failing_checks(const vrrp::InstanceStatus &instance) {
  std::set<std::string> names;
  for (const auto &tracker : instance.tracked)
    if (tracker.ok == false) names.insert(tracker.name);
  return names;
}

bool is_healthier(const vrrp::InstanceStatus &backup, const std::set<std::string> &failing_on_master) {
  const auto is_unknown = [](const vrrp::TrackerStatus &tracker) { return !tracker.ok || tracker.cannot_run; };
  if (backup.state != vrrp::State::backup || backup.waits || !backup.dropped_trackers.empty() ||
      std::ranges::any_of(backup.tracked, is_unknown))
    return false;
  const auto failing = failing_checks(backup);
  return failing.size() < failing_on_master.size() && std::ranges::includes(failing_on_master, failing);
}

/// Returns for how many seconds the state and the results of the checks are known to have been as they are.
double unchanged_for(const NodeInstance &node) {
  auto since = node.status.since.value_or(node.time);
  for (const auto &tracker : node.status.tracked)
    since = std::max(since, tracker.since.value_or(tracker.ok == false ? node.time : since));
  return node.time - since;
}

/// Returns what keeps a backup from taking over. The list is empty while an ordinary failover is in progress.
std::vector<std::string> obstacles(const NodeInstance &master, const NodeInstance &backup) {
  const auto &status = backup.status;
  const auto own = status.priority.effective;
  const auto theirs = master.status.priority.effective;
  std::vector<std::string> found;
  if (own <= theirs)
    found.push_back(
        base::format("{} has priority {}, and {} still has {}", backup.host, own.value(), master.host, theirs.value()));
  if (status.nopreempt) found.push_back(backup.host + " has nopreempt");
  // The first advert with the lower priority may end the hold.
  if (status.held && status.master && status.master->priority == theirs)
    found.push_back(backup.host + " is held by a manual failover until 'failover --back'");
  if (!found.empty()) return found;
  if (status.preempt_delay > base::in_seconds(parser::max_ordinary_preempt_delay))
    return {base::format("{} waits for its preempt_delay of {:g} s", backup.host, status.preempt_delay)};
  if (std::min(unchanged_for(master), unchanged_for(backup)) < takeover_timeout) return {};
  if (status.group) return {base::format("{} has not taken over with its sync group {}", backup.host, *status.group)};
  return {backup.host + " has not taken over, although its priority is higher"};
}

}  // namespace

std::optional<std::string> why_vip_stays(const NodeInstance &master, const std::vector<NodeInstance> &others) {
  const auto failing = failing_checks(master.status);
  std::vector<std::string> reasons;
  for (const auto &backup : others) {
    if (!is_healthier(backup.status, failing)) continue;
    const auto found = obstacles(master, backup);
    if (found.empty()) return std::nullopt;
    reasons.insert(reasons.end(), found.begin(), found.end());
  }
  if (reasons.empty()) return std::nullopt;
  return base::join(reasons, "; ");
}

}  // namespace sempervivum::ctl
