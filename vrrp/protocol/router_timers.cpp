// The timers of a Router. Every change of the master down timer ends a shortened wait (router_fast.cpp).
#include <cstddef>
#include <utility>

#include "vrrp/protocol/router.hpp"

namespace sempervivum::vrrp {

void Router::arm(Timer timer, base::Instant deadline, Step &step) {
  if (timer == Timer::master_down) vars_.scripts_wanted_at = vars_.full_deadline = never;
  deadline_of(timer) = deadline;
  step.effects.push_back(SetTimer{timer, deadline});
}

void Router::shift(Timer timer, base::Duration by, Step &step) {
  const bool is_shortened = timer == Timer::master_down && vars_.full_deadline != never;
  const auto current = is_shortened ? vars_.full_deadline : deadline_of(timer);
  if (current != never && by.count() != 0) arm(timer, current + by, step);
}

void Router::disarm(Timer timer, Step &step) {
  if (timer == Timer::master_down) vars_.scripts_wanted_at = vars_.full_deadline = never;
  if (std::exchange(deadline_of(timer), never) != never) step.effects.push_back(CancelTimer{timer});
}

void Router::disarm_all(Step &step) {
  vars_.next_burst.reset();
  for (std::size_t timer = 0; timer < timer_count; ++timer) disarm(static_cast<Timer>(timer), step);
}

}  // namespace sempervivum::vrrp
