#include "vrrp/router/sync_group.hpp"

#include <algorithm>
#include <array>
#include <utility>
#include <variant>

namespace sempervivum::vrrp {
namespace {

using base::Instant;

/// The event for entering each state. Only a stop leads to init.
constexpr std::array<Event, state_count> events{Event::stop, Event::backup, Event::master, Event::fault};

bool is_announcement(const GroupEffect &effect) { return std::holds_alternative<Announce>(effect.effect); }

bool is_master(const SyncGroup::Member &member) { return member.router->state() == State::master; }

bool is_in_fault(const SyncGroup::Member &member) { return member.router->state() == State::fault; }

bool is_in_election(const SyncGroup::Member &member) { return takes_part(member.router->state()); }

bool starts_as_master(const SyncGroup::Member &member) { return member.router->starts_as_master(); }

}  // namespace

SyncGroup::SyncGroup(std::vector<Member> members, State state) : members_{std::move(members)}, state_{state} {}

void SyncGroup::pass_to_all(const auto &input, Instant now, GroupEffects &effects) {
  for (std::size_t member = 0; member < members_.size(); ++member) pass(member, input, now, effects);
}

void SyncGroup::pass_to_others(std::size_t leader, const auto &input, Instant now, GroupEffects &effects) {
  for (std::size_t member = 0; member < members_.size(); ++member)
    if (member != leader) pass(member, input, now, effects);
}

// Inputs.

void SyncGroup::start(Instant now, GroupEffects &effects) {
  if (in_switchover()) pass_to_all(input::ReleaseHold{}, now, effects);
  const auto before = state_;
  const auto mark = effects.size();
  const bool masters = running_are_masters();
  set_all_may_become_master(false);
  open_for_owners();
  const bool is_running = std::ranges::any_of(members_, is_in_election);
  was_faulted_ = !is_running && std::ranges::any_of(members_, is_in_fault);
  const auto all = health();
  const bool is_ready = all.ready || is_running;
  deferral_ = deferral();
  pass_to_all(deferral_, now, effects);
  for (std::size_t member = 0; member < members_.size(); ++member) {
    const auto &router = *members_[member].router;
    if (!router.started()) {
      pass(member, input::Start{.ready = is_ready, .faulted = all.faulted}, now, effects);
      continue;
    }
    const auto why = members_[member].health.faulted ? Why::faulted : Why::group_faulted;
    pass(member, input::SetFault{all.faulted, why}, now, effects);
    if (is_ready && !router.snapshot().ready) pass(member, input::SetReady{}, now, effects);
  }
  set_all_may_become_master(false);
  bring_together(masters, now, effects);
  notify_if_changed(before, mark, effects);
}

void SyncGroup::on_advert(std::size_t member, const input::Advert &advert, Instant now, GroupEffects &effects) {
  const auto before = members_[member].router->state();
  const auto mark = effects.size();
  const bool moves = in_switchover();
  const bool had_fallen_master = members_[member].router->has_fallen_master();
  pass(member, advert, now, effects);
  if (members_[member].router->has_fallen_master() != had_fallen_master) update_deferral(now, effects);
  if (moves) return continue_switchover(mark, now, effects);
  follow(member, before, now, effects);
  share_announcement(member, mark, now, effects);
}

// After a stall no member may advertise if another one has found a successor, so that one's timer goes first.
void SyncGroup::expire(std::size_t member, const input::Expire &expiry, Instant now, GroupEffects &effects) {
  for (std::size_t other = 0; other < members_.size(); ++other)
    if (other != member && members_[other].router->is_replaced()) expire_one(other, {Timer::advert}, now, effects);
  expire_one(member, expiry, now, effects);
}

void SyncGroup::expire_one(std::size_t member, const input::Expire &expiry, Instant now, GroupEffects &effects) {
  auto &router = *members_[member].router;
  const auto before = router.state();
  const auto mark = effects.size();
  const bool moves = in_switchover();
  router.apply(input::SetMayBecomeMaster{all_want(member)});
  pass(member, expiry, now, effects);
  router.apply(input::SetMayBecomeMaster{false});
  if (moves) return continue_switchover(mark, now, effects);
  follow(member, before, now, effects);
}

// The masters of all members are one host, and the group would otherwise wait for its slowest member.
void SyncGroup::lose_master(Instant now, GroupEffects &effects) { pass_to_all(input::LoseMaster{}, now, effects); }

void SyncGroup::set_health(std::size_t member, const MemberHealth &fresh, Instant now, GroupEffects &effects) {
  const auto before = health();
  was_faulted_ = before.faulted;
  members_[member].health = fresh;
  if (ending_) return end_faulty(member, now, effects);
  const auto after = health();
  update_deferral(now, effects);
  if (before.ready != after.ready || before.faulted != after.faulted) apply_health(member, now, effects);
}

void SyncGroup::yield(std::size_t member, const input::Yield &input, Instant now, GroupEffects &effects) {
  pass(member, input, now, effects);
  pass_to_others(member, input::Yield{Why::group_left, input.returns_soon}, now, effects);
  state_ = members_.front().router->state();
}

void SyncGroup::stop(const input::Stop &input, Instant now, GroupEffects &effects) {
  pass_to_all(input, now, effects);
  state_ = State::init;
  effects.push_back({std::nullopt, Notify{input.event}});
}

void SyncGroup::stop_gracefully(const input::StopGracefully &input, Instant now, GroupEffects &effects) {
  ending_ = input.event;
  pass_to_all(input, now, effects);
  finish_if_all_stopped(effects);
}

bool SyncGroup::in_switchover() const {
  return std::ranges::any_of(members_, [](const Member &member) { return member.router->in_switchover(); });
}

void SyncGroup::begin_switchover(input::BeginSwitchover input, Instant now, GroupEffects &effects) {
  const auto before = state_;
  const auto mark = effects.size();
  auto &patience = input.switchover.patience;
  for (const auto &member : members_) patience = std::max(patience, member.router->succession_time());
  pass_to_all(input, now, effects);
  if (!in_switchover()) notify_if_changed(before, mark, effects);
}

/// Continues a switchover after an input to one member. It ends when the last member has left; if one member stays
/// master, all do.
void SyncGroup::continue_switchover(std::size_t mark, Instant now, GroupEffects &effects) {
  const auto stays = [](const Member &member) { return is_master(member) && !member.router->in_switchover(); };
  if (std::ranges::any_of(members_, stays))
    for (std::size_t member = 0; member < members_.size(); ++member) {
      pass(member, input::SetFault{health().faulted}, now, effects);
      pass(member, input::JoinMaster{}, now, effects);
    }
  end_switchover_of_followers(mark, now, effects);
  if (!in_switchover()) notify_if_changed(state_, mark, effects);
}

/// Acts if a member has just found its successor, and no member needs one any more.
void SyncGroup::end_switchover_of_followers(std::size_t mark, Instant now, GroupEffects &effects) {
  const auto needs_successor = [](const Member &one) {
    return one.router->in_switchover() && !one.health.follows_group;
  };
  if (std::ranges::any_of(members_, needs_successor)) return;
  for (auto at = mark; at < effects.size(); ++at) {
    const auto *decision = std::get_if<Explain>(&effects[at].effect);
    if (decision != nullptr && decision->why == Why::switched_over && decision->sender)
      return pass_to_all(input::JoinSwitchover{{*decision->sender, decision->their_priority, {}}}, now, effects);
  }
}

void SyncGroup::refuse_successor(const input::RefuseSuccessor &input, Instant now, GroupEffects &effects) {
  for (std::size_t member = 0; member < members_.size(); ++member) {
    pass(member, input, now, effects);
    pass(member, input::SetFault{health().faulted}, now, effects);
  }
}

void SyncGroup::take_back(const input::TakeBack &input, Instant now, GroupEffects &effects) {
  const auto mark = effects.size();
  pass_to_all(input, now, effects);
  notify_if_changed(state_, mark, effects);
}

void SyncGroup::fail_back(Instant now, GroupEffects &effects) {
  const auto before = state_;
  const auto mark = effects.size();
  pass_to_all(input::ReleaseHold{}, now, effects);
  const auto outranks = [](const Member &member) { return member.router->outranks_master(); };
  const auto agrees = [&](const Member &member) {
    return outranks(member) || !member.router->master() || member.router->wants_master();
  };
  if (std::ranges::any_of(members_, outranks) && std::ranges::all_of(members_, agrees)) {
    pass_to_all(input::Preempt{}, now, effects);
    pass_to_all(input::JoinMaster{}, now, effects);
  }
  notify_if_changed(before, mark, effects);
}

void SyncGroup::finish_if_all_stopped(GroupEffects &effects) {
  if (std::ranges::any_of(members_, [](const Member &member) { return member.router->started(); })) return;
  state_ = State::init;
  effects.push_back({std::nullopt, Notify{*std::exchange(ending_, std::nullopt)}});
}

// Keeping the members in one state.

/// If an input has changed the state of one member, the others follow.
void SyncGroup::follow(std::size_t leader, State before, Instant now, GroupEffects &effects) {
  const auto after = members_[leader].router->state();
  if (before == after) return;
  if (ending_) return finish_if_all_stopped(effects);
  const auto group_before = state_;
  const auto mark = effects.size();
  if (after == State::master)
    pass_to_others(leader, input::JoinMaster{}, now, effects);
  else
    pass_to_others(leader, input::JoinBackup{}, now, effects);
  notify_if_changed(group_before, mark, effects);
}

/// A second master for one member has probably announced the VIPs of the other members too.
void SyncGroup::share_announcement(std::size_t leader, std::size_t mark, Instant now, GroupEffects &effects) {
  const auto heard = effects.begin() + static_cast<std::ptrdiff_t>(mark);
  if (members_[leader].router->state() != State::master || std::none_of(heard, effects.end(), is_announcement)) return;
  pass_to_others(leader, input::JoinAnnouncement{}, now, effects);
}

/// Brings new members and those that ran before a reload into one state.
void SyncGroup::bring_together(bool running_are_masters, Instant now, GroupEffects &effects) {
  if (all_want() || running_are_masters)
    pass_to_all(input::JoinMaster{}, now, effects);
  else if (is_split())
    pass_to_all(input::Yield{Why::group_left}, now, effects);
}

/// If one member has stalled and left master, the others go to backup too.
void SyncGroup::reunite_as_backups(Instant now, GroupEffects &effects) {
  if (is_split()) pass_to_all(input::JoinBackup{}, now, effects);
}

void SyncGroup::apply_health(std::size_t cause, Instant now, GroupEffects &effects) {
  const auto before = state_;
  const auto mark = effects.size();
  const auto all = health();
  open_for_owners();
  const auto pass_health = [&](std::size_t member, Why why) {
    pass(member, input::SetFault{all.faulted, why}, now, effects);
    if (all.ready) pass(member, input::SetReady{}, now, effects);
  };
  pass_health(cause, Why::faulted);
  for (std::size_t member = 0; member < members_.size(); ++member)
    if (member != cause) pass_health(member, Why::group_faulted);
  set_all_may_become_master(false);
  reunite_as_backups(now, effects);
  notify_if_changed(before, mark, effects);
}

/// In a graceful stop a fault ends only the member that has it.
void SyncGroup::end_faulty(std::size_t member, Instant now, GroupEffects &effects) {
  if (!members_[member].health.faulted) return;
  pass(member, input::SetFault{true}, now, effects);
  finish_if_all_stopped(effects);
}

void SyncGroup::set_all_may_become_master(bool open) {
  for (const auto &member : members_) member.router->apply(input::SetMayBecomeMaster{open});
}

/// At its start a group of owners becomes master without waiting.
void SyncGroup::open_for_owners() {
  if (std::ranges::all_of(members_, starts_as_master)) set_all_may_become_master(true);
}

/// Returns whether at least one member is running, and all running members are master.
bool SyncGroup::running_are_masters() const {
  const auto is_other = [](const Member &member) {
    return member.router->state() != State::init && !is_master(member);
  };
  return std::ranges::any_of(members_, is_master) && std::ranges::none_of(members_, is_other);
}

bool SyncGroup::is_split() const {
  return std::ranges::any_of(members_, is_master) && !std::ranges::all_of(members_, is_master);
}

/// Returns whether all members except `but` are master or ready to take over.
bool SyncGroup::all_want(std::optional<std::size_t> but) const {
  for (std::size_t member = 0; member < members_.size(); ++member) {
    const auto &one = members_[member];
    // After a forced failover it is enough that `but` has heard another master, because a silent member never will.
    const bool is_ready = one.router->wants_master() || (but && one.router->awaits_other());
    if (member != but && !is_ready && !is_master(one)) return false;
  }
  return true;
}

MemberHealth SyncGroup::health() const {
  const MemberHealth all{.ready = std::ranges::all_of(members_, &MemberHealth::ready, &Member::health),
                         .faulted = std::ranges::any_of(members_, &MemberHealth::faulted, &Member::health)};
  return {.ready = all.ready, .faulted = all.means_fault(was_faulted_)};
}

/// The members have one master, so its fall opens the gate of all, although only one may see it.
input::DeferPreemption SyncGroup::deferral() const {
  input::DeferPreemption all;
  bool is_strict = false;
  bool has_fallen_master = false;
  for (const auto &member : members_) {
    const auto &own = member.health.deferral;
    all.defers |= own.defers;
    all.waits_longer |= own.waits_longer;
    is_strict |= own.defers && !own.unless_master_falls;
    has_fallen_master |= member.router->has_fallen_master() || member.health.has_failing_master;
  }
  all.defers = all.defers && (is_strict || !has_fallen_master);
  all.unless_master_falls = all.defers && !is_strict;
  return all;
}

void SyncGroup::update_deferral(Instant now, GroupEffects &effects) {
  if (const auto fresh = deferral(); std::exchange(deferral_, fresh) != fresh) pass_to_all(fresh, now, effects);
}

/// Notifies the group if its state has changed. At the start this precedes the members' effects.
void SyncGroup::notify_if_changed(State before, std::size_t mark, GroupEffects &effects) {
  state_ = members_.front().router->state();
  if (state_ == before) return;
  const GroupEffect notifications{std::nullopt, Notify{events[std::to_underlying(state_)]}};
  const bool first = before == State::init && state_ != State::master;
  effects.insert(first ? effects.begin() + static_cast<std::ptrdiff_t>(mark) : effects.end(), notifications);
}

}  // namespace sempervivum::vrrp
