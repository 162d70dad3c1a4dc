// What a backup makes of adverts, of their absence, and of a master that leaves.
#include <algorithm>
#include <chrono>
#include <utility>

#include "vrrp/protocol/router.hpp"

namespace sempervivum::vrrp {

using base::Duration;
using base::Instant;

void Router::await_resigned(Step &step) { wait_skew_time(Why::master_resigned, step); }

void Router::await_lost(Step &step) {
  if (!master_ || resigned_) return;
  step.advert = &*master_;
  wait_skew_time(Why::master_lost, step);
}

void Router::wait_skew_time(Why why, Step &step) {
  resigned_ = true;
  master_lost_ = why == Why::master_lost;
  awaits_other_ = false;
  wants_master_ = false;
  listened_ = false;
  preempting_.reset();
  arm(Timer::master_down, step.now + skew_time(), step);
  note(step, why, state_);
}

void Router::follow(Step &step) {
  disarm(Timer::preempt_delay, step);
  may_preempt_ = false;
  accept(step);
}

void Router::weigh_lower(Step &step) {
  if (config_.nopreempt || reserve_) return accept(step);
  if (config_.preempt_delay.count() == 0 || may_preempt_) {
    preempting_ = *step.advert;
    return note(step, Why::preempting, state_);
  }
  if (!deadline(Timer::preempt_delay)) arm(Timer::preempt_delay, step.now + config_.preempt_delay, step);
  accept(step);
}

void Router::accept(Step &step) {
  const bool is_new = !master_ || master_->sender != step.advert->sender;
  const bool was_near = !is_new && nearly_took_over(step);
  learn(*step.advert);
  resigned_ = false;
  awaits_other_ = false;
  wants_master_ = false;
  listened_ = false;
  preempting_.reset();
  arm(Timer::master_down, step.now + master_down_interval(), step);
  routine_ = {master_down_interval(), spare()};
  if (is_new) note(step, Why::following, state_);
  if (was_near) note(step, Why::nearly_silent, state_);
}

/// Half an interval decides whether one advert or none was left to be missed. Where
/// the first missed advert is a take-over, every one is the last.
Duration Router::spare() const {
  return config_.down_timer_adverts < 2 ? Duration::min() : skew_time() + master_interval_ / 2;
}

/// A backup that hears its master again when only the next advert's loss was missing
/// says so (nearly_silent): a network or a master that is close to a take-over.
bool Router::nearly_took_over(const Step &step) const {
  const auto due = deadline(Timer::master_down);
  return due && !resigned_ && *due - step.now < spare();
}

bool Router::is_routine(const HeardAdvert &advert, Instant now) const {
  return routine_ && advert == *master_ &&
         deadlines_[static_cast<std::size_t>(Timer::master_down)] - now >= routine_->spare;
}

void Router::allow_preemption(Step &) { may_preempt_ = true; }

// The master down timer starts anew at each change. A link that passes at once does not delay the election.
void Router::set_link_passes(bool passes, Instant now, Effects &effects) {
  if (passes != awaits_link()) return;
  report({.what = RouterInput::What::link_passes, .yes = passes, .at = now});
  const auto blocked_at = std::exchange(link_blocked_at_, passes ? never : now);
  const auto grace = std::min<Duration>(std::chrono::milliseconds{250}, master_down_interval() / 2);
  if (state_ != State::backup || (passes && now - blocked_at <= grace)) return;
  routine_.reset();
  resigned_ = false;
  wants_master_ = false;
  Step step{.now = now, .effects = effects};
  arm(Timer::master_down, now + master_down_interval(), step);
}

void Router::master_is_down(Step &step) {
  if (awaits_other_ || awaits_link()) return arm(Timer::master_down, step.now + master_down_interval(), step);
  const bool late = step.now - step.due >= master_interval_;
  if (late && !std::exchange(listened_, true)) {
    arm(Timer::master_down, step.now + skew_time(), step);
    return note(step, Why::woke_late, state_);
  }
  if (gate_open_)
    take_over(step);
  else
    await_group(step);
}

void Router::await_group(Step &step) {
  const bool is_new = !std::exchange(wants_master_, true);
  arm(Timer::master_down, step.now + master_down_interval(), step);
  if (is_new) note(step, Why::awaiting_group, state_);
}

void Router::take_over(Step &step) {
  if (preempting_) step.advert = &*preempting_;
  const bool planned = resigned_ && !master_lost_ && config_.revision > 0;
  const auto absence = planned ? Why::master_left : Why::master_silent;
  become_master(step, preempting_ ? Why::preempted : absence);
  preempting_.reset();
}

}  // namespace sempervivum::vrrp
