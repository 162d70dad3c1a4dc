#include "vrrp/router/router.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

namespace sempervivum::vrrp {
namespace {

using base::Duration;
using base::Instant;
using base::Priority;

}  // namespace

Router::Router(const RouterConfig &config, const base::IpAddress &own_address)
    : vars_{.config = config,
            .own_address = own_address,
            .priority = config.priority,
            .master_interval = config.advert_interval} {}

Duration Router::skew_of(Priority priority, Duration interval) const {
  const Duration unit = vars_.config.version == Version::v2 ? Duration{std::chrono::seconds{1}} : interval;
  return unit * (256 - priority.value()) / 256;
}

Duration Router::skew_time() const {
  const auto skew = skew_of(vars_.priority, vars_.master_interval);
  if (!vars_.held || vars_.config.unicast_peers == 1) return skew;
  // Longer than that of priority 1, and shorter than a resigning master waits (successor_timeout, succession_time).
  return skew_of(Priority{0}, vars_.master_interval) + skew / 32;
}

Duration Router::master_down_interval() const {
  return vars_.master_interval * vars_.config.down_timer_adverts + skew_time();
}

// Inputs.

void Router::apply(const input::Start &input, Instant now, Effects &effects) {
  report(input, now);
  vars_.started = true;
  vars_.ready = input.ready;
  vars_.faulted = input.faulted;
  const bool at_once =
      input.ready && !input.faulted && starts_as_master() && vars_.may_become_master && now >= vars_.startup_delay_ends;
  if (!at_once) effects.push_back(RemoveAddresses{});
  apply_flags({.now = now, .effects = effects});
}

void Router::apply(const input::SetReady &input, Instant now, Effects &effects) {
  report(input, now);
  vars_.ready = true;
  apply_flags({.now = now, .effects = effects});
}

void Router::apply(const input::SetFault &input, Instant now, Effects &effects) {
  report(input, now);
  vars_.faulted = input.faulted;
  apply_flags({.now = now, .effects = effects, .why = input.why});
}

void Router::apply(const input::Advert &input, Instant now, Effects &effects) {
  const auto &advert = input.heard;
  Step step{.now = now, .effects = effects, .queued_for = input.queued_for};
  if (is_routine(advert, now)) return arm(Timer::master_down, now + routine_->wait, step);
  if (!accepts_advert(advert)) return;
  if (should_record(advert, now)) report(input, now);
  vars_.knows_peer = advert.priority != base::resign_priority;
  count_peer(advert);
  if (now < vars_.startup_delay_ends) return;
  if (!awaits_successor()) restore_ownership(advert, step);
  step.advert = &advert;
  handle(rank(advert), step);
}

void Router::apply(const input::Expire &input, Instant now, Effects &effects) {
  static constexpr std::array<Trigger, timer_count> triggers{
      Trigger::advert_due,         Trigger::master_down,          Trigger::preempt_delay_over,
      Trigger::announce_again_due, Trigger::announce_refresh_due, Trigger::announce_lower_due,
  };
  auto &deadline = deadline_of(input.timer);
  if (deadline > now) return;
  if (!is_steady_master(now) || has_missed_adverts(now)) report(input, now);
  const auto due = std::exchange(deadline, never);
  handle(triggers[std::to_underlying(input.timer)], {.now = now, .effects = effects, .due = due});
}

void Router::apply(const input::SetPriority &input, Instant now, Effects &effects) {
  if (vars_.config.priority == base::owner_priority || input.effective == vars_.priority || in_graceful_stop()) return;
  report(input, now);
  Step step{.now = now, .effects = effects};
  const bool falls = input.effective < vars_.priority;
  change_priority(input.effective, step);
  if (falls && vars_.config.fast_failover && is_steady_master(now)) advertise(step);
}

void Router::apply(const input::SetOwnAddress &input) {
  if (vars_.own_address == input.address) return;
  report(input);
  vars_.own_address = input.address;
  routine_.reset();
}

void Router::apply(const input::SetMayBecomeMaster &input) {
  if (vars_.may_become_master != input.allowed) report(input);
  vars_.may_become_master = input.allowed;
}

void Router::apply(const input::LoseMaster &input, Instant now, Effects &effects) {
  report(input, now);
  handle(Trigger::master_lost, {.now = now, .effects = effects});
}

void Router::apply(const input::Yield &input, Instant now, Effects &effects) {
  report(input, now);
  const bool was_steady = is_steady_master(now);
  Step step{.now = now, .effects = effects, .why = input.why};
  handle(Trigger::yield, step);
  if (input.returns_soon && was_steady) arm(Timer::master_down, now + skew_time(), step);
}

void Router::apply(const input::JoinMaster &input, Instant now, Effects &effects) {
  report(input, now);
  handle(Trigger::join_master, {.now = now, .effects = effects});
}

void Router::apply(const input::JoinBackup &input, Instant now, Effects &effects) {
  report(input, now);
  handle(Trigger::join_backup, {.now = now, .effects = effects});
}

void Router::apply(const input::JoinAnnouncement &input, Instant now, Effects &effects) {
  report(input, now);
  handle(Trigger::join_announcement, {.now = now, .effects = effects});
}

void Router::apply(const input::Stop &input, Instant now, Effects &effects) {
  report(input, now);
  handle(Trigger::stop, {.now = now, .effects = effects, .ending = input.event});
}

void Router::handle(Trigger trigger, Step step) {
  routine_.reset();
  if (vars_.state == State::master && !awaits_successor() && !survives_stall(trigger, step)) return;
  const auto handler = handler_of(trigger);
  if (vars_.started && handler != nullptr) (this->*handler)(step);
}

/// Applies the fault and ready flags. A fault takes precedence.
void Router::apply_flags(Step step) {
  if (vars_.faulted)
    handle(Trigger::fault, step);
  else if (vars_.ready)
    handle(Trigger::start, step);
}

Router::Trigger Router::rank(const HeardAdvert &advert) const {
  if (advert.priority == base::resign_priority) return Trigger::resignation_received;
  if (advert.priority < vars_.priority) return Trigger::lower_received;
  return advert.priority == vars_.priority ? Trigger::equal_received : Trigger::higher_received;
}

/// An advert from our own address with our priority or with 0 is an echo. With any other priority it comes from a
/// router that uses the same address.
bool Router::accepts_advert(const HeardAdvert &advert) const {
  if (is_owner() && vars_.config.owner_ignore_adverts && !awaits_successor()) return false;
  if (advert.sender != vars_.own_address) return true;
  return advert.priority != vars_.priority && advert.priority != base::resign_priority;
}

/// In init, in fault and during the startup delay an advert can only change what is known of the peers, or end an
/// owner conflict.
bool Router::should_record(const HeardAdvert &advert, Instant now) const {
  const bool listens =
      now >= vars_.startup_delay_ends && (vars_.state == State::backup || vars_.state == State::master);
  return listens || vars_.conflict || is_new_peer(advert) ||
         vars_.knows_peer != (advert.priority != base::resign_priority);
}

// Init and fault.

/// After a fault an owner waits like any other router, so that a link or a service that flaps does not move the VIPs.
bool Router::skips_election(State from) const { return starts_as_master() && from == State::init; }

void Router::begin(Step &step) {
  const bool at_once = skips_election(vars_.state) && !in_startup_delay(step);
  if (at_once && vars_.may_become_master) return become_master(step, Why::owner);
  become_backup(step, vars_.state == State::init ? Why::started : Why::recovered);
  vars_.wants_master = at_once;
  vars_.is_first_wait = !at_once;
}

void Router::enter_fault(Step &step) {
  const auto from = vars_.state;
  leave_master(step);
  vars_.state = State::fault;
  // A router in fault ignores adverts, so its record of the master would become stale.
  vars_.master.reset();
  explain(step, step.why, from);
  step.effects.push_back(Notify{Event::fault});
}

void Router::end(Step &step) {
  const auto from = vars_.state;
  leave_master(step);
  vars_.state = State::init;
  explain(step, Why::stopped, from);
  step.effects.push_back(Notify{step.ending});
  vars_.started = false;
}

// Entry and exit actions.

void Router::become_master(Step &step, Why why) {
  const auto from = std::exchange(vars_.state, State::master);
  vars_.master.reset();
  vars_.master_interval = vars_.config.advert_interval;
  vars_.wants_master = false;
  vars_.listened = false;
  vars_.held = false;
  vars_.awaits_other = false;
  if (vars_.conflict) vars_.priority = vars_.config.priority;
  vars_.conflict.reset();
  advertise(step);
  step.effects.push_back(AddAddresses{});
  announce(vars_.config.announce.repeat, step);
  disarm_all(step);
  arm_master_timers(step);
  explain(step, why, from);
  step.effects.push_back(Notify{Event::master});
}

/// Returns how much earlier the second advert is sent. A batch must fit into the kernel's default receive buffer, which
/// holds about 90 adverts with some drivers. Batches are larger at short intervals because each costs a wake-up.
Duration Router::stagger() const {
  const auto in_a_turn = vars_.config.advert_interval < std::chrono::seconds{1} ? 64 : 32;
  return batch_time_per_router * (vars_.stagger_index - vars_.stagger_index % in_a_turn) %
         (vars_.config.advert_interval / 2);
}

void Router::become_backup(Step &step, Why why) {
  const auto from = std::exchange(vars_.state, State::backup);
  vars_.resigned = false;
  vars_.wants_master = false;
  vars_.listened = false;
  vars_.may_preempt = false;
  vars_.is_first_wait = false;
  vars_.preempting.reset();
  arm(Timer::master_down, std::max(step.now, vars_.startup_delay_ends) + first_wait(from, step), step);
  explain(step, why, from);
  step.effects.push_back(Notify{Event::backup});
}

/// Returns how long a new backup waits before it takes over.
Duration Router::first_wait(State from, const Step &step) const {
  return skips_election(from) && in_startup_delay(step) ? vars_.config.advert_interval : master_down_interval();
}

/// Arms the timers that follow a master's first advert and its first burst of announcements.
void Router::arm_master_timers(Step &step) {
  const auto &policy = vars_.config.announce;
  arm(Timer::advert, step.now + vars_.config.advert_interval - stagger(), step);
  if (policy.repeat > 0 && policy.delay.count() > 0) arm(Timer::announce_again, step.now + policy.delay, step);
  if (policy.refresh.count() > 0) arm(Timer::announce_refresh, step.now + policy.delay + policy.refresh, step);
}

void Router::resign(Step &step) {
  // A master in a switchover has already sent priority 0.
  if (std::exchange(vars_.phase, MasterPhase::normal) != MasterPhase::switching_over)
    step.effects.push_back(SendAdvert{base::resign_priority});
  step.effects.push_back(RemoveAddresses{});
}

void Router::leave_master(Step &step) {
  if (vars_.state == State::master) resign(step);
  disarm_all(step);
  vars_.wants_master = false;
}

/// Sends an advert with our priority, which restarts the peers' master down timers.
void Router::advertise(Step &step) {
  step.effects.push_back(SendAdvert{vars_.priority});
  vars_.stall_deadline = step.now + peer_down_interval();
  vars_.successor.reset();
}

/// Returns the master down interval of the first peer that would take over from us.
Duration Router::peer_down_interval() const {
  const auto interval = vars_.config.advert_interval;
  return interval * vars_.config.down_timer_adverts + skew_of(vars_.config.rival_priority, interval);
}

void Router::change_priority(Priority effective, Step &step) {
  const auto waited = down_wait();
  routine_.reset();
  vars_.priority = effective;
  shift(Timer::master_down, down_wait() - waited, step);
  if (vars_.started) explain(step, Why::priority_changed, vars_.state);
}

// Bookkeeping.

bool Router::has_learned_interval() const { return vars_.config.version == Version::v3 && vars_.master.has_value(); }

void Router::learn_master(const HeardAdvert &advert) {
  if (!is_below_peak(advert)) vars_.master_peak = advert.priority;
  vars_.master = advert;
  if (vars_.config.version == Version::v3) vars_.master_interval = advert.interval;
}

void Router::explain(Step &step, Why why, State from) const {
  Explain decision{.why = why,
                   .from = from,
                   .to = vars_.state,
                   .own_priority = vars_.priority,
                   .their_priority = {},
                   .sender = std::nullopt,
                   .stall = step.stall};
  if (step.advert != nullptr) {
    decision.their_priority = step.advert->priority;
    decision.sender = step.advert->sender;
  }
  explain(step, decision);
}

void Router::explain(Step &step, const Explain &decision) const {
  step.effects.push_back(decision);
  if (observer_ != nullptr) observer_->on_decision(decision, step.now);
}

void Router::announce(unsigned rounds, Step &step) const {
  if (rounds > 0) step.effects.push_back(Announce{rounds});
}

// The timers. Every change of the master down timer ends a shortened wait (router_fast.cpp).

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
  for (std::size_t timer = 0; timer < timer_count; ++timer) disarm(static_cast<Timer>(timer), step);
}

