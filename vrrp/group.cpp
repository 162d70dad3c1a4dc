#include "vrrp/group.hpp"

#include <algorithm>
#include <set>
#include <utility>
#include <variant>

#include "vrrp/instance.hpp"
#include "vrrp/protocol/messages.hpp"

namespace sempervivum::vrrp {

namespace {

std::vector<SyncGroup::Member> core_members(const std::vector<Instance *> &members) {
  std::vector<SyncGroup::Member> found;
  for (auto *member : members) found.push_back({&member->router(), member->member_health()});
  return found;
}

/// The state a member has gone to, if that is what the effect tells.
const Explain *transition(const Effect &effect) {
  const auto *decision = std::get_if<Explain>(&effect);
  const bool moved = decision != nullptr && decision->from != decision->to;
  return moved && decision->from != State::init && decision->to != State::init ? decision : nullptr;
}

std::vector<Instance *> members_of(const GroupPlan &plan, Groups::Instances instances) {
  std::vector<Instance *> members;
  for (const auto at : plan.members) members.push_back(instances[at].get());
  return members;
}

}  // namespace

Group::Group(GroupPlan plan, std::vector<Instance *> members, const Services &services, State before)
    : plan_{std::move(plan)}, members_{std::move(members)}, services_{services}, core_{core_members(members_), before} {
  for (std::size_t place = 0; place < members_.size(); ++place) members_[place]->join(*this, place);
}

Group::~Group() {
  services_.deferred_effects.forget(*this);
  for (auto *member : members_) member->leave_group();
}

void Group::start(base::Instant now) {
  drive(0, [now](SyncGroup &core, std::size_t, GroupEffects &effects) { core.start(now, effects); });
}

void Group::stop(Event event, base::Instant now) {
  drive(0, [event, now](SyncGroup &core, std::size_t, GroupEffects &effects) { core.stop(event, now, effects); });
}

void Group::retire(Event event, base::Instant now) {
  drive(0, [event, now](SyncGroup &core, std::size_t, GroupEffects &effects) { core.retire(event, now, effects); });
}

void Group::leave() {
  for (auto *member : members_) member->leave();
  services_.deferred_effects.give(*this, Notify{Event::stop}, {});
}

void Group::carry_out(std::size_t cause) {
  bool told = false;
  for (const auto &one : effects_) {
    tell_of_followers(cause, one, told);
    if (one.member)
      members_[*one.member]->carry_out(one.effect);
    else
      services_.deferred_effects.give(*this, one.effect, {});
  }
}

/// Its own notifications, and what its members follow it to.
void Group::execute(const Effect &effect, base::Priority) {
  if (const auto *notify = std::get_if<Notify>(&effect))
    services_.notifier.tell(notice(notify->event), plan_.notify);
  else
    services_.log.info(messages::group_syncing, plan_.name, to_words(std::get<Explain>(effect).to));
}

/// Said once, before the first member that follows.
void Group::tell_of_followers(std::size_t cause, const GroupEffect &effect, bool &told) {
  const auto *decision = transition(effect.effect);
  if (told || decision == nullptr || !effect.member || effect.member == cause) return;
  told = true;
  services_.deferred_effects.give(*this, *decision, {});
}

void Group::repeat_state() {
  if (const auto event = event_of(state())) services_.notifier.repeat(notice(*event), plan_.notify);
}

void Groups::arrange(std::vector<GroupPlan> plans, Instances instances, base::Instant now) {
  std::set<const Group *> staying;
  for (const auto &plan : plans) staying.insert(of_members(members_of(plan, instances)));
  for (auto &group : groups_)
    if (!staying.contains(group.get())) dissolve(group);
  std::erase(groups_, nullptr);
  for (auto &plan : plans) form(std::move(plan), instances, now);
  for (const auto &past : std::exchange(past_, {}))
    for (auto *member : past.members)
      if (member->group() == nullptr) member->go_alone(now);
}

/// The running group of exactly these, or null.
Group *Groups::of_members(const std::vector<Instance *> &members) {
  auto *group = members.front()->group();
  return group != nullptr && group->members() == members ? group : nullptr;
}

void Groups::dissolve(std::unique_ptr<Group> &group) {
  past_.push_back({group->plan().name, group->members(), group->state()});
  group.reset();
}

void Groups::recall(const std::map<std::string, State> &states) {
  for (const auto &[name, state] : states) past_.push_back({name, {}, state});
}

void Groups::take_out(Instance &instance) {
  const auto home = std::ranges::find(groups_, instance.group(), &std::unique_ptr<Group>::get);
  if (home != groups_.end()) {
    dissolve(*home);
    groups_.erase(home);
  }
  for (auto &past : past_) std::erase(past.members, &instance);
}

/// A new group, or another name for one that goes on.
void Groups::form(GroupPlan plan, Instances instances, base::Instant now) {
  auto members = members_of(plan, instances);
  if (auto *running = of_members(members)) return running->rename(std::move(plan));
  const auto before = past_state(plan.name);
  groups_.push_back(std::make_unique<Group>(std::move(plan), std::move(members), services_, before));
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
