// Graceful stop: the master resigns, sends no more adverts, and keeps its VIPs until a successor advertises. It also
// releases them and stops at a fault, or when successor_timeout has passed without a successor.
#include "vrrp/router/router.hpp"

namespace sempervivum::vrrp {

using base::Instant;

/// A listening or stalled master cannot know whether a peer has the VIPs, so it stops at once.
void Router::apply(const input::StopGracefully &input, Instant now, Effects &effects) {
  report(input, now);
  Step step{.now = now, .effects = effects, .ending = input.event};
  if (!in_switchover() && !is_steady_master(now)) return handle(Trigger::stop, step);
  routine_.reset();
  // A master in a switchover has already sent priority 0.
  if (!in_switchover()) effects.push_back(SendAdvert{base::resign_priority});
  disarm_all(step);
  arm(Timer::advert, now + vars_.config.successor_timeout, step);
  vars_.phase = MasterPhase::stopping;
  vars_.ending = input.event;
  vars_.resigned_at = now;
  explain(step, Why::awaiting_successor, vars_.state);
}

void Router::stop_for_successor(Step &step) {
  if (is_successor(step)) give_up(step, Why::stopped_for_successor);
}

void Router::stop_without_successor(Step &step) { give_up(step, Why::stopped_without_successor); }

void Router::stop_at_once(Step &step) { give_up(step, Why::stopped); }

void Router::give_up(Step &step, Why why) {
  vars_.phase = MasterPhase::normal;
  vars_.started = false;
  step.effects.push_back(RemoveAddresses{});
  disarm_all(step);
  vars_.state = State::init;
  explain(step, why, State::master);
  step.effects.push_back(Notify{vars_.ending});
}

}  // namespace sempervivum::vrrp
