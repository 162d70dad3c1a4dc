// Applies a new configuration to a running router.
#include <algorithm>
#include <utility>

#include "vrrp/router/router.hpp"

namespace sempervivum::vrrp {
namespace {

using base::Duration;
using base::Instant;
using base::Priority;

}  // namespace

void Router::apply(const input::Reconfigure &input, Instant now, Effects &effects) {
  report(input, now);
  Step step{.now = now, .effects = effects};
  routine_.reset();
  const auto waited = down_wait();
  const auto waited_for = peer_down_interval();
  const auto silent_for = max_advert_gap();
  const auto old = std::exchange(vars_.config, input.config);
  vars_.conflict.reset();
  // An owner cannot be held.
  if (input.config.priority == base::owner_priority) vars_.held = vars_.awaits_other = false;
  if (!has_learned_interval()) vars_.master_interval = vars_.config.advert_interval;
  const auto priority = std::exchange(vars_.priority, rebased(old.priority));
  shift(Timer::master_down, down_wait() - waited, step);
  // last_advertised() counts back from this deadline, and an earlier time would look like a stall.
  vars_.stall_deadline += std::max(peer_down_interval() - waited_for, Duration::zero());
  // The backups wait by the old interval until an advert tells them the new one, so no advert is postponed.
  shift(Timer::advert, std::min(max_advert_gap() - silent_for, Duration::zero()), step);
  move_refresh(old.announce.refresh, step);
  move_preempt_delay(old.preempt_delay, step);
  if (vars_.started && priority != vars_.priority) explain(step, Why::priority_changed, vars_.state);
}

Priority Router::rebased(Priority old_base) const {
  if (vars_.config.priority == base::owner_priority || old_base == base::owner_priority) return vars_.config.priority;
  const int shifted = vars_.priority.value() + vars_.config.priority.value() - old_base.value();
  return Priority{static_cast<std::uint8_t>(std::clamp(shifted, 1, 254))};
}

void Router::move_refresh(Duration old_refresh, Step &step) {
  const auto refresh = vars_.config.announce.refresh;
  if (refresh == old_refresh || vars_.state != State::master) return;
  if (refresh.count() == 0) return disarm(Timer::announce_refresh, step);
  if (old_refresh.count() == 0) return arm(Timer::announce_refresh, step.now + refresh, step);
  shift(Timer::announce_refresh, refresh - old_refresh, step);
}

void Router::move_preempt_delay(Duration old_delay, Step &step) {
  if (vars_.config.nopreempt || vars_.config.preempt_delay.count() == 0) return disarm(Timer::preempt_delay, step);
  shift(Timer::preempt_delay, vars_.config.preempt_delay - old_delay, step);
}

}  // namespace sempervivum::vrrp
