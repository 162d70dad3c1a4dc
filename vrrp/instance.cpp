#include "vrrp/instance.hpp"

#include <algorithm>
#include <utility>

#include "netlink/sysctl.hpp"
#include "vrrp/announce/announcements.hpp"
#include "vrrp/group.hpp"
#include "vrrp/notify/instance_log.hpp"

namespace sempervivum::vrrp {

Instance::Instance(InstancePlan plan, const Services &services)
    : services_{services},
      router_{plan.router, base::IpAddress::any(plan.family)},
      claim_{services.reconciler, [this](base::Instant now) { yield(now); }, Claim::Kind::resource,
             [this] { announce(plan_.router.announce.repeat); }},
      port_{{plan_, router_, counters_, services.log, services.sockets, *this}} {
  adopt(std::move(plan));
  router_.set_observer(this);
}

Instance::~Instance() { services_.deferred_effects.forget(*this); }

void Instance::adopt(InstancePlan plan) {
  plan_ = std::move(plan);
  port_.adopt();
}

template <class Input>
void Instance::drive(Input input) {
  auto effects = std::exchange(services_.effects, {});
  effects.clear();
  input(effects);
  for (const auto &effect : effects) carry_out(effect);
  services_.effects = std::move(effects);
}

/// An input of the instance: to its own router, or to its group.
template <class Alone, class Together>
void Instance::pass(Alone alone, Together together) {
  if (group_ != nullptr) return group_->drive(place_, together);
  drive([&](Effects &effects) { alone(router_, effects); });
}

void Instance::carry_out(const Effect &effect) {
  if (is_urgent(effect))
    execute(effect, {});
  else
    services_.deferred_effects.give(*this, effect, router_.priority());
}

void Instance::execute(const Effect &effect, base::Priority priority) {
  std::visit([this, priority](const auto &one) { this->apply(one, priority); }, effect);
}

void Instance::join(Group &group, std::size_t place) {
  group_ = &group;
  place_ = place;
}

void Instance::go_alone(base::Instant now) {
  router_.set_gate(true);
  drive([&](Effects &effects) {
    router_.set_fault(member_health().faulted, now, effects);
    if (member_health().ready) router_.set_ready(now, effects);
  });
}

void Instance::get_ready(const Health &health, base::Instant now) {
  health_ = health;
  if (!health.faults.empty()) note_faults(health.faults);
  if (health.priority != plan_.router.priority)
    services_.notifier.tell_priority(plan_.name, State::backup, health.priority, plan_.notify);
  drive([&](Effects &effects) { router_.set_priority(health.priority, now, effects); });
}

void Instance::start(base::Instant now) {
  drive([&](Effects &effects) { router_.start(member_health().ready, member_health().faulted, now, effects); });
}

// A member of a group has its health told to its group.
void Instance::resume(const HandoverState::Instance &before, base::Instant now) {
  port_.resume(before.sequence);
  drive([&](Effects &effects) { router_.resume(before.memory, now, effects); });
  // Its record begins with what it is now.
  recorded_ = {};
  if (router_.state() != State::master) return;
  claim_.hold(plan_.resources(), plan_.name);
  announce_extra();
}

void Instance::reassure() {
  if (router_.state() == State::master) port_.send(router_.priority());
}

HandoverState::Instance Instance::remembered() const {
  return {.name = plan_.name, .vrid = plan_.router.vrid, .memory = router_.memory(), .sequence = port_.sequence()};
}

void Instance::set_health(const Health &health, base::Instant now) {
  if (health == health_) return;
  // A check may be what has called for the stop.
  if (router_.retires() && std::ranges::none_of(health.faults, cuts_off, &Fault::reason)) return;
  const auto before = std::exchange(health_, health);
  if (health.faults != before.faults) note_faults(health.faults);
  if (!before.faults.empty() && health.faults.empty()) announce_source();
  log_priority(services_.log, plan_.name, before.priority, health.priority);
  const auto alone = [&](Router &router, Effects &effects) {
    router.set_priority(health.priority, now, effects);
    if (before.faults.empty() != health.faults.empty()) router.set_fault(!health.faults.empty(), now, effects);
    if (health.ready && !before.ready) router.set_ready(now, effects);
  };
  pass(alone, [&](SyncGroup &group, std::size_t place, GroupEffects &effects) {
    group.set_priority(place, health.priority, now, effects);
    group.set_health(place, member_health(), now, effects);
  });
}

void Instance::yield(base::Instant now) {
  pass([&](Router &router, Effects &effects) { router.yield(now, effects); },
       [&](SyncGroup &group, std::size_t place, GroupEffects &effects) { group.yield(place, now, effects); });
}

void Instance::lose(const base::IpAddress &router, base::Instant now) {
  if (!plan_.fast_takeover || router_.state() != State::backup) return;
  if (!router_.master() || router_.master()->sender != router) return;
  pass([&](Router &own, Effects &effects) { own.lose_master(now, effects); },
       [&](SyncGroup &group, std::size_t, GroupEffects &effects) { group.lose_master(now, effects); });
}

void Instance::stop(Event event, base::Instant now) {
  drive([&](Effects &effects) { router_.stop(event, now, effects); });
}

bool Instance::may_retire(bool told_or_not) const {
  return router_.state() == State::master && health_.sound && (told_or_not || !plan_.notify.tells_stop());
}

void Instance::retire(Event event, base::Instant now) {
  fall_silent();
  drive([&](Effects &effects) { router_.retire(event, now, effects); });
}

void Instance::make_room(const Room &room, base::Instant now) {
  if (router_.state() == State::master && !router_.makes_room()) {
    if (group_ == nullptr) fall_silent();
    if (group_ != nullptr)
      for (auto *member : group_->members()) member->fall_silent();
  }
  pass([&](Router &router, Effects &effects) { router.make_room(room, now, effects); },
       [&](SyncGroup &group, std::size_t, GroupEffects &effects) { group.make_room(room, now, effects); });
}

void Instance::call_back(base::Instant now) {
  const auto alone = [&](Router &router, Effects &effects) {
    router.end_reserve(now, effects);
    router.preempt(now, effects);
  };
  pass(alone, [&](SyncGroup &group, std::size_t, GroupEffects &effects) { group.call_back(now, effects); });
}

void Instance::shed(const InstancePlan &fresh) { claim_.shed(fresh.resources(), plan_.name); }

void Instance::reconfigure(InstancePlan plan, base::Instant now) {
  const auto fresh = plan.router;
  adopt(std::move(plan));
  if (router_.state() == State::master) {
    hold();
    announce_extra();
  }
  pass([&](Router &router, Effects &effects) { router.reconfigure(fresh, now, effects); },
       [&](SyncGroup &group, std::size_t place, GroupEffects &effects) {
         group.reconfigure(place, fresh, now, effects);
       });
}

void Instance::complete() {
  if (router_.state() == State::master && claim_.is_outdated()) hold();
}

void Instance::hold() {
  if (claim_.hold(plan_.resources(), plan_.name)) announce(plan_.router.announce.repeat);
}

void Instance::note_lag(base::Duration lag) {
  counters_.worst_lag = std::max(counters_.worst_lag, lag);
  if (lag > std::chrono::milliseconds{1} && services_.late) services_.late(lag);
}

void Instance::expire(Timer timer, base::Instant now) {
  if (timer == Timer::master_down) port_.receive_backlog(now);
  if (const auto due = router_.deadline(timer)) note_lag(now - *due);
  pass([&](Router &router, Effects &effects) { router.expire(timer, now, effects); },
       [&](SyncGroup &group, std::size_t place, GroupEffects &effects) { group.expire(place, timer, now, effects); });
}

void Instance::hear(const HeardAdvert &advert, base::Instant now) {
  pass([&](Router &router, Effects &effects) { router.hear(advert, now, effects); },
       [&](SyncGroup &group, std::size_t place, GroupEffects &effects) { group.hear(place, advert, now, effects); });
}

// For who asks later why.

void Instance::note_input(const Router &router, const RouterInput &input) {
  services_.inputs.note(plan_.name, recorded_, router, input, counters_.adverts_received + counters_.adverts_sent);
}

void Instance::note_decision(const Explain &decision, base::Instant at) {
  // Against a rival that goes on it is the same with every advert.
  if (last_decision_ != decision) services_.observer.note(plan_.name, decision, at);
}

void Instance::note_faults(const FaultSet &faults) {
  if (!faults.empty()) services_.log.info("({}) fault: {}", plan_.name, describe(faults));
  const auto text = faults.empty() ? std::string{"no fault any more"} : describe(faults);
  services_.observer.note({Remark::Kind::fault, plan_.name, text});
}

void Instance::announce_once() {
  if (router_.state() == State::master) announce(1);
}

// Other masters.

void Instance::note_refused(RejectReason reason, const Arrival &arrival) {
  if (router_.state() == State::master && may_be_a_master(reason))
    note_second_master(arrival.source, describe(reason).words, arrival.at);
}

void Instance::note_second_master(const base::IpAddress &sender, std::string_view how, base::Instant now) {
  ++counters_.second_master_adverts;
  if (!incidents_.made().rivals.appears(now, router_.master_down_interval())) return;
  ++counters_.second_masters;
  const auto rival = sender.to_string();
  services_.log.warning("({}) split brain: {} is master as well ({}), our priority is {}", plan_.name, rival, how,
                        router_.priority().value());
  services_.observer.note(
      {Remark::Kind::second_master, plan_.name, fmt::format("{} is master as well ({})", rival, how)});
  carry_out(Notify{Event::second_master});
}

void Instance::repeat_state() {
  if (const auto event = event_of(router_.state()))
    services_.notifier.repeat({{Subject::Kind::instance, plan_.name}, *event, router_.priority()}, plan_.notify);
}

void Instance::take_place(const Place &place) {
  const bool fell_silent = port_.take_place(place);
  router_.set_own_address(port_.source());
  if (fell_silent && plan_.unicast()) forget_neighbours(services_.netlink, place.link->index, plan_.peers);
}

// Effects.

void Instance::apply(const SendAdvert &effect, base::Priority) { port_.send(effect.priority); }

void Instance::apply(const SetTimer &effect, base::Priority) {
  auto &alarm = alarms_[static_cast<std::size_t>(effect.timer)];
  if (!alarm) {
    auto due = [this, timer = effect.timer](base::Instant now) { expire(timer, now); };
    alarm = std::make_unique<event::Alarm>(services_.timers, std::move(due));
  }
  alarm->arm(effect.deadline);
}

void Instance::apply(const CancelTimer &effect, base::Priority) {
  if (const auto &alarm = alarms_[static_cast<std::size_t>(effect.timer)]) alarm->cancel();
}

void Instance::apply(const AddAddresses &, base::Priority) {
  claim_.hold(plan_.resources(), plan_.name);
  log_setting(services_.log, plan_);
  announce_extra();
}

void Instance::apply(const RemoveAddresses &, base::Priority) {
  burst_ = {};
  extra_.reset();
  log_removing(services_.log, plan_);
  claim_.release(plan_.resources(), plan_.name);
}

void Instance::apply(const Announce &effect, base::Priority) { announce(effect.rounds); }

/// Nobody is told of an address that is still to be set.
void Instance::announce(unsigned rounds) {
  if (router_.makes_room()) return;
  claim_.when_carried_out(
      [this, rounds] { burst_ = services_.pacer.announce(announcements(plan_, services_.monitor.picture()), rounds); });
}

/// A unicast master that has lost our neighbour entry would not reach us before our master down timer expires.
void Instance::announce_source() {
  if (!plan_.unicast() || router_.state() == State::master) return;
  burst_ = services_.pacer.announce(source_announcement(plan_, port_.source(), services_.monitor.picture()), 1);
}

/// From now on, if it is wanted.
void Instance::announce_extra() {
  extra_.reset();
  if (plan_.extra.interfaces.empty() || router_.makes_room()) return;
  const auto fresh = [this] {
    const auto &picture = services_.monitor.picture();
    return first_on_each(*announcements(plan_, picture), plan_.extra.interfaces, picture);
  };
  extra_ = std::make_unique<ExtraAnnouncements>(services_.timers, services_.pacer, plan_.extra.interval, fresh);
}

void Instance::apply(const Notify &effect, base::Priority priority) {
  services_.notifier.tell({{Subject::Kind::instance, plan_.name}, effect.event, priority}, plan_.notify, this);
}

std::vector<std::string> Instance::refusals() const {
  auto all = claim_.refusals();
  if (!port_.send_trouble().empty()) all.push_back(port_.send_trouble());
  return all;
}

void Instance::remember(const Explain &decision) {
  if (decision.why != Why::priority_changed && decision.why != Why::nearly_silent) last_decision_ = decision;
  if (decision.to == State::master && decision.from != State::master)
    mastered_by_ = awaits_resigned_ ? Why::master_resigned : decision.why;
  awaits_resigned_ = decision.why == Why::master_resigned;
}

void Instance::count(const Explain &decision) {
  if (decision.why == Why::nearly_silent) {
    ++counters_.near_failovers;
    incidents_.made().near_failover_at = base::Clock::now();
  }
  if (decision.from == decision.to) return;
  last_transition_ = base::seconds_since_1970();
  ++counters_.transitions;
  if (decision.to == State::master) ++counters_.became_master;
  if (decision.from == State::master) ++counters_.released_master;
}

/// Of its addresses nothing more is announced; others are about to do so.
void Instance::fall_silent() {
  burst_ = {};
  extra_.reset();
  answer_itself(false);
}

void Instance::answer_itself(bool answers) {
  const bool may = plan_.family == base::Family::ipv4 && plan_.key().virtual_link;
  if (!may || std::exchange(answers_itself_, answers) == answers) return;
  const auto setting = netlink::interface_setting(plan_.family, plan_.interface.view(), "accept_local");
  if (const auto written = netlink::write_sysctl(setting, answers ? 1 : 0); !written)
    services_.log.warning("{}", written.error().message());
}

void Instance::apply(const Explain &decision, base::Priority) {
  count(decision);
  remember(decision);
  const bool stays_master = decision.why == Why::kept_lower_priority || decision.why == Why::kept_lower_address;
  if (stays_master && decision.sender)
    note_second_master(*decision.sender, fmt::format("priority {}", decision.their_priority.value()),
                       base::Clock::now());
  if (decision.why == Why::priority_changed)
    services_.notifier.tell_priority(plan_.name, decision.to, decision.own_priority, plan_.notify);
  services_.state_counter.move(plan_.name, decision.from, decision.to);
  if (decision.why != Why::nearly_silent || incidents_.made().near_lines.admit(base::Clock::now()))
    log_decision(services_.log, plan_.name, decision);
  if (decision.from == State::master && decision.to == State::init) services_.ended();
  if (router_.started() && !router_.retires() && !router_.makes_room()) answer_itself(true);
  services_.decided();
}

}  // namespace sempervivum::vrrp
