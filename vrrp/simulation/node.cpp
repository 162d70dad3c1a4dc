#include "vrrp/simulation/node.hpp"

#include <algorithm>
#include <utility>

#include "vrrp/protocol/script_phase.hpp"
#include "vrrp/track/instance_health.hpp"

namespace sempervivum::simulation {
namespace {

using base::Instant;
using vrrp::Router;
using vrrp::State;
using vrrp::SyncGroup;
using vrrp::Timer;
using vrrp::Verdict;
using What = vrrp::RouterInput::What;

event::DeadlineQueue::Key key_of(std::size_t instance, Timer timer) {
  return static_cast<event::DeadlineQueue::Key>(instance * vrrp::timer_count + static_cast<std::size_t>(timer));
}

vrrp::MemberHealth member_health(const vrrp::Health &health) {
  return {.ready = health.ready, .faulted = !health.faults.empty()};
}

/// What is not in the table is well.
Verdict verdict_of(const std::map<std::string, bool, std::less<>> &known, std::string_view name) {
  const auto at = known.find(name);
  return at == known.end() || at->second ? Verdict::good : Verdict::bad;
}

}  // namespace

vrrp::Plan plan_of(const parser::Config &config) {
  const auto any_command = [](const parser::Command &command, const std::optional<parser::Identity> &) {
    return std::optional{
        base::Command{.path = command.argv.empty() ? std::string{} : command.argv.front(), .argv = command.argv}};
  };
  return vrrp::make_plan(config, any_command);
}

Node::Node(const vrrp::Plan &plan, std::vector<base::IpAddress> sources) : plan_{&plan}, sources_{std::move(sources)} {}

// Its life.

void Node::start(Instant now) {
  if (running_ && !stopping_) return;
  crash();
  running_ = true;
  dead_for_us_ = dead_links_;
  begin_checks(now);
  begin(now);
}

/// Each script runs at once and is then seen in its interval.
void Node::begin_checks(Instant now) {
  checks_.clear();
  for (const auto &script : plan_->scripts)
    checks_.push_back({.tracker = vrrp::ScriptTracker{script.rise, script.fall, script.init_fail}, .next = now});
}

void Node::begin(Instant now) {
  instances_.clear();
  instances_.reserve(plan_->instances.size());  // groups point to their routers
  for (std::size_t at = 0; at < plan_->instances.size(); ++at) {
    auto &one = instances_.emplace_back(Router{plan_->instances[at].router, sources_[at]});
    one.router.set_observer(observer_);
    one.health = judge(at);
    one.router.hold_back(now + plan_->startup_delay);
    one.router.set_priority(one.health.priority, now, effects_);
  }
  effects_.clear();
  begin_groups(now);
  for (std::size_t at = 0; at < instances_.size(); ++at) {
    if (instances_[at].group != nullptr) continue;
    const auto health = member_health(instances_[at].health);
    tell(at, {.what = What::start, .yes = health.ready, .faulted = health.faulted, .at = now});
  }
}

void Node::begin_groups(Instant now) {
  groups_.clear();
  for (const auto &plan : plan_->groups) {
    std::vector<SyncGroup::Member> members;
    for (const auto at : plan.members)
      members.push_back({&instances_[at].router, member_health(instances_[at].health)});
    auto &group = groups_.emplace_back(std::make_unique<SyncGroup>(std::move(members)));
    for (std::size_t place = 0; place < plan.members.size(); ++place) {
      instances_[plan.members[place]].group = group.get();
      instances_[plan.members[place]].place = place;
    }
    group->start(now, group_effects_);
    carry_out_all(plan, now);
  }
}

void Node::crash() {
  running_ = false;
  stopping_ = false;
  frozen_ = false;
  instances_.clear();
  groups_.clear();
  checks_.clear();
  delayed_.clear();
  backlog_.clear();
  timers_ = {};
}

/// Nobody who relies on a head start is told of the stop, and what clients would go on to use is well.
bool Node::may_hold(std::size_t instance) const {
  const auto &one = instances_[instance];
  return !plan_->tells_fifos && one.router.state() == State::master && one.health.sound &&
         !plan_->instances[instance].notify.tells_stop();
}

bool Node::may_hold(const vrrp::GroupPlan &group) const {
  return !group.notify.tells_stop() &&
         std::ranges::all_of(group.members, [this](std::size_t member) { return may_hold(member); });
}

void Node::stop(Instant now) {
  if (!running_ || frozen_) return;
  checks_.clear();
  stopping_ = true;
  constexpr auto event = vrrp::Event::stop;
  for (std::size_t at = 0; at < instances_.size(); ++at) {
    if (instances_[at].group != nullptr) continue;
    tell(at, {.what = may_hold(at) ? What::retire : What::stop, .event = event, .at = now});
  }
  for (std::size_t at = 0; at < groups_.size(); ++at) {
    const bool holds = may_hold(plan_->groups[at]);
    holds ? groups_[at]->retire(event, now, group_effects_) : groups_[at]->stop(event, now, group_effects_);
    carry_out_all(plan_->groups[at], now);
  }
  end_with_last();
}

void Node::make_room(Instant now) {
  if (!running_ || frozen_) return;
  for (std::size_t at = 0; at < instances_.size(); ++at)
    pass(
        at, now, [&](Router &router) { router.make_room({}, now, effects_); },
        [&](SyncGroup &group, std::size_t) { group.make_room({}, now, group_effects_); });
}

/// The process ends when nobody holds on to addresses any more.
void Node::end_with_last() {
  if (std::ranges::none_of(instances_, &Router::started, &RunningInstance::router)) crash();
}

/// What came meanwhile is read before the clock is looked at.
void Node::wake(Instant now) {
  if (!std::exchange(frozen_, false)) return;
  for (const auto &[instance, advert] : std::exchange(backlog_, {})) hear(instance, advert, now);
  look(now);
}

// What it finds out.

void Node::set_link(const std::string &interface, bool up, Instant now) {
  up ? void(dead_links_.erase(interface)) : void(dead_links_.insert(interface));
  if (!running_) return;
  const auto &delays = plan_->trackers.delays;
  const auto delay = std::ranges::find(delays, interface, &vrrp::LinkDelay::interface);
  const auto wait = delay == delays.end() ? base::Duration{0} : up ? delay->up : delay->down;
  set_later({.kind = vrrp::TrackKind::interface, .name = interface, .good = up, .at = now}, wait, now);
}

void Node::set_process(const std::string &process, bool runs, Instant now) {
  const auto &all = plan_->trackers.processes;
  const auto plan = std::ranges::find(all, process, &vrrp::ProcessPlan::name);
  if (plan == all.end()) return;
  set_later({.kind = vrrp::TrackKind::process, .name = process, .good = runs, .at = now},
            runs ? plan->fork_delay : plan->terminate_delay, now);
}

/// The opposite that still waits has not lasted.
void Node::set_later(Delayed change, base::Duration delay, Instant now) {
  std::erase_if(delayed_, [&](const Delayed &one) { return one.kind == change.kind && one.name == change.name; });
  change.at = now + delay;
  if (delay > base::Duration{0}) return delayed_.push_back(std::move(change));
  apply(change);
  look(now);
}

void Node::apply(const Delayed &change) {
  if (change.kind == vrrp::TrackKind::process)
    processes_[change.name] = change.good;
  else if (change.good)
    dead_for_us_.erase(change.name);
  else
    dead_for_us_.insert(change.name);
}

void Node::set_file(const std::string &file, int number, Instant now) {
  files_[file] = number;
  look(now);
}

void Node::set_script(const std::string &script, bool succeeds, Instant next) {
  succeeds ? void(failing_.erase(script)) : void(failing_.insert(script));
  for (std::size_t at = 0; at < checks_.size(); ++at)
    if (plan_->scripts[at].name == script) checks_[at].next = next;
}

/// As the engine does: who follows that very neighbour may take over at once.
void Node::set_session(const std::string &session, base::BfdEvent event, Instant now) {
  sessions_[session] = is_good(event);
  look(now);
  if (event != base::BfdEvent::expired || !running_ || frozen_) return;
  const auto &known = plan_->trackers.sessions;
  const auto lost = std::ranges::find(known, session, &vrrp::SessionPlan::name);
  for (std::size_t at = 0; lost != known.end() && at < instances_.size(); ++at) {
    const auto &router = instances_[at].router;
    if (!plan_->instances[at].fast_takeover || router.state() != State::backup) continue;
    if (!router.master() || router.master()->sender != lost->neighbor) continue;
    pass(
        at, now, [&](Router &own) { own.lose_master(now, effects_); },
        [&](SyncGroup &group, std::size_t) { group.lose_master(now, group_effects_); });
  }
}

void Node::hear(std::size_t instance, const vrrp::HeardAdvert &advert, Instant now) {
  if (frozen_) return backlog_.push_back({instance, advert});
  if (!running_) return;
  pass(
      instance, now, [&](Router &router) { router.hear(advert, now, effects_); },
      [&](SyncGroup &group, std::size_t place) { group.hear(place, advert, now, group_effects_); });
}

void Node::set_fault(const vrrp::Fault &fault, bool there, Instant now) {
  there ? void(faults_.insert(fault)) : void(faults_.erase(fault));
  look(now);
}

void Node::tell(std::size_t instance, const vrrp::RouterInput &input) {
  pass(
      instance, input.at, [&](Router &router) { vrrp::tell(router, input, effects_); },
      [](SyncGroup &, std::size_t) {});
}

vrrp::Health Node::judge(std::size_t instance) const {
  const auto &plan = plan_->instances[instance];
  const auto is_up = [this](const std::string &name) { return !dead_for_us_.contains(name); };
  const auto script = [this](const std::string &name) {
    const auto at = std::ranges::find(plan_->scripts, name, &vrrp::ScriptPlan::name) - plan_->scripts.begin();
    return std::cmp_less(at, checks_.size()) ? checks_[static_cast<std::size_t>(at)].tracker.verdict() : Verdict::good;
  };
  const auto file = [this](const std::string &name) {
    const auto at = files_.find(name);
    return std::optional{at == files_.end() ? 0 : at->second};
  };
  const vrrp::TrackerResults results{
      .script = script,
      .file = file,
      .process = [this](const std::string &name) { return verdict_of(processes_, name); },
      .bfd = [this](const std::string &name) { return verdict_of(sessions_, name); }};
  const auto tracked = vrrp::tracks(plan, is_up, results);
  std::vector<vrrp::Fault> others{faults_.begin(), faults_.end()};
  if (plan.fault_without_peer && !plan.unicast()) others.push_back({vrrp::FaultReason::no_unicast_peer, ""});
  return vrrp::evaluate({.base_priority = plan.router.priority,
                         .interface = {.name = plan.base_interface.view(),
                                       .up = is_up(plan.base_interface.text()),
                                       .tracked = plan.track_primary},
                         .tracks = tracked,
                         .others = others});
}

void Node::look(Instant now) {
  if (!running_ || frozen_) return;
  for (std::size_t at = 0; at < instances_.size(); ++at) set_health(at, judge(at), now);
}

void Node::set_health(std::size_t instance, const vrrp::Health &health, Instant now) {
  auto &one = instances_[instance];
  if (health == one.health) return;
  if (one.router.retires() && std::ranges::none_of(health.faults, vrrp::cuts_off, &vrrp::Fault::reason)) return;
  const auto before = std::exchange(one.health, health);
  const auto alone = [&](Router &router) {
    router.set_priority(health.priority, now, effects_);
    if (before.faults.empty() != health.faults.empty()) router.set_fault(!health.faults.empty(), now, effects_);
    if (health.ready && !before.ready) router.set_ready(now, effects_);
  };
  pass(instance, now, alone, [&](SyncGroup &group, std::size_t place) {
    group.set_priority(place, health.priority, now, group_effects_);
    group.set_health(place, member_health(health), now, group_effects_);
  });
}

// Time.

Instant Node::next() {
  if (!running_ || frozen_) return Instant::max();
  auto earliest = timers_.next().value_or(Instant::max());
  for (const auto &check : checks_) earliest = std::min(earliest, check.next);
  for (const auto &change : delayed_) earliest = std::min(earliest, change.at);
  return earliest;
}

void Node::run(Instant now) {
  if (!running_ || frozen_) return;
  if (const auto key = timers_.pop_due(now)) return expire(*key, now);
  const auto change = std::ranges::find_if(delayed_, [now](const Delayed &one) { return one.at <= now; });
  if (change != delayed_.end()) {
    apply(*change);
    delayed_.erase(change);
    return look(now);
  }
  for (std::size_t at = 0; at < checks_.size(); ++at)
    if (checks_[at].next <= now) return run_check(at, now);
}

void Node::run_check(std::size_t script, Instant now) {
  const auto &plan = plan_->scripts[script];
  auto &check = checks_[script];
  check.next = now + plan.interval;
  if (check.tracker.report(!failing_.contains(plan.name))) look(now);
}

void Node::expire(event::DeadlineQueue::Key key, Instant now) {
  const auto timer = static_cast<Timer>(key % vrrp::timer_count);
  pass(
      key / vrrp::timer_count, now, [&](Router &router) { router.expire(timer, now, effects_); },
      [&](SyncGroup &group, std::size_t place) { group.expire(place, timer, now, group_effects_); });
}

// What comes of it.

template <class Alone, class Together>
void Node::pass(std::size_t instance, Instant now, Alone alone, Together together) {
  auto &one = instances_[instance];
  if (one.group != nullptr) {
    together(*one.group, one.place);
    const auto at = std::ranges::find(groups_, one.group, &std::unique_ptr<SyncGroup>::get) - groups_.begin();
    carry_out_all(plan_->groups[static_cast<std::size_t>(at)], now);
  } else {
    alone(one.router);
    for (const auto &effect : effects_) carry_out(instance, effect, now);
    effects_.clear();
  }
  end_with_last();
}

void Node::carry_out_all(const vrrp::GroupPlan &group, Instant now) {
  for (const auto &[member, effect] : std::exchange(group_effects_, {}))
    if (member) carry_out(group.members[*member], effect, now);
}

void Node::carry_out(std::size_t instance, const vrrp::Effect &effect, Instant now) {
  using namespace vrrp;
  if (const auto *advert = std::get_if<SendAdvert>(&effect)) return outbox_.push_back({instance, advert->priority});
  if (const auto *set = std::get_if<SetTimer>(&effect)) return timers_.arm(key_of(instance, set->timer), set->deadline);
  if (const auto *cancel = std::get_if<CancelTimer>(&effect)) return timers_.cancel(key_of(instance, cancel->timer));
  if (std::holds_alternative<AddAddresses>(effect)) instances_[instance].has_addresses = true;
  if (std::holds_alternative<RemoveAddresses>(effect)) instances_[instance].has_addresses = false;
  if (const auto *decision = std::get_if<Explain>(&effect)) decisions_.push_back({now, instance, *decision});
}

// What others see.

State Node::state(std::size_t instance) const { return running_ ? instances_[instance].router.state() : State::init; }

std::vector<base::Priority> Node::priorities() const {
  std::vector<base::Priority> all;
  for (const auto &one : instances_) all.push_back(one.router.priority());
  return all;
}

bool Node::answers(std::size_t instance) const {
  return running_ && !frozen_ && instances_[instance].has_addresses &&
         is_link_up(plan_->instances[instance].base_interface.view());
}

}  // namespace sempervivum::simulation
