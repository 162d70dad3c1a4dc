// A master that has stalled: its process was not scheduled for so long that a peer may have taken over.
//
// The master first reads the adverts that have queued, and its overdue timer then decides. If a peer still advertises,
// the master becomes backup without sending anything. Otherwise it keeps its state, advertises, and announces its VIPs,
// because a paused virtual machine may have missed the adverts of a peer.
//
// With timer_expired_backup it listens for a master down interval before it advertises again:
//   * If it knows a peer, it first becomes backup, without sending anything.
//   * If it knows none (it has never received an advert, or the last was a resignation), it stays master and keeps its
//     VIPs, so that a pause of the only router causes no outage. An advert of a peer, a fault, a yield or a stop makes
//     it a backup as above.
//
// An owner (priority 255) stays master in either case.
#include <algorithm>

#include "vrrp/router/router.hpp"

namespace sempervivum::vrrp {

using base::Duration;
using base::Instant;

/// Returns by how much the next advert is overdue, at least.
Duration Router::advert_delay(Instant now) const {
  return std::max(now - last_advertised() - vars_.config.advert_interval, Duration::zero());
}

/// A backup with the default down_timer_adverts reports a near failover from this delay on.
bool Router::has_missed_adverts(Instant now) const { return advert_delay(now) >= vars_.config.advert_interval * 3 / 2; }

/// Changes the state or phase of a master that has stalled, or that is still listening after a stall.
/// Returns false if the trigger needs no further handling.
bool Router::survives_stall(Trigger trigger, Step &step) {
  if (step.now < vars_.stall_deadline && !listens()) return true;
  if (!is_owner())
    return vars_.config.timer_expired_backup || listens() ? survives_by_listening(trigger, step)
                                                          : survives_by_queued_adverts(trigger, step);
  if (trigger == Trigger::fault && !listens()) return true;
  if (listens())
    resume_adverts(step);
  else
    continue_after_stall(step);
  return true;
}

bool Router::survives_by_queued_adverts(Trigger trigger, Step &step) {
  switch (trigger) {
    case Trigger::resignation_received:
    case Trigger::lower_received:
    case Trigger::equal_received:
    case Trigger::higher_received: look_for_successor(step); return false;
    case Trigger::advert_due:
    case Trigger::announce_again_due:
    case Trigger::announce_refresh_due:
    case Trigger::announce_lower_due: break;
    case Trigger::join_announcement: return false;
    default: return true;
  }
  if (vars_.successor) {
    follow_successor(step);
    return false;
  }
  continue_after_stall(step);
  return true;
}

/// A peer that took over, and has since resigned or fallen silent, is no successor.
void Router::look_for_successor(Step &step) {
  const auto &advert = *step.advert;
  if (advert.priority != base::resign_priority && step.queued_for < advert.interval * 3 / 2)
    vars_.successor = advert;
  else if (vars_.successor && vars_.successor->sender == advert.sender)
    vars_.successor.reset();
}

void Router::follow_successor(Step &step) {
  const auto advert = *vars_.successor;
  vars_.successor.reset();
  step_down_after_stall(step);
  handle(rank(advert), {.now = step.now, .effects = step.effects, .advert = &advert});
}

/// The overdue advert timer sends the advert. A peer may have announced the VIPs meanwhile. If that peer outranks us it
/// corrects our announcements, but not with garp_lower_prio_repeat 0, so only an owner announces regardless of that.
void Router::continue_after_stall(Step &step) {
  Step own{.now = step.now, .effects = step.effects, .stall = advert_delay(step.now)};
  vars_.stall_deadline = step.now + peer_down_interval();
  if (is_owner())
    announce(vars_.config.announce.repeat, step);
  else
    announce_against_rival(step);
  explain(own, is_owner() ? Why::stalled_owner : Why::stalled_master, vars_.state);
}

void Router::step_down_after_stall(Step &step) {
  Step own{.now = step.now, .effects = step.effects, .stall = listens() ? Duration{} : advert_delay(step.now)};
  vars_.phase = MasterPhase::normal;
  step.effects.push_back(RemoveAddresses{});
  disarm_all(step);
  become_backup(own, Why::stalled);
}

// timer_expired_backup.

bool Router::survives_by_listening(Trigger trigger, Step &step) {
  const bool disturbed = trigger == Trigger::fault || trigger == Trigger::yield || trigger == Trigger::join_backup ||
                         trigger == Trigger::stop;
  if (vars_.knows_peer || disturbed) {
    step_down_after_stall(step);
  } else if (step.now >= vars_.stall_deadline) {
    listen_as_master(step);
    return false;
  }
  return true;
}

/// Listens for as long as a backup would wait.
void Router::listen_as_master(Step &step) {
  const bool was_advertising = vars_.phase == MasterPhase::normal;
  Step own{.now = step.now, .effects = step.effects, .stall = was_advertising ? advert_delay(step.now) : Duration{}};
  vars_.phase = MasterPhase::listening;
  disarm_all(step);
  listen_until(step.now + master_down_interval(), step);
  explain(own, Why::stalled_alone, vars_.state);
}

/// Sends no advert until `end`. If the timer for `end` fires an advert interval late, the process has stalled again.
void Router::listen_until(Instant end, Step &step) {
  arm(Timer::advert, end, step);
  vars_.stall_deadline = end + vars_.config.advert_interval;
}

/// Another master has resigned. Its successor, if there is one, advertises within the skew time.
void Router::listen_for_successor(Step &step) { listen_until(step.now + skew_time(), step); }

}  // namespace sempervivum::vrrp
