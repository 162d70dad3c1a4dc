#include "vrrp/simulation/plan_index.hpp"

#include <algorithm>
#include <set>
#include <vector>

namespace sempervivum::simulation {
namespace {

template <class Tracker>
std::map<std::string_view, std::size_t> index_by_name(const std::vector<Tracker> &trackers) {
  std::map<std::string_view, std::size_t> indexes;
  for (std::size_t index = 0; index < trackers.size(); ++index) indexes.emplace(trackers[index].name, index);
  return indexes;
}

/// Returns the trackers of that kind that some instance of `part` uses, in their order.
template <class Tracker>
std::vector<Tracker> used_trackers(const std::vector<Tracker> &trackers,
                                   const std::map<std::string_view, std::size_t> &indexes, const vrrp::Plan &part,
                                   vrrp::TrackKind kind) {
  std::set<std::size_t> used;
  for (const auto &instance : part.instances)
    for (const auto &track : instance.trackers_of(kind))
      if (const auto found = indexes.find(track.name); found != indexes.end()) used.insert(found->second);
  std::vector<Tracker> kept;
  kept.reserve(used.size());
  for (const auto index : used) kept.push_back(trackers[index]);
  return kept;
}

vrrp::GroupPlan group_excerpt(const vrrp::GroupPlan &group, std::span<const std::size_t> instances) {
  auto kept = group;
  kept.members.clear();
  for (const auto member : group.members)
    if (const auto found = std::ranges::lower_bound(instances, member); found != instances.end() && *found == member)
      kept.members.push_back(static_cast<std::size_t>(found - instances.begin()));
  return kept;
}

}  // namespace

PlanIndex::PlanIndex(const vrrp::Plan &plan)
    : plan_{&plan},
      scripts_{index_by_name(plan.scripts)},
      processes_{index_by_name(plan.trackers.processes)},
      sessions_{index_by_name(plan.trackers.sessions)} {
  for (std::size_t group = 0; group < plan.groups.size(); ++group)
    for (const auto member : plan.groups[group].members) groups_.emplace(member, group);
}

vrrp::Plan PlanIndex::excerpt(std::span<const std::size_t> instances) const {
  using vrrp::InstancePlan;
  using vrrp::TrackKind;
  const auto &trackers = plan_->trackers;
  vrrp::Plan part;
  part.has_notify_fifo = plan_->has_notify_fifo;
  part.notifies = plan_->notifies;
  part.startup_delay = plan_->startup_delay;
  part.fast_failover = plan_->fast_failover;
  part.trackers.delays = trackers.delays;
  std::set<std::size_t> groups;
  for (const auto index : instances) {
    part.instances.push_back(plan_->instances[index]);
    if (const auto group = groups_.find(index); group != groups_.end()) groups.insert(group->second);
  }
  for (const auto group : groups) part.groups.push_back(group_excerpt(plan_->groups[group], instances));
  part.scripts = used_trackers(plan_->scripts, scripts_, part, TrackKind::script);
  part.trackers.processes = used_trackers(trackers.processes, processes_, part, TrackKind::process);
  if (std::ranges::any_of(part.instances, [](const InstancePlan &instance) { return instance.fast_takeover; }))
    part.trackers.sessions = trackers.sessions;
  else
    part.trackers.sessions = used_trackers(trackers.sessions, sessions_, part, TrackKind::bfd);
  return part;
}

}  // namespace sempervivum::simulation
