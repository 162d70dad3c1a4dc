// A master that retires: it has resigned, and still answers for its addresses until it hears
// whoever follows it. Then, at a fault, and in any case when nobody has come within the time
// that any successor needs, it gives them up and ends. Until then it is master, and silent.
#include <utility>

#include "vrrp/protocol/router.hpp"

namespace sempervivum::vrrp {

using base::Instant;

/// One that is silent, or has been for too long, knows nothing of who has the addresses.
void Router::retire(Event event, Instant now, Effects &effects) {
  report({.what = RouterInput::What::retire, .event = event, .at = now});
  Step step{.now = now, .effects = effects, .ending = event};
  if (!room_ && !is_steady_master(now)) return take(Input::stop, step);
  routine_.reset();
  // Who makes room for another one has resigned already.
  if (!std::exchange(room_, {})) effects.push_back(SendAdvert{base::resign_priority});
  disarm_all(step);
  arm(Timer::advert, now + longest_hold, step);
  retiring_ = Retiring{event, now};
  note(step, Why::retiring, state_);
}

/// An advert that was under way when we resigned proves nothing.
bool Router::succeeded_by(Input input, Instant since, const Step &step) {
  const bool heard = input == Input::hear_lower || input == Input::hear_equal || input == Input::hear_higher;
  return heard && step.now > since;
}

void Router::retire_on(Input input, Step &step) {
  if (succeeded_by(input, retiring_->since, step)) return give_up(step, Why::succeeded);
  if (input == Input::advert_due || input == Input::fault || input == Input::stop) give_up(step, Why::not_succeeded);
}

void Router::give_up(Step &step, Why why) {
  const auto ending = retiring_->ending;
  retiring_.reset();
  started_ = false;
  step.effects.push_back(RemoveAddresses{});
  disarm_all(step);
  state_ = State::init;
  note(step, why, State::master);
  step.effects.push_back(Notify{ending});
}

}  // namespace sempervivum::vrrp
