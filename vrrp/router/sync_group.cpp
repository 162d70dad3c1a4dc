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

/// Passes an input to one member and collects its effects.
template <class Input>
void SyncGroup::pass(std::size_t member, GroupEffects &effects, Input input) {
  scratch_.clear();
  input(*members_[member].router, scratch_);
  for (const auto &effect : scratch_) effects.push_back({member, effect});
}

/// Passes an input to the member that caused it, then to the others in list order.
template <class Input>
void SyncGroup::pass_to_all(std::size_t first, GroupEffects &effects, Input input) {
  pass(first, effects, [&](Router &router, Effects &own) { input(router, own, true); });
  for (std::size_t member = 0; member < members_.size(); ++member)
    if (member != first) pass(member, effects, [&](Router &router, Effects &own) { input(router, own, false); });
}

// Inputs.

void SyncGroup::start(Instant now, GroupEffects &effects) {
  if (in_switchover())
    for (std::size_t member = 0; member < members_.size(); ++member)
      pass(member, effects, [&](Router &router, Effects &own) { router.release_hold(now, own); });
  const auto before = state_;
  const auto mark = effects.size();
  const bool masters = running_are_masters();
  set_all_may_become_master(false);
  open_for_owners();
  const bool is_running = std::ranges::any_of(members_, is_in_election);
  was_faulted_ = !is_running && std::ranges::any_of(members_, is_in_fault);
  const auto all = health();
  const bool is_ready = all.ready || is_running;
  for (std::size_t member = 0; member < members_.size(); ++member)
    pass(member, effects, [&](Router &router, Effects &own) {
      if (!router.started()) return router.start(is_ready, all.faulted, now, own);
      router.set_fault(all.faulted, now, own, members_[member].health.faulted ? Why::faulted : Why::group_faulted);
      if (is_ready && !router.snapshot().ready) router.set_ready(now, own);
    });
  set_all_may_become_master(false);
  bring_together(masters, now, effects);
  notify_if_changed(before, mark, effects);
}

void SyncGroup::on_advert(std::size_t member, const HeardAdvert &advert, Instant now, GroupEffects &effects,
                          base::Duration queued_for) {
  const auto before = members_[member].router->state();
  const auto mark = effects.size();
  const bool moves = in_switchover();
  pass(member, effects, [&](Router &router, Effects &own) { router.on_advert(advert, now, own, queued_for); });
  if (moves) return continue_switchover(mark, now, effects);
  follow(member, before, now, effects);
  share_announcement(member, mark, now, effects);
}

// After a stall no member may advertise if another one has found a successor, so that one's timer goes first.
void SyncGroup::expire(std::size_t member, Timer timer, Instant now, GroupEffects &effects) {
  for (std::size_t other = 0; other < members_.size(); ++other)
    if (other != member && members_[other].router->is_replaced()) expire_one(other, Timer::advert, now, effects);
  expire_one(member, timer, now, effects);
}

void SyncGroup::expire_one(std::size_t member, Timer timer, Instant now, GroupEffects &effects) {
  auto &router = *members_[member].router;
  const auto before = router.state();
  const auto mark = effects.size();
  const bool moves = in_switchover();
  router.set_may_become_master(all_want(member));
  pass(member, effects, [&](Router &own, Effects &its) { own.expire(timer, now, its); });
  router.set_may_become_master(false);
  if (moves) return continue_switchover(mark, now, effects);
  follow(member, before, now, effects);
}

// The masters of all members are one host, and the group would otherwise wait for its slowest member.
void SyncGroup::lose_master(Instant now, GroupEffects &effects) {
  for (std::size_t member = 0; member < members_.size(); ++member)
    pass(member, effects, [&](Router &router, Effects &own) { router.lose_master(now, own); });
}

void SyncGroup::set_link_passes(std::size_t member, bool passes, Instant now, GroupEffects &effects) {
  pass(member, effects, [&](Router &router, Effects &own) { router.set_link_passes(passes, now, own); });
}

