#include "vrrp/protocol/router.hpp"

namespace sempervivum::vrrp {

void Router::resume(const RouterState &before, base::Instant now, Effects &effects) {
  Step step{.now = now, .effects = effects};
  vars_.started = true;
  vars_.ready = true;
  vars_.faulted = before.state == State::fault;
  vars_.state = before.state;
  vars_.master_interval = before.master_interval;
  vars_.master = before.master;
  vars_.patience_ends = before.patience_ends;
  vars_.resigned = before.resigned;
  vars_.may_preempt = before.may_preempt;
  vars_.knows_peer = before.knows_peer || before.master;
  vars_.heard_several = before.heard_several;
  if (before.master) count_peer(*before.master);
  if (vars_.state == State::master && before.phase == MasterPhase::listening) vars_.phase = MasterPhase::listening;
  if (vars_.state == State::fault) forget_master();
  for (std::size_t timer = 0; timer < timer_count; ++timer)
    if (before.deadlines[timer] != never) arm(static_cast<Timer>(timer), before.deadlines[timer], step);
  note(step, Why::inherited, State::init);
}

std::optional<base::Instant> Router::renewed() const {
  if (vars_.state == State::master && vars_.phase == MasterPhase::normal) return vars_.patience_ends - patience();
  const auto due = deadline(Timer::master_down);
  return vars_.state == State::backup && due ? std::optional{*due - down_wait()} : std::nullopt;
}

}  // namespace sempervivum::vrrp
