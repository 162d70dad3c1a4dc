// Manual failover (switchover): the master hands the VIPs to another router and becomes a held backup.
//
// As in a graceful stop (router_stop.cpp), the master resigns and keeps its VIPs until a successor advertises. If
// none does in time, it stays master and clients notice nothing. With `forced` it releases the VIPs anyway, and does
// not take over until another router has been master.
#include <algorithm>
#include <utility>

#include "vrrp/router/router.hpp"

namespace sempervivum::vrrp {

using base::Duration;
using base::Instant;

/// The successor first waits its skew time, which is at most an interval (v3) or a second (v2).
Duration Router::succession_time() const { return vars_.config.advert_interval + std::chrono::seconds{1}; }

void Router::apply(const input::BeginSwitchover &input, Instant now, Effects &effects) {
  report(input, now);
  if (in_graceful_stop()) return;
  if (in_switchover()) {
    vars_.switchover.forced = vars_.switchover.forced || input.switchover.forced;
    vars_.switchover.for_fault = vars_.switchover.for_fault || input.switchover.for_fault;
    return;
  }
  Step step{.now = now, .effects = effects, .why = Why::yielded};
  if (!input.switchover.for_fault) set_held(true, step);
  if (vars_.state == State::backup) return stop_preempting(step);
  // A master that is to listen after a stall must not advertise again, so it does not keep the VIPs.
  const bool may_advertise = vars_.state == State::master && !listens() && !vars_.config.timer_expired_backup;
  if (!is_steady_master(now) && !may_advertise) return handle(Trigger::yield, step);
  routine_.reset();
  effects.push_back(SendAdvert{base::resign_priority});
  disarm_all(step);
  arm(Timer::advert, now + std::max(input.switchover.patience, succession_time()), step);
  vars_.phase = MasterPhase::switching_over;
  vars_.switchover = input.switchover;
  vars_.resigned_at = now;
  vars_.successor.reset();
  vars_.refused_until.reset();
  explain(step, Why::awaiting_successor, vars_.state);
}

void Router::set_held(bool held, Step &step) {
  const auto waited = down_wait();
  routine_.reset();
  vars_.held = held;
  shift(Timer::master_down, down_wait() - waited, step);
}

/// The sender of a queued advert may have resigned since, so the timer decides when the whole queue has been read.
void Router::on_successor_advert(Step &step) {
  if (!is_successor(step)) return;
  const auto end = std::max(step.now, vars_.refused_until.value_or(step.now));
  if (step.queued_for.count() == 0 && end == step.now) return switch_to_sender(step);
  look_for_successor(step);
  if (vars_.successor) arm(Timer::advert, std::min(deadline_of(Timer::advert), end), step);
}

void Router::switch_to_sender(Step &step) {
  learn_master(*step.advert);
  finish_switchover(step, Why::switched_over);
}

void Router::apply(const input::JoinSwitchover &input, Instant now, Effects &effects) {
  if (!in_switchover()) return;
  report(input, now);
  Step step{.now = now, .effects = effects, .advert = &input.successor};
  finish_switchover(step, Why::switched_over);
}

bool Router::may_refuse_successor(Instant now) const {
  return in_switchover() && !vars_.switchover.forced && !vars_.refused_until && now > vars_.resigned_at;
}

void Router::apply(const input::RefuseSuccessor &input, Instant now, Effects &) {
  report(input, now);
  routine_.reset();
  vars_.refused_until = now + input.delay;
  // This member of a sync group has switched over before another one refused.
  if (!in_switchover()) vars_.held = false;
}

void Router::apply(const input::TakeBack &input, Instant now, Effects &effects) {
  if (vars_.state != State::backup) return;
  report(input, now);
  handle(Trigger::take_back, {.now = now, .effects = effects, .advert = &input.successor});
}

void Router::take_back(Step &step) {
  vars_.preempting = *step.advert;
  become_master(step, Why::successor_fails);
  vars_.preempting.reset();
}

void Router::on_switchover_timeout(Step &step) {
  if (const auto successor = vars_.successor) {
    Step heard{.now = step.now, .effects = step.effects, .advert = &*successor};
    switch_to_sender(heard);
  } else if (vars_.switchover.forced) {
    finish_switchover(step, Why::released_by_force);
  } else {
    stay_master_after_switchover(step);
  }
}

void Router::cancel_switchover(Step &step) {
  step.due = step.now;
  stay_master_after_switchover(step);
}

void Router::finish_switchover(Step &step, Why why) {
  const bool is_refused = vars_.refused_until && !vars_.switchover.forced;
  const bool for_fault = vars_.switchover.for_fault && !is_refused;
  if (is_refused) vars_.held = false;
  vars_.phase = MasterPhase::normal;
  step.effects.push_back(RemoveAddresses{});
  disarm_all(step);
  vars_.awaits_other = why == Why::released_by_force && !for_fault;
  if (!for_fault) return become_backup(step, why);
  vars_.faulted = true;
  vars_.master.reset();
  const auto from = std::exchange(vars_.state, State::fault);
  explain(step, why, from);
  step.effects.push_back(Notify{Event::fault});
}

/// If the timer fired an interval late, the process has stalled.
void Router::stay_master_after_switchover(Step &step) {
  const bool late = step.now - step.due >= vars_.config.advert_interval;
  vars_.held = false;
  if (late && vars_.config.timer_expired_backup)
    listen_as_master(step);
  else
    resume_adverts(step);
}

void Router::apply(const input::RestoreHold &input) {
  report(input);
  vars_.held = true;
  vars_.awaits_other = input.awaits_other;
}

void Router::apply(const input::ReleaseHold &input, Instant now, Effects &effects) {
  report(input, now);
  if (in_switchover()) return handle(Trigger::release_hold, {.now = now, .effects = effects});
  Step step{.now = now, .effects = effects};
  set_held(false, step);
  vars_.awaits_other = false;
}

bool Router::outranks_master() const {
  return vars_.state == State::backup && vars_.master && !vars_.resigned && vars_.master->priority < vars_.priority;
}

void Router::apply(const input::Preempt &input, Instant now, Effects &effects) {
  if (!outranks_master()) return;
  report(input, now);
  vars_.preempting = vars_.master;
  handle(Trigger::preempt, {.now = now, .effects = effects});
}

}  // namespace sempervivum::vrrp
