#include "vrrp/engine/changed_trackers.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "vrrp/engine/reload_preview.hpp"
#include "vrrp/plan/plan_diff.hpp"

namespace sempervivum::vrrp {
namespace {

using TrackerKey = std::pair<TrackKind, std::string_view>;

/// Adds the definitions of `after` that are new, or for which `is_alike` returns false.
template <class Definition, class IsAlike>
void add_redefined(TrackKind kind, const std::vector<Definition> &before, const std::vector<Definition> &after,
                   IsAlike is_alike, std::set<TrackerKey> &keys) {
  std::map<std::string_view, const Definition *> running;
  for (const auto &one : before) running.emplace(one.name, &one);
  for (const auto &one : after)
    if (const auto found = running.find(one.name); found == running.end() || !is_alike(*found->second, one))
      keys.emplace(kind, one.name);
}

std::set<TrackerKey> redefined_trackers(const Plan &before, const Plan &after) {
  const auto is_same_run = [](const ScriptPlan &old, const ScriptPlan &fresh) {
    return is_same_script(old.command, fresh.command) && old.timeout == fresh.timeout;
  };
  const auto is_same_file = [](const FilePlan &old, const FilePlan &fresh) { return old.path == fresh.path; };
  const auto is_same_neighbor = [](const SessionPlan &old, const SessionPlan &fresh) {
    return old.neighbor == fresh.neighbor;
  };
  std::set<TrackerKey> keys;
  add_redefined(TrackKind::script, before.scripts, after.scripts, is_same_run, keys);
  add_redefined(TrackKind::file, before.trackers.files, after.trackers.files, is_same_file, keys);
  add_redefined(TrackKind::process, before.trackers.processes, after.trackers.processes, std::equal_to{}, keys);
  add_redefined(TrackKind::bfd, before.trackers.sessions, after.trackers.sessions, is_same_neighbor, keys);
  return keys;
}

bool has_rule(const InstancePlan &instance, const TrackRule &rule) {
  return std::ranges::any_of(instance.trackers_of(rule.kind), [&](const TrackRule &one) {
    return one.name == rule.name && one.weight == rule.weight && one.reverse == rule.reverse;
  });
}

base::Duration delay_of(const TrackerKey &key, const Plan &plan) {
  const auto &processes = plan.trackers.processes;
  const auto found = std::ranges::find(processes, key.second, &ProcessPlan::name);
  if (key.first != TrackKind::process || found == processes.end()) return {};
  return std::max(found->fork_delay, found->terminate_delay);
}

}  // namespace

std::vector<TrackerChange> changed_trackers(const Plan &before, const Plan &after) {
  const auto redefined = redefined_trackers(before, after);
  std::set<TrackerKey> keys;
  for (const auto &instance : after.instances)
    for (const auto &rule : instance.trackers)
      if (redefined.contains({rule.kind, rule.name})) keys.emplace(rule.kind, rule.name);
  for (const auto &change : preview_reload(before, after)) {
    if (change.after == nullptr || change.predecessor() == nullptr) continue;
    for (const auto &rule : change.after->trackers)
      if (!has_rule(*change.predecessor(), rule)) keys.emplace(rule.kind, rule.name);
  }
  std::vector<TrackerChange> changes;
  changes.reserve(keys.size());
  for (const auto &key : keys) changes.push_back({key.first, std::string{key.second}, delay_of(key, after)});
  return changes;
}

}  // namespace sempervivum::vrrp
