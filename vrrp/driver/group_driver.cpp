#include "vrrp/driver/group_driver.hpp"

#include <algorithm>
#include <variant>

namespace sempervivum::vrrp {
namespace {

std::vector<SyncGroup::Member> core_members(const std::vector<InstanceDriver *> &members) {
  std::vector<SyncGroup::Member> found;
  for (auto *member : members) found.push_back({&member->router(), member->member_health()});
  return found;
}

/// What each input of a member means for its group. A new kind of input does not compile until it has a line here.
struct PassToGroup {
  SyncGroup &group;
  std::size_t member;
  MemberHealth health;
  base::Instant now;
  GroupEffects &effects;

  void operator()(const input::Start &) const { group.start(now, effects); }
  void operator()(const input::SetReady &) const { group.set_health(member, health, now, effects); }
  void operator()(const input::SetFault &) const { group.set_health(member, health, now, effects); }
  void operator()(const input::DeferPreemption &) const { group.set_health(member, health, now, effects); }
  void operator()(const input::Yield &input) const { group.yield(member, input, now, effects); }
  void operator()(const input::Advert &input) const { group.on_advert(member, input, now, effects); }
  void operator()(const input::Expire &input) const { group.expire(member, input, now, effects); }
  void operator()(const input::LoseMaster &) const { group.lose_master(now, effects); }
  void operator()(const input::BeginSwitchover &input) const { group.begin_switchover(input, now, effects); }
  void operator()(const input::RefuseSuccessor &input) const { group.refuse_successor(input, now, effects); }
  void operator()(const input::TakeBack &input) const { group.take_back(input, now, effects); }
  void operator()(const input::ReleaseHold &) const { group.fail_back(now, effects); }
  void operator()(const input::Stop &input) const { group.stop(input, now, effects); }
  void operator()(const input::StopGracefully &input) const { group.stop_gracefully(input, now, effects); }
  void operator()(const KeepsState auto &input) const { group.forward(member, input, now, effects); }

  // Only the group gives these inputs to its members.
  void operator()(const input::SetMayBecomeMaster &) const {}
  void operator()(const input::JoinMaster &) const {}
  void operator()(const input::JoinBackup &) const {}
  void operator()(const input::JoinAnnouncement &) const {}
  void operator()(const input::JoinSwitchover &) const {}
  void operator()(const input::Preempt &) const {}

  // These inputs are applied directly to a member's Router.
  void operator()(const input::SetOwnAddress &) const {}
  void operator()(const input::RestoreHold &) const {}
};

}  // namespace

GroupDriver::GroupDriver(GroupPlan plan, std::vector<InstanceDriver *> members, State before)
    : plan_{std::move(plan)}, members_{std::move(members)}, core_{core_members(members_), before} {
  for (std::size_t index = 0; index < members_.size(); ++index) {
    members_[index]->group_ = this;
    members_[index]->member_index_ = index;
  }
}

GroupDriver::~GroupDriver() {
  for (auto *member : members_) member->group_ = nullptr;
}

void GroupDriver::start(base::Instant now) { apply(0, input::Start{}, now); }

void GroupDriver::shut_down(StopPolicy policy, base::Instant now) {
  const auto may_stop_gracefully = [policy](const InstanceDriver *member) {
    return member->may_stop_gracefully(policy);
  };
  const bool in_graceful_stop = (policy == StopPolicy::always || !plan_.notify.has_stop_script()) &&
                                std::ranges::all_of(members_, may_stop_gracefully);
  if (in_graceful_stop)
    apply(0, input::StopGracefully{}, now);
  else
    apply(0, input::Stop{}, now);
}

void GroupDriver::apply(std::size_t member, const RouterInput &input, base::Instant now) {
  effects_.clear();
  std::visit(PassToGroup{core_, member, members_[member]->member_health(), now, effects_}, input);
  bool reported = false;
  for (const auto &one : effects_) {
    if (!reported && follows(one, member)) {
      reported = true;
      on_effect(one.effect);
    }
    if (one.member)
      members_[*one.member]->pass_on(one.effect, now);
    else
      on_effect(one.effect);
  }
}

/// Whether the effect is the transition of a member that follows the one whose input caused it.
bool GroupDriver::follows(const GroupEffect &effect, std::size_t cause) const {
  const auto *decision = std::get_if<Explain>(&effect.effect);
  if (decision == nullptr || decision->from == decision->to) return false;
  if (decision->from == State::init || decision->to == State::init) return false;
  // In a switchover each member leaves on its own input, so the last one represents the group.
  const bool handed_over = decision->why == Why::switched_over || decision->why == Why::released_by_force;
  return effect.member != cause || (handed_over && members_.size() > 1 && !core_.in_switchover());
}

std::vector<InstanceDriver *> group_members_of(InstanceDriver &instance) {
  if (instance.group() == nullptr) return {&instance};
  return instance.group()->members();
}

}  // namespace sempervivum::vrrp
