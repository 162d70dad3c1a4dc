// A master that retires: it has resigned, and still answers for its addresses until it hears
// whoever follows it. Then, at a fault, and in any case when nobody has come within the time
// that any successor needs, it gives them up and ends. Until then it is master, and silent.
#include "vrrp/protocol/router.hpp"

namespace sempervivum::vrrp {

using base::Instant;

/// One that is silent, or has been for too long, knows nothing of who has the addresses.
void Router::retire(Event event, Instant now, Effects &effects) {
  report({.what = RouterInput::What::retire, .event = event, .at = now});
  Step step{.now = now, .effects = effects, .ending = event};
  if (!makes_room() && !is_steady_master(now)) return take(Input::stop, step);
  routine_.reset();
  // Who makes room for another one has resigned already.
  if (!makes_room()) effects.push_back(SendAdvert{base::resign_priority});
  disarm_all(step);
  arm(Timer::advert, now + vars_.config.stop_hold, step);
  vars_.phase = MasterPhase::retiring;
  vars_.ending = event;
  vars_.resigned_at = now;
  note(step, Why::retiring, vars_.state);
}

void Router::retire_now(Step &step) {
  if (is_successor(step)) give_up(step, Why::succeeded);
}

void Router::retire_alone(Step &step) { give_up(step, Why::not_succeeded); }

void Router::cut_hold_short(Step &step) { give_up(step, Why::stopped); }

void Router::give_up(Step &step, Why why) {
  vars_.phase = MasterPhase::normal;
  vars_.started = false;
  step.effects.push_back(RemoveAddresses{});
  disarm_all(step);
  vars_.state = State::init;
  note(step, why, State::master);
  step.effects.push_back(Notify{vars_.ending});
}

}  // namespace sempervivum::vrrp
