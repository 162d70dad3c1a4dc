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

void GroupDriver::start(base::Instant now) { apply(0, {.what = RouterInput::What::start, .at = now}); }

void GroupDriver::shut_down(StopPolicy policy, base::Instant now) {
  const auto may_stop_gracefully = [policy](const InstanceDriver *member) {
    return member->may_stop_gracefully(policy);
  };
  const bool in_graceful_stop = (policy == StopPolicy::always || !plan_.notify.has_stop_script()) &&
                                std::ranges::all_of(members_, may_stop_gracefully);
  apply(0, {.what = in_graceful_stop ? RouterInput::What::stop_gracefully : RouterInput::What::stop,
            .event = Event::stop,
            .at = now});
}

void GroupDriver::apply(std::size_t member, const RouterInput &input) {
  effects_.clear();
  pass_to_core(member, input);
  bool reported = false;
  for (const auto &one : effects_) {
    if (!reported && follows(one, member)) {
      reported = true;
      on_effect(one.effect);
    }
    if (one.member)
      members_[*one.member]->pass_on(one.effect);
    else
      on_effect(one.effect);
  }
}

void GroupDriver::pass_to_core(std::size_t member, const RouterInput &input) {
  using What = RouterInput::What;
  const auto now = input.at;
  switch (input.what) {
    case What::start: return core_.start(now, effects_);
    case What::ready:
    case What::fault: return core_.set_health(member, members_[member]->member_health(), now, effects_);
    case What::priority: return core_.set_priority(member, input.advert.priority, now, effects_);
    case What::advert: return core_.on_advert(member, input.advert, now, effects_, input.queued_for);
    case What::timer: return core_.expire(member, input.timer, now, effects_);
    case What::master_lost: return core_.lose_master(now, effects_);
    case What::link_passes: return core_.set_link_passes(member, input.link_passes, now, effects_);
    case What::scripts_pass: return core_.confirm_scripts(member, now, effects_);
    case What::reclaim: return core_.reclaim(member, now, effects_);
    case What::yield: return core_.yield(member, now, effects_, input.returns_soon);
    case What::stop: return core_.stop(input.event, now, effects_);
    case What::stop_gracefully: return core_.stop_gracefully(input.event, now, effects_);
    case What::reload: return core_.reconfigure(member, *input.config, now, effects_);
    case What::begin_switchover: return core_.begin_switchover(input.switchover, now, effects_);
    case What::release_hold: return core_.fail_back(now, effects_);
    case What::refuse_successor: return core_.refuse_successor(input.delay, now, effects_);
    case What::take_back: return core_.take_back(input.advert, now, effects_);
    // The other inputs are those that the SyncGroup gives to its members, or that concern one Router only.
    default: return;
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