// The handover to another process.

void Router::resume(const RouterState &before, base::Instant now, Effects &effects) {
  Step step{.now = now, .effects = effects};
  vars_.started = true;
  vars_.ready = true;
  vars_.faulted = before.state == State::fault;
  vars_.state = before.state;
  vars_.master_interval = before.master_interval;
  vars_.master = before.master;
  if (before.master) vars_.master_peak = std::max(before.master_peak, before.master->priority);
  vars_.stall_deadline = before.stall_deadline;
  vars_.resigned = before.resigned;
  vars_.may_preempt = before.may_preempt;
  vars_.knows_peer = before.knows_peer || before.master;
  vars_.heard_several = before.heard_several;
  if (before.master) count_peer(*before.master);
  if (vars_.state == State::master && before.phase == MasterPhase::listening) vars_.phase = MasterPhase::listening;
  if (vars_.state == State::fault) vars_.master.reset();
  for (std::size_t timer = 0; timer < timer_count; ++timer)
    if (before.deadlines[timer] != never) arm(static_cast<Timer>(timer), before.deadlines[timer], step);
  // Another release may read the file differently, and a refresh cannot be repeated without an interval.
  if (vars_.config.announce.refresh.count() == 0) disarm(Timer::announce_refresh, step);
  explain(step, Why::inherited, State::init);
}

std::optional<base::Instant> Router::renewed() const {
  if (vars_.state == State::master && vars_.phase == MasterPhase::normal) return last_advertised();
  const auto due = deadline(Timer::master_down);
  return vars_.state == State::backup && due ? std::optional{*due - down_wait()} : std::nullopt;
}

}  // namespace sempervivum::vrrp
