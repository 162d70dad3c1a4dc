// The backup state: adverts, the master down timer, and a master that resigns.
#include <algorithm>
#include <chrono>
#include <utility>

#include "vrrp/router/router.hpp"

namespace sempervivum::vrrp {

using base::Duration;
using base::Instant;

void Router::await_resigned(Step &step) { wait_skew_time(Why::master_resigned, step); }

void Router::await_lost(Step &step) {
  if (!vars_.master || vars_.resigned) return;
  step.advert = &*vars_.master;
  wait_skew_time(Why::master_lost, step);
}

void Router::wait_skew_time(Why why, Step &step) {
  // A repeated resignation must not undo the shorter wait.
  if (vars_.resigned && is_taking_over_early()) return;
  const bool is_repeated = vars_.resigned && !vars_.master_lost;
  vars_.resigned = true;
  vars_.master_lost = why == Why::master_lost;
  vars_.awaits_other = false;
  vars_.wants_master = false;
  vars_.listened = false;
  vars_.preempting.reset();
  arm(Timer::master_down, step.now + skew_time(), step);
  if (vars_.config.fast_failover) return take_over_early_after_resignation(why, step);
  if (!is_repeated) explain(step, why, vars_.state);
}

void Router::follow(Step &step) {
  disarm(Timer::preempt_delay, step);
  vars_.may_preempt = false;
  accept_master(step);
}

void Router::on_lower_priority(Step &step) {
  if (vars_.config.nopreempt || vars_.held) return accept_master(step);
  const bool is_delayed = vars_.config.preempt_delay.count() > 0 && !vars_.may_preempt;
  if (is_delayed && !deadline(Timer::preempt_delay))
    arm(Timer::preempt_delay, step.now + vars_.config.preempt_delay, step);
  const bool is_deferred = vars_.defers_preemption && !(vars_.preempts_fallen_master && is_below_peak(*step.advert));
  if (is_delayed || is_deferred) return accept_master(step);
  const bool has_fallen = has_master_fallen(*step.advert);
  vars_.preempting = *step.advert;
  explain(step, Why::preempting, vars_.state);
  if (has_fallen) take_over_early(step);
}

void Router::apply(const input::DeferPreemption &input, Instant now, Effects &effects) {
  if (input == input::DeferPreemption{vars_.defers_preemption, vars_.preempts_fallen_master, vars_.waits_longer})
    return;
  report(input, now);
  routine_.reset();
  vars_.defers_preemption = input.defers;
  vars_.preempts_fallen_master = input.unless_master_falls;
  vars_.waits_longer = input.waits_longer;
  Step step{.now = now, .effects = effects};
  const bool is_deferred = input.defers && !(input.unless_master_falls && has_fallen_master());
  if (is_deferred && vars_.state == State::backup) stop_preempting(step);
}

bool Router::is_below_peak(const HeardAdvert &advert) const {
  return vars_.master && vars_.master->sender == advert.sender && advert.priority < vars_.master_peak;
}

bool Router::has_fallen_master() const {
  return vars_.master && is_below_peak(vars_.preempting.value_or(*vars_.master));
}

/// The adverts of the master that was to be preempted have not restarted the master down timer.
void Router::stop_preempting(Step &step) {
  routine_.reset();
  if (!std::exchange(vars_.preempting, std::nullopt)) return;
  vars_.wants_master = false;
  arm(Timer::master_down, step.now + master_down_interval(), step);
}

void Router::accept_master(Step &step) {
  const bool is_new = !vars_.master || vars_.master->sender != step.advert->sender;
  const bool was_near = !is_new && nearly_took_over(step.now);
  const bool arrived_in_time = !nearly_took_over(step.now - step.queued_for);
  learn_master(*step.advert);
  vars_.resigned = false;
  vars_.awaits_other = false;
  vars_.wants_master = false;
  vars_.listened = false;
  vars_.preempting.reset();
  arm(Timer::master_down, step.now + master_down_interval(), step);
  routine_ = {master_down_interval(), near_failover_margin()};
  if (is_new) explain(step, Why::following, vars_.state);
  if (was_near) explain_near_failover(arrived_in_time, step);
}

/// If the advert arrived in time, neither the master nor the network was late, but this process.
void Router::explain_near_failover(bool arrived_in_time, Step &step) const {
  if (arrived_in_time) step.stall = step.queued_for;
  explain(step, arrived_in_time ? Why::stalled_backup : Why::near_failover, vars_.state);
}

/// Returns the remaining time below which an advert was the last one before a takeover, with half an interval of
/// tolerance. With down_timer_adverts 1 every advert is the last one, so none is reported.
Duration Router::near_failover_margin() const {
  return vars_.config.down_timer_adverts < 2 ? Duration::min() : skew_time() + vars_.master_interval / 2;
}

/// Returns whether the loss of this advert would have caused a takeover. That is reported (Why::near_failover) as a
/// sign of an unreliable network or master, unless Why::woke_late has already named our own stall. The timer of
/// a router that waits for its sync group has expired already, and only repeats.
bool Router::nearly_took_over(Instant at) const {
  if (vars_.resigned || vars_.listened || vars_.wants_master) return false;
  const auto due = deadline(Timer::master_down);
  return due && *due - at < near_failover_margin();
}

bool Router::is_routine(const HeardAdvert &advert, Instant now) const {
  return routine_ && advert == *vars_.master &&
         vars_.deadlines[std::to_underlying(Timer::master_down)] - now >= routine_->near_failover_margin;
}

void Router::allow_preemption(Step &) { vars_.may_preempt = true; }

// Each change restarts the master down timer. A link that passes packets at once does not delay the election.
void Router::apply(const input::SetLinkPasses &input, Instant now, Effects &effects) {
  if (input.passes != awaits_link()) return;
  report(input, now);
  const auto blocked_at = std::exchange(vars_.link_blocked_at, input.passes ? never : now);
  const auto grace = std::min<Duration>(std::chrono::milliseconds{250}, master_down_interval() / 2);
  if (vars_.state != State::backup || (input.passes && now - blocked_at <= grace)) return;
  routine_.reset();
  vars_.resigned = false;
  vars_.wants_master = false;
  Step step{.now = now, .effects = effects};
  arm(Timer::master_down, now + master_down_interval(), step);
}

/// Returns the delay of the master down timer that counts as a stall. If the master was paused together with this node,
/// it advertises in a moment. One that has resigned does not.
Duration Router::stall_threshold() const {
  if (vars_.resigned) return vars_.master_interval;
  return std::min<Duration>(vars_.master_interval, std::chrono::milliseconds{250});
}

void Router::master_is_down(Step &step) {
  if (vars_.awaits_other || awaits_link()) return arm(Timer::master_down, step.now + master_down_interval(), step);
  const bool has_heard_nobody = !vars_.master && !vars_.preempting && !vars_.resigned;
  if (std::exchange(vars_.is_first_wait, false) && vars_.waits_longer && has_heard_nobody)
    return arm(Timer::master_down, step.now + vars_.config.advert_interval, step);
  const auto delay = step.now - step.due;
  if (delay >= stall_threshold() && !std::exchange(vars_.listened, true)) {
    step.stall = delay;
    arm(Timer::master_down, step.now + skew_time(), step);
    return explain(step, Why::woke_late, vars_.state);
  }
  if (vars_.may_become_master)
    take_over(step);
  else
    await_group(step);
}

void Router::await_group(Step &step) {
  const bool is_new = !std::exchange(vars_.wants_master, true);
  arm(Timer::master_down, step.now + master_down_interval(), step);
  if (is_new) explain(step, Why::awaiting_group, vars_.state);
}

void Router::take_over(Step &step) {
  if (vars_.preempting) step.advert = &*vars_.preempting;
  const bool planned = vars_.resigned && !vars_.master_lost;
  const auto absence = planned ? Why::master_left : Why::master_silent;
  become_master(step, vars_.preempting ? Why::preempted : absence);
  vars_.preempting.reset();
}

}  // namespace sempervivum::vrrp
