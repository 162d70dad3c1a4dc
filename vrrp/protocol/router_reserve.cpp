// A planned move: another router is to be master, and this one its reserve.
//
// A master resigns and goes on answering for its addresses until it hears who follows it, as
// one that retires (router_retire.cpp). If nobody has come in time it is master as before, and
// its clients have noticed nothing; under `forced` it goes all the same, and stays away until
// another router has been master.
#include <algorithm>
#include <utility>

#include "vrrp/protocol/router.hpp"

namespace sempervivum::vrrp {

using base::Duration;
using base::Instant;

/// Who is master first waits its skew time, which is an interval or a second at most.
Duration Router::succession_time() const { return config_.advert_interval + std::chrono::seconds{1}; }

void Router::make_room(const Room &room, Instant now, Effects &effects) {
  report({.what = RouterInput::What::make_room, .at = now, .room = room});
  if (retires()) return;
  if (makes_room()) {
    room_.forced = room_.forced || room.forced;
    room_.for_fault = room_.for_fault || room.for_fault;
    return;
  }
  Step step{.now = now, .effects = effects, .why = Why::yielded};
  if (!room.for_fault) set_reserve(true, step);
  if (state_ == State::backup) return stop_preempting(step);
  // One that is silent, or has been for too long, knows nothing of who has the addresses.
  if (!is_steady_master(now)) return take(Input::yield, step);
  routine_.reset();
  effects.push_back(SendAdvert{base::resign_priority});
  disarm_all(step);
  arm(Timer::advert, now + std::max(room.patience, succession_time()), step);
  phase_ = Phase::making_room;
  room_ = room;
  resigned_at_ = now;
  note(step, Why::retiring, state_);
}

void Router::set_reserve(bool reserve, Step &step) {
  const auto waited = down_wait();
  routine_.reset();
  reserve_ = reserve;
  shift(Timer::master_down, down_wait() - waited, step);
}

void Router::stop_preempting(Step &step) {
  routine_.reset();
  if (!std::exchange(preempting_, std::nullopt)) return;
  arm(Timer::master_down, step.now + master_down_interval(), step);
}

void Router::hand_over(Step &step) {
  if (!is_successor(step)) return;
  learn(*step.advert);
  leave_room(step, Why::relieved);
}

void Router::room_expired(Step &step) {
  if (room_.forced)
    leave_room(step, Why::unrelieved);
  else
    stay(step);
}

void Router::cancel_room(Step &step) {
  step.due = step.now;
  stay(step);
}

void Router::leave_room(Step &step, Why why) {
  const bool for_fault = room_.for_fault;
  phase_ = Phase::normal;
  step.effects.push_back(RemoveAddresses{});
  disarm_all(step);
  awaits_other_ = why == Why::unrelieved && !for_fault;
  if (!for_fault) return become_backup(step, why);
  faulted_ = true;
  forget_master();
  const auto from = std::exchange(state_, State::fault);
  note(step, why, from);
  step.effects.push_back(Notify{Event::fault});
}

/// One that comes to this late may have been told of a master that it has not heard yet.
void Router::stay(Step &step) {
  const bool late = step.now - step.due >= config_.advert_interval;
  reserve_ = false;
  if (late)
    listen_as_master(step);
  else
    speak_again(step);
}

void Router::recall_reserve(bool awaits_other) {
  report({.what = RouterInput::What::recall_reserve, .yes = awaits_other});
  reserve_ = true;
  awaits_other_ = awaits_other;
}

void Router::end_reserve(Instant now, Effects &effects) {
  report({.what = RouterInput::What::end_reserve, .at = now});
  if (makes_room()) return take(Input::join_master, {.now = now, .effects = effects});
  Step step{.now = now, .effects = effects};
  set_reserve(false, step);
  awaits_other_ = false;
}

bool Router::outranks_master() const {
  return state_ == State::backup && master_ && !resigned_ && master_->priority < effective_priority_;
}

void Router::preempt(Instant now, Effects &effects) {
  if (!outranks_master()) return;
  report({.what = RouterInput::What::preempt, .at = now});
  preempting_ = master_;
  take(Input::join_master, {.now = now, .effects = effects});
}

}  // namespace sempervivum::vrrp
