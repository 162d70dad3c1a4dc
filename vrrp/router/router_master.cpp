// The master state: the handlers of its rules in router_rules.cpp.
#include <algorithm>
#include <utility>

#include "vrrp/router/router.hpp"

namespace sempervivum::vrrp {
namespace {

using base::Duration;
using base::Instant;
using base::Priority;

/// Returns the first slot of a schedule after `now`. Slots missed in a stall are skipped, to avoid a burst.
Instant next_slot(Instant due, Duration period, Instant now) { return due + period * ((now - due) / period + 1); }

}  // namespace

void Router::answer_resignation(Step &step) {
  advertise(step);
  explain(step, Why::rival_resigned, vars_.state);
}

void Router::stay_master(Step &step) {
  if (!vars_.config.lower_priority_no_advert) advertise(step);
  announce_against_rival(step);
  const bool tie = step.advert->priority == vars_.priority;
  explain(step, tie ? Why::kept_lower_address : Why::kept_lower_priority, vars_.state);
  step.effects.push_back(Notify{Event::master_rx_lower_priority});
}

void Router::announce_against_rival(Step &step) {
  const auto &policy = vars_.config.announce;
  announce(policy.lower_priority_repeat, step);
  // Each such advert restarts the timer, so the last burst follows the other master's last advert.
  if (policy.lower_priority_repeat > 0 && policy.lower_priority_delay.count() > 0)
    arm(Timer::announce_lower, step.now + policy.lower_priority_delay, step);
}

/// Two owners (priority 255) of one address are a configuration error that the protocol cannot resolve. The one with
/// the lower address steps down. If it does not, the other one lowers its priority to 254 after two of its own
/// intervals and a margin. It returns to 255 when it becomes master or receives any other advert.
void Router::break_tie(Step &step) {
  if (step.advert->sender > vars_.own_address) return lose_election(step);
  if (!is_owner() || !other_owner_persists(step)) return stay_master(step);
  change_priority(Priority{254}, step);
  lose_election(step);
}

/// Returns whether the other owner has had time to receive our adverts and still advertises. Its adverts belong to one
/// conflict until it is silent for a master down interval.
bool Router::other_owner_persists(const Step &step) {
  const auto &[sender, priority, interval] = *step.advert;
  const auto &known = vars_.conflict;
  if (!known || known->rival != sender || step.now - known->last_heard >= master_down_interval()) {
    const auto timeout = 2 * vars_.config.advert_interval + std::max(vars_.config.advert_interval, interval) * 6 / 5;
    vars_.conflict.made() = {.rival = sender, .patience_ends = step.now + timeout, .last_heard = step.now};
  }
  vars_.conflict->last_heard = step.now;
  return step.now >= vars_.conflict->patience_ends;
}

void Router::restore_ownership(const HeardAdvert &advert, Step &step) {
  if (!vars_.conflict) return;
  if (advert.sender == vars_.conflict->rival && advert.priority == base::owner_priority) return;
  vars_.conflict.reset();
  if (!is_owner()) change_priority(base::owner_priority, step);
}

void Router::lose_election(Step &step) {
  if (vars_.config.higher_priority_send_advert) advertise(step);
  step.effects.push_back(RemoveAddresses{});
  disarm_all(step);
  const bool tie = step.advert->priority == vars_.priority;
  learn_master(*step.advert);
  become_backup(step, tie ? Why::higher_address : Why::higher_priority);
}

void Router::send_scheduled(Step &step) {
  if (has_missed_adverts(step.now)) {
    step.stall = advert_delay(step.now);
    explain(step, Why::stalled_master, vars_.state);
  }
  advertise(step);
  arm(Timer::advert, next_slot(step.due, vars_.config.advert_interval, step.now), step);
}

void Router::announce_again(Step &step) { announce(vars_.config.announce.repeat, step); }

void Router::announce_refresh(Step &step) {
  if (const auto rounds = vars_.config.announce.refresh_repeat; rounds > 0)
    step.effects.push_back(Announce{.rounds = rounds, .is_refresh = true});
  arm(Timer::announce_refresh, next_slot(step.due, vars_.config.announce.refresh, step.now), step);
}

void Router::announce_lower(Step &step) { announce(vars_.config.announce.lower_priority_repeat, step); }

void Router::step_down(Step &step) {
  leave_master(step);
  become_backup(step, step.why);
}

void Router::fall_back(Step &step) {
  vars_.phase = MasterPhase::normal;
  step.effects.push_back(RemoveAddresses{});
  disarm_all(step);
  become_backup(step, Why::group_lost);
}

void Router::resume_adverts(Step &step) {
  vars_.phase = MasterPhase::normal;
  advertise(step);
  announce(vars_.config.announce.repeat, step);
  arm_master_timers(step);
  explain(step, Why::no_other_master, vars_.state);
}

}  // namespace sempervivum::vrrp