void SyncGroup::confirm_scripts(std::size_t member, Instant now, GroupEffects &effects) {
  pass(member, effects, [&](Router &router, Effects &own) { router.confirm_scripts(now, own); });
}

void SyncGroup::reclaim(std::size_t member, Instant now, GroupEffects &effects) {
  pass(member, effects, [&](Router &router, Effects &own) { router.reclaim(now, own); });
}

void SyncGroup::set_priority(std::size_t member, base::Priority effective, Instant now, GroupEffects &effects) {
  pass(member, effects, [&](Router &router, Effects &own) { router.set_priority(effective, now, own); });
}

void SyncGroup::set_health(std::size_t member, const MemberHealth &fresh, Instant now, GroupEffects &effects) {
  const auto before = health();
  was_faulted_ = before.faulted;
  members_[member].health = fresh;
  if (ending_) return end_faulty(member, now, effects);
  const auto after = health();
  if (before.ready != after.ready || before.faulted != after.faulted) apply_health(member, now, effects);
}

void SyncGroup::yield(std::size_t member, Instant now, GroupEffects &effects, bool returns_soon) {
  pass_to_all(member, effects, [&](Router &router, Effects &own, bool is_cause) {
    router.yield(now, own, is_cause ? Why::yielded : Why::group_left, returns_soon);
  });
  state_ = members_.front().router->state();
}

void SyncGroup::reconfigure(std::size_t member, const RouterConfig &config, Instant now, GroupEffects &effects) {
  pass(member, effects, [&](Router &router, Effects &own) { router.reconfigure(config, now, own); });
}

void SyncGroup::stop(Event event, Instant now, GroupEffects &effects) {
  pass_to_all(0, effects, [&](Router &router, Effects &own, bool) { router.stop(event, now, own); });
  state_ = State::init;
  effects.push_back({std::nullopt, Notify{event}});
}

void SyncGroup::stop_gracefully(Event event, Instant now, GroupEffects &effects) {
  ending_ = event;
  pass_to_all(0, effects, [&](Router &router, Effects &own, bool) { router.stop_gracefully(event, now, own); });
  finish_if_all_stopped(effects);
}

bool SyncGroup::in_switchover() const {
  return std::ranges::any_of(members_, [](const Member &member) { return member.router->in_switchover(); });
}

void SyncGroup::begin_switchover(const Switchover &switchover, Instant now, GroupEffects &effects) {
  const auto before = state_;
  const auto mark = effects.size();
  auto longest = switchover;
  for (const auto &member : members_) longest.patience = std::max(longest.patience, member.router->succession_time());
  pass_to_all(0, effects, [&](Router &router, Effects &own, bool) { router.begin_switchover(longest, now, own); });
  if (!in_switchover()) notify_if_changed(before, mark, effects);
}

/// Continues a switchover after an input to one member. It ends when the last member has left; if one member stays
/// master, all do.
void SyncGroup::continue_switchover(std::size_t mark, Instant now, GroupEffects &effects) {
  const auto stays = [](const Member &member) { return is_master(member) && !member.router->in_switchover(); };
  if (std::ranges::any_of(members_, stays))
    for (std::size_t member = 0; member < members_.size(); ++member)
      pass(member, effects, [&](Router &router, Effects &own) {
        router.set_fault(health().faulted, now, own);
        router.join_master(now, own);
      });
  if (!in_switchover()) notify_if_changed(state_, mark, effects);
}

void SyncGroup::refuse_successor(base::Duration delay, Instant now, GroupEffects &effects) {
  pass_to_all(0, effects, [&](Router &router, Effects &own, bool) {
    router.refuse_successor(delay, now);
    router.set_fault(health().faulted, now, own);
  });
}

void SyncGroup::take_back(const HeardAdvert &successor, Instant now, GroupEffects &effects) {
  const auto mark = effects.size();
  pass_to_all(0, effects, [&](Router &router, Effects &own, bool) { router.take_back(successor, now, own); });
  notify_if_changed(state_, mark, effects);
}

