#include "vrrp/engine/group.hpp"

#include <algorithm>
#include <set>
#include <utility>
#include <variant>

#include "vrrp/engine/instance.hpp"
#include "vrrp/plan/messages.hpp"

namespace sempervivum::vrrp {

namespace {

std::vector<InstanceDriver *> members_of(const GroupPlan &plan, Groups::Instances instances) {
  std::vector<InstanceDriver *> members;
  for (const auto at : plan.members) members.push_back(instances[at].get());
  return members;
}

}  // namespace

Group::Group(GroupPlan plan, std::vector<InstanceDriver *> members, const Dependencies &dependencies, State before)
    : GroupDriver{std::move(plan), std::move(members), before}, dependencies_{dependencies} {}

Group::~Group() { dependencies_.deferred_effects.forget(*this); }

/// Sends the group's own notifications, and logs the state to which its members are synchronised.
void Group::execute(const Effect &effect, base::Priority) {
  if (const auto *notify = std::get_if<Notify>(&effect))
    dependencies_.notifier.notify(notice(notify->event), plan().notify);
  else
    dependencies_.log.info(messages::group_syncing, plan().name, to_string(std::get<Explain>(effect).to));
}

void Group::repeat_state() {
  if (const auto event = event_of(state())) dependencies_.notifier.repeat(notice(*event), plan().notify);
}

void Groups::arrange(std::vector<GroupPlan> plans, Instances instances, base::Instant now) {
  std::set<const GroupDriver *> staying;
  for (const auto &plan : plans) staying.insert(of_members(members_of(plan, instances)));
  for (auto &group : groups_)
    if (!staying.contains(group.get())) dissolve(group);
  std::erase(groups_, nullptr);
  for (auto &plan : plans) form(std::move(plan), instances, now);
  for (const auto &past : std::exchange(past_, {}))
    for (auto *member : past.members)
      if (member->group() == nullptr) member->run_ungrouped(now);
}

/// Returns the running group with exactly these members, or null.
GroupDriver *Groups::of_members(const std::vector<InstanceDriver *> &members) {
  auto *group = members.front()->group();
  return group != nullptr && group->members() == members ? group : nullptr;
}

void Groups::dissolve(std::unique_ptr<Group> &group) {
  past_.push_back({group->plan().name, group->members(), group->state()});
  group.reset();
}

void Groups::restore(const std::map<std::string, State> &states) {
  for (const auto &[name, state] : states) past_.push_back({name, {}, state});
}

void Groups::remove_member(Instance &instance) {
  const auto home = std::ranges::find_if(groups_, [&](const auto &group) { return group.get() == instance.group(); });
  if (home != groups_.end()) {
    dissolve(*home);
    groups_.erase(home);
  }
  for (auto &past : past_) std::erase(past.members, &instance);
}

/// Creates a group, or updates the plan of the running group with the same members.
void Groups::form(GroupPlan plan, Instances instances, base::Instant now) {
  auto members = members_of(plan, instances);
  if (auto *running = of_members(members)) return running->rename(std::move(plan));
  const auto before = past_state(plan.name);
  groups_.push_back(std::make_unique<Group>(std::move(plan), std::move(members), dependencies_, before));
  groups_.back()->start(now);
}

State Groups::past_state(const std::string &name) const {
  const auto past = std::ranges::find(past_, name, &Past::name);
  return past == past_.end() ? State::init : past->state;
}

void Groups::repeat_states() {
  for (const auto &group : groups_) group->repeat_state();
}

}  // namespace sempervivum::vrrp
