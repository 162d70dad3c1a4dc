#include "vrrp/engine/instance.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "base/format.hpp"
#include "vrrp/announce/announcements.hpp"
#include "vrrp/kernel/primary_address.hpp"
#include "vrrp/notify/instance_log.hpp"

namespace sempervivum::vrrp {
namespace {

/// Returns whether the router starts or leaves FAULT. After a handover it only continues.
bool joins_election(const Explain &decision) {
  return !takes_part(decision.from) && takes_part(decision.to) && decision.why != Why::inherited;
}

}  // namespace

Instance::Instance(InstancePlan configured, const Dependencies &dependencies)
    : InstanceDriver{std::move(configured), dependencies.effects},
      dependencies_{dependencies},
      resources_{dependencies.reconciler, [this](base::Instant now) { yield(now); }, OwnedResources::Kind::resource,
                 [this] { announce(plan().router.announce.repeat); }, [this] { return notifies_master(); }},
      port_{{plan(), router(), history_.counters(), dependencies.log, dependencies.sockets, *this}} {
  port_.apply_plan();
  router().set_observer(this);
}

Instance::~Instance() { dependencies_.deferred_effects.forget(*this); }

void Instance::on_effect(const Effect &effect) {
  if (is_urgent(effect))
    execute(effect, {});
  else
    dependencies_.deferred_effects.enqueue(*this, effect, router().priority());
}

void Instance::execute(const Effect &effect, base::Priority priority) {
  std::visit([this, priority](const auto &one) { this->perform(one, priority); }, effect);
}

void Instance::set_initial_health(const Health &health, base::Instant now) {
  if (!health.faults.empty()) report_faults(health.faults);
  if (health.priority != plan().router.priority)
    dependencies_.notifier.notify_priority(plan().name, State::backup, health.priority, plan().notify);
  InstanceDriver::set_initial_health(health, now);
}

// For a member of a sync group, the group applies the health afterwards.
void Instance::resume(const HandoverState::Instance &before, const Health &health, base::Instant now) {
  if (!health.faults.empty()) report_faults(health.faults);
  is_handed_over_ = true;
  port_.resume(before.sequence);
  InstanceDriver::resume(before.memory, health, now);
  if (before.entered.count() != 0 && router().state() == before.memory.state)
    last_transition_.emplace(base::in_seconds(before.entered));
  // The input record restarts from the resumed state.
  recorded_ = {};
  if (router().state() != State::master) return remove_leftover_vips();
  resources_.hold(plan().resources(), plan().name);
  if (before.unsent.rounds > 0) resources_.when_applied([this, unsent = before.unsent] { announce_rest(unsent); });
  announce_extra();
}

/// The previous process may have handed over while it was still trying to remove them.
void Instance::remove_leftover_vips() {
  const auto &link_cache = dependencies_.monitor.link_cache();
  auto left = resolve({plan().resources().addresses, {}, {}}, link_cache).found;
  std::erase_if(left.addresses, [&](const PlannedAddress &planned) {
    const auto *there = link_cache.address(planned.address.key());
    return there == nullptr || !is_marked_virtual(*there) || dependencies_.reconciler.holds(planned.address.key());
  });
  if (!left.empty()) resources_.release(left, plan().name);
}

void Instance::send_advert_now() {
  if (router().state() == State::master) port_.send(router().priority());
}

void Instance::prompt_master() {
  history_.on_prompt_sent();
  on_effect(SendAdvert{prompt_priority});
}

HandoverState::Instance Instance::handover_record() const {
  return {.name = plan().name,
          .vrid = plan().router.vrid,
          .memory = router().snapshot(),
          .sequence = port_.sequence(),
          .unsent = burst_.unsent(),
          .entered = std::chrono::round<std::chrono::microseconds>(std::chrono::duration<double>{last_transition()})};
}

void Instance::on_new_health(const Health &before) {
  if (health().faults != before.faults) report_faults(health().faults);
  log_priority(dependencies_.log, plan().name, before.priority, health().priority);
}

void Instance::on_held() {
  const std::string text{"manual failover: now held as backup, without preemption"};
  dependencies_.log.info("({}) {}", plan().name, text);
  dependencies_.observer.on_remark({Remark::Kind::decision, plan().name, text});
}

void Instance::on_hold_ending(const HeardAdvert &master) {
  dependencies_.log.info("({}) the hold after failover ends: the checks of master {} seem to fail (priority {})",
                         plan().name, master.sender.to_string(), master.priority.value());
}

void Instance::release_obsolete(const InstancePlan &fresh) {
  resources_.release_unwanted(fresh.resources(), plan().name);
}

void Instance::on_new_plan() {
  port_.apply_plan();
  if (router().state() != State::master) return;
  if (hold_resources()) schedule_burst(plan().router.announce.delay);
  announce_extra();
}

void Instance::schedule_burst(base::Duration delay) {
  if (delay.count() == 0) return;
  second_burst_ = std::make_unique<event::Alarm>(dependencies_.timers,
                                                 [this](base::Instant) { announce(plan().router.announce.repeat); });
  second_burst_->arm(base::Clock::now() + delay);
}

void Instance::complete() {
  if (router().state() == State::master && resources_.is_outdated()) hold_resources();
}

/// Returns whether a VIP was added.
bool Instance::hold_resources() {
  const bool has_added = resources_.hold(plan().resources(), plan().name);
  if (has_added) announce(plan().router.announce.repeat);
  return has_added;
}

void Instance::record_lag(base::Duration lag) {
  history_.counters().worst_lag = std::max(history_.counters().worst_lag, lag);
  if (lag > std::chrono::milliseconds{1} && dependencies_.late) dependencies_.late(lag);
}

/// An advert of a master that is about to enter FAULT would unseat its successor.
void Instance::check_links_after_stall(base::Instant now) {
  if (router().state() == State::master && now >= router().earliest_takeover())
    dependencies_.listener.read_link_events();
}

void Instance::on_timer(Timer timer, base::Instant now) {
  check_links_after_stall(now);
  if (timer == Timer::master_down) port_.receive_backlog(now);
  // The other members of a sync group may have other sockets.
  if (router().needs_queued_adverts(now)) dependencies_.sockets.receive_backlog(now);
  if (const auto due = router().deadline(timer)) record_lag(now - *due);
  expire(timer, now);
}

void Instance::on_advert(const HeardAdvert &advert, const Arrival &arrival,
                         const std::optional<base::IpAddress> &missing) {
  // Only an owner answers a queued advert before its timer has fired.
  if (router().priority() == base::owner_priority) check_links_after_stall(arrival.at);
  report(history_.on_advert(advert, arrival.at));
  InstanceDriver::on_advert(advert, arrival.at, arrival.queued_for, missing);
}

// Records the input for reports.

void Instance::on_input(const Router &router, const RouterInput &input, base::Instant at) {
  const auto &counters = history_.counters();
  dependencies_.inputs.add(plan().name, recorded_, router, input, at,
                           counters.adverts_received + counters.adverts_sent);
}

void Instance::on_decision(const Explain &decision, base::Instant at) {
  if (decision.from == State::fault) port_.resynchronise();
  history_.on_decision(decision, at);
  // A second master that keeps advertising causes the same decision with every advert.
  if (history_.last_decision() != decision)
    dependencies_.observer.on_decision(plan().name, decision, cause_of(decision), at);
}

void Instance::report_faults(const FaultSet &faults) {
  if (!faults.empty()) dependencies_.log.info("({}) fault: {}", plan().name, describe(faults));
  dependencies_.observer.on_remark({.kind = Remark::Kind::fault, .name = plan().name, .faults = faults});
  dependencies_.state_counter.on_faults_changed();
}

void Instance::announce_once() {
  if (router().state() == State::master) announce(1);
}

void Instance::repeat_state() {
  if (const auto event = event_of(router().state()))
    dependencies_.notifier.repeat({{Subject::Kind::instance, plan().name}, *event, router().priority()}, plan().notify);
}

void Instance::finish_reset(const EndedConnections &connections) {
  history_.counters().connections_reset += connections.reset;
  reset_tracker().finish(connections);
}

void Instance::apply_binding(const Binding &binding) {
  const bool fell_silent = port_.apply_binding(binding);
  router().apply(input::SetOwnAddress{port_.source()});
  if (fell_silent && plan().unicast()) forget_neighbours(dependencies_.netlink, binding.link->index, plan().peers);
}

bool Instance::check_source() {
  if (!plan().needs_source()) {
    source_watch_.reset();
    return false;
  }
  if (!source_watch_)
    source_watch_ = std::make_unique<SourceWatch>(
        dependencies_.timers, dependencies_.monitor.link_cache(), dependencies_.local_routes,
        [this](base::Instant now) { dependencies_.listener.refresh(*this, now); });
  return source_watch_->check(plan(), router().snapshot(), base::Clock::now());
}

bool Instance::is_faulted_by_role(const ScriptMonitor &scripts) const {
  if (router().state() != State::fault) return false;
  const auto is_role = [&](const Fault &fault) { return scripts.is_role_fault(fault); };
  const auto has_no_other = [&](const InstanceDriver *one) {
    return std::ranges::all_of(one->health().faults, is_role);
  };
  const auto has_fault = [](const InstanceDriver *one) { return !one->health().faults.empty(); };
  if (group() == nullptr) return has_fault(this) && has_no_other(this);
  return std::ranges::all_of(group()->members(), has_no_other) && std::ranges::any_of(group()->members(), has_fault);
}

bool Instance::yields_to_standby(const ScriptMonitor &scripts) const {
  const auto is_weighted_role = [&](const TrackRule &rule) {
    return rule.kind == TrackKind::script && rule.weight != 0 && scripts.tells_role(rule.name) &&
           (scripts.verdict(rule.name) == Verdict::good) != rule.reverse;
  };
  return router().state() == State::master && std::ranges::any_of(plan().trackers, is_weighted_role);
}

void Instance::add_problems(base::Problems &problems) const {
  if (source_watch_) source_watch_->add_problems(plan(), problems);
  const auto *link = dependencies_.monitor.link(plan().base_interface.view());
  if (router().state() == State::master && !plan().track_primary && link != nullptr && !link->is_up())
    problems.list.push_back(
        {.text = base::format("{} is master, and no peer can hear it because {} is down", plan().name, link->name),
         .kind = base::ProblemKind::link_down,
         .instance = plan().name});
}

// Effects.

void Instance::perform(const SendAdvert &effect, base::Priority) {
  port_.send(effect.priority);
  dependencies_.lease.on_advert(plan().router.advert_interval);
}

void Instance::perform(const SetTimer &effect, base::Priority) {
  auto &alarm = alarms_[std::to_underlying(effect.timer)];
  if (!alarm) {
    auto due = [this, timer = effect.timer](base::Instant now) { on_timer(timer, now); };
    alarm = std::make_unique<event::Alarm>(dependencies_.timers, std::move(due));
  }
  alarm->arm(effect.deadline);
}

void Instance::perform(const CancelTimer &effect, base::Priority) {
  if (const auto &alarm = alarms_[std::to_underlying(effect.timer)]) alarm->cancel();
}

void Instance::perform(const AddAddresses &, base::Priority) {
  resources_.hold(plan().resources(), plan().name);
  log_setting(dependencies_.log, plan());
  announce_extra();
}

void Instance::perform(const RemoveAddresses &, base::Priority) {
  stop_announcing();
  log_removing(dependencies_.log, plan());
  resources_.release(plan().resources(), plan().name);
}

void Instance::perform(const Announce &effect, base::Priority) { announce(effect.rounds, effect.is_refresh); }

void Instance::perform(const RunScripts &, base::Priority) { dependencies_.listener.request_scripts(*this); }

/// The announcements wait until the kernel has set the VIPs.
void Instance::announce(unsigned rounds, bool is_refresh) {
  if (router().in_switchover()) return;
  resources_.when_applied([this, rounds, is_refresh] {
    send_burst(announcements(plan(), dependencies_.monitor.link_cache(), &has_guessed_router_flag_), rounds,
               !is_refresh);
  });
}

void Instance::continue_burst() {
  if (burst_.is_interrupted()) announce_rest(burst_.unsent());
}

/// Leaves out the VIPs that the plan no longer has.
void Instance::announce_rest(const UnsentAnnouncements &unsent) {
  const auto all = announcements(plan(), dependencies_.monitor.link_cache(), &has_guessed_router_flag_);
  send_burst(select_in_order(*all, unsent.addresses), unsent.rounds, true);
}

void Instance::send_burst(const Announcer::Addresses &addresses, unsigned rounds, bool is_urgent) {
  if (rounds > 0) dependencies_.announcement_log.on_burst(plan().name, *addresses);
  burst_ = dependencies_.pacer.announce(addresses, rounds, is_urgent, burst_);
  if (has_guessed_router_flag_) repeat_later();
}

/// Restarts the periodic extra announcements, if they are configured.
void Instance::announce_extra() {
  extra_.reset();
  if (plan().extra.interfaces.empty() || router().in_switchover()) return;
  const auto fresh = [this] {
    const auto &link_cache = dependencies_.monitor.link_cache();
    auto addresses = first_on_each(*announcements(plan(), link_cache), plan().extra.interfaces, link_cache);
    dependencies_.announcement_log.on_burst(plan().name, *addresses);
    return addresses;
  };
  extra_ =
      std::make_unique<ExtraAnnouncements>(dependencies_.timers, dependencies_.pacer, plan().extra.interval, fresh);
}

void Instance::perform(const Notify &effect, base::Priority priority) {
  const auto group_name = group() == nullptr ? std::string_view{} : group()->plan().name;
  dependencies_.notifier.notify({{Subject::Kind::instance, plan().name}, effect.event, priority, group_name},
                                plan().notify, this);
}

std::vector<std::string> Instance::kernel_errors() const {
  auto all = resources_.kernel_errors();
  // Only a master sends again, and so learns that the error is over.
  if (router().state() == State::master && !port_.send_error().empty()) all.push_back(port_.send_error());
  return all;
}

void Instance::stop_announcing() {
  burst_ = {};
  extra_.reset();
  second_burst_.reset();
}

/// The successor is about to announce the VIPs.
void Instance::on_resigning() {
  stop_announcing();
  dependencies_.settings_watch.set_resigning(plan().name, true);
}

void Instance::repeat_later() {
  if (!retry_) retry_ = std::make_unique<base::Retry>(dependencies_.io, [this] { repeat(); });
  retry_->schedule();
}

void Instance::repeat() {
  if (router().state() != State::master || router().in_graceful_stop()) has_guessed_router_flag_ = false;
  if (has_guessed_router_flag_) {
    // Only the flag is needed: nothing is announced until the guess can be corrected.
    std::ignore = announcements(plan(), dependencies_.monitor.link_cache(), &has_guessed_router_flag_);
    if (has_guessed_router_flag_) return repeat_later();
    announce(plan().router.announce.repeat);
  }
  if (!retry_->is_pending()) retry_.reset();
}

void Instance::perform(const Explain &decision, base::Priority) {
  const auto conclusions = history_.on_performed(decision, circumstances(), base::Clock::now());
  // resume() has the time of an inherited state, unless that is unknown.
  if (decision.from != decision.to && (decision.why != Why::inherited || !last_transition_)) last_transition_.emplace();
  if (joins_election(decision)) dependencies_.source_announcer.announce(plan(), port_.source());
  report(conclusions.alert);
  if (decision.why == Why::successor_fails && router().state() == State::master)
    port_.send_with_successors_vips(router().priority());
  if (decision.why == Why::priority_changed)
    dependencies_.notifier.notify_priority(plan().name, decision.to, decision.own_priority, plan().notify);
  dependencies_.state_counter.move(plan().name, decision.from, decision.to);
  if (conclusions.is_logged) log_decision(dependencies_.log, plan().name, decision, cause_of(decision));
  if (decision.to == State::init && history_.woke_at()) dependencies_.listener.on_stop_after_stall(*this);
  if (decision.from == State::master && decision.to != State::master) dependencies_.listener.on_master_left(*this);
  if (decision.from == State::master && decision.to == State::init) dependencies_.listener.on_master_stopped();
  if (router().started() && !router().in_graceful_stop() && !router().in_switchover())
    dependencies_.settings_watch.set_resigning(plan().name, false);
  dependencies_.listener.on_decision();
}

// The history.

InstanceHistory::Circumstances Instance::circumstances() const {
  return {.in_maintenance = std::ranges::contains(health().faults, FaultReason::maintenance, &Fault::reason),
          .last_advert = last_advert()};
}

void Instance::on_rejected(const Rejection &rejection, const Arrival &arrival, bool is_of_master) {
  on_any_advert(arrival.at);
  if (!is_of_master) return;
  report(history_.on_rejected_master(arrival.source, rejection, arrival.at));
  // Each further advert postpones the burst, so it leads the clients back when that master has gone.
  if (router().state() == State::master && !router().in_switchover()) schedule_burst(2 * rejection.interval);
}

// Clients may have followed a second master that has gone without a word to this one.
void Instance::set_findings(std::vector<DoctorFinding> findings) {
  const auto has_error = [](const auto &all) { return std::ranges::any_of(all, &DoctorFinding::is_error); };
  if (router().state() == State::master && has_error(history_.findings()) && !has_error(findings))
    announce(plan().router.announce.repeat);
  for (const auto &alert : history_.set_findings(std::move(findings), base::Clock::now())) report(alert);
}

void Instance::report(const InstanceHistory::Alert &alert) {
  if (alert.warning) dependencies_.log.warning("({}) {}", plan().name, *alert.warning);
  if (!alert.second_master) return;
  dependencies_.observer.on_remark({Remark::Kind::second_master, plan().name, *alert.second_master});
  on_effect(Notify{Event::second_master});
}

}  // namespace sempervivum::vrrp