void SyncGroup::fail_back(Instant now, GroupEffects &effects) {
  const auto before = state_;
  const auto mark = effects.size();
  pass_to_all(0, effects, [&](Router &router, Effects &own, bool) { router.release_hold(now, own); });
  if (std::ranges::all_of(members_, [](const Member &member) { return member.router->outranks_master(); }))
    pass_to_all(0, effects, [&](Router &router, Effects &own, bool) { router.preempt(now, own); });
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
  for (std::size_t member = 0; member < members_.size(); ++member) {
    if (member == leader) continue;
    pass(member, effects, [&](Router &router, Effects &own) {
      if (after == State::master)
        router.join_master(now, own);
      else
        router.join_backup(now, own);
    });
  }
  notify_if_changed(group_before, mark, effects);
}

/// A second master for one member has probably announced the VIPs of the other members too.
void SyncGroup::share_announcement(std::size_t leader, std::size_t mark, Instant now, GroupEffects &effects) {
  const auto heard = effects.begin() + static_cast<std::ptrdiff_t>(mark);
  if (members_[leader].router->state() != State::master || std::none_of(heard, effects.end(), is_announcement)) return;
  for (std::size_t member = 0; member < members_.size(); ++member)
    if (member != leader)
      pass(member, effects, [&](Router &router, Effects &own) { router.join_announcement(now, own); });
}

/// Brings new members and those that ran before a reload into one state.
void SyncGroup::bring_together(bool running_are_masters, Instant now, GroupEffects &effects) {
  const bool join = all_want() || running_are_masters;
  if (!join && !is_split()) return;
  for (std::size_t member = 0; member < members_.size(); ++member)
    pass(member, effects, [&](Router &router, Effects &own) {
      if (join)
        router.join_master(now, own);
      else
        router.yield(now, own, Why::group_left);
    });
}

/// If one member has stalled and left master, the others go to backup too.
void SyncGroup::reunite_as_backups(Instant now, GroupEffects &effects) {
  if (!is_split()) return;
  for (std::size_t member = 0; member < members_.size(); ++member)
    pass(member, effects, [&](Router &router, Effects &own) { router.join_backup(now, own); });
}

void SyncGroup::apply_health(std::size_t cause, Instant now, GroupEffects &effects) {
  const auto before = state_;
  const auto mark = effects.size();
  const auto all = health();
  open_for_owners();
  pass_to_all(cause, effects, [&](Router &router, Effects &own, bool is_cause) {
    router.set_fault(all.faulted, now, own, is_cause ? Why::faulted : Why::group_faulted);
    if (all.ready) router.set_ready(now, own);
  });
  set_all_may_become_master(false);
  reunite_as_backups(now, effects);
  notify_if_changed(before, mark, effects);
}

/// In a graceful stop a fault ends only the member that has it.
void SyncGroup::end_faulty(std::size_t member, Instant now, GroupEffects &effects) {
  if (!members_[member].health.faulted) return;
  pass(member, effects, [&](Router &router, Effects &own) { router.set_fault(true, now, own); });
  finish_if_all_stopped(effects);
}

void SyncGroup::set_all_may_become_master(bool open) {
  for (const auto &member : members_) member.router->set_may_become_master(open);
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
    if (member != but && !one.router->wants_master() && !is_master(one)) return false;
  }
  return true;
}

MemberHealth SyncGroup::health() const {
  const MemberHealth all{.ready = std::ranges::all_of(members_, &MemberHealth::ready, &Member::health),
                         .faulted = std::ranges::any_of(members_, &MemberHealth::faulted, &Member::health)};
  return {.ready = all.ready, .faulted = all.means_fault(was_faulted_)};
}

/// Notifies the group if its state has changed. At the start this precedes the members' effects.
void SyncGroup::notify_if_changed(State before, std::size_t mark, GroupEffects &effects) {
  state_ = members_.front().router->state();
  if (state_ == before) return;
  const GroupEffect notifications{std::nullopt, Notify{events[static_cast<std::size_t>(state_)]}};
  const bool first = before == State::init && state_ != State::master;
  effects.insert(first ? effects.begin() + static_cast<std::ptrdiff_t>(mark) : effects.end(), notifications);
}

}  // namespace sempervivum::vrrp
