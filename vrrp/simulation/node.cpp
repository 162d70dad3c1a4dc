#include "vrrp/simulation/node.hpp"

#include <algorithm>
#include <cstdint>
#include <ranges>
#include <utility>
#include <variant>

#include "vrrp/track/instance_health.hpp"

namespace sempervivum::simulation {
namespace {

using base::Instant;
using vrrp::State;
using vrrp::Timer;
using vrrp::Verdict;

event::DeadlineQueue::Key key_of(std::size_t instance, Timer timer) {
  return static_cast<event::DeadlineQueue::Key>(instance * vrrp::timer_count + static_cast<std::size_t>(timer));
}

Verdict verdict_of(bool good) { return good ? Verdict::good : Verdict::bad; }

void set_member(auto &set, const auto &value, bool is_member) {
  if (is_member)
    set.insert(value);
  else
    set.erase(value);
}

bool counts_as_up(const auto &debounced, std::string_view name) {
  const auto found = debounced.find(name);
  return found == debounced.end() || found->second.value();
}

}  // namespace

vrrp::Plan plan_of(const parser::Config &config) {
  const auto any_command = [](const parser::Command &command, const std::optional<parser::Identity> &) {
    return std::optional{
        base::Command{.path = command.argv.empty() ? std::string{} : command.argv.front(), .argv = command.argv}};
  };
  // The key files are on the nodes, so each is assumed to hold a usable key.
  parser::KeyFiles key_files;
  for (const auto &path : parser::key_file_paths(config))
    key_files[path].content.assign(parser::min_hmac_key_size, 'k');
  return vrrp::make_plan(config, any_command, netlink::IprouteNames{}, key_files);
}

Node::Node(const vrrp::Plan &plan, std::vector<base::IpAddress> sources) : plan_{&plan}, sources_{std::move(sources)} {}

/// Runs one input of the daemon, and then what the daemon does at the end of a turn of its loop.
template <class Input>
void Node::handle(Instant now, Input input) {
  if (!running_ || frozen_) return;
  now_ = now;
  input();
  if (commands_->is_watching()) commands_->poll(now);
  // The process exits when all routers have stopped.
  if (std::ranges::none_of(instances_, [](const RunningInstance &one) { return one.router().started(); })) kill();
}

// Start, stop and commands.

void Node::start(Instant now) {
  if (running_ && !stopping_) return;
  kill();
  running_ = true;
  now_ = now;
  for (const auto &link : dead_links_) links_.emplace(link, false);
  for (const auto &process : dead_processes_) processes_.emplace(process, false);
  has_addresses_.assign(plan_->instances.size(), false);
  begin_checks(now);
  begin({}, {});
}

/// Each script runs at once, and then at its interval.
void Node::begin_checks(Instant now) {
  for (const auto &script : plan_->scripts)
    checks_.push_back({.tracker = vrrp::ScriptTracker{script.rise, script.fall, script.init_fail}, .next = now});
}

/// The arguments are the states of instances and sync groups after a handover, and empty otherwise.
void Node::begin(const std::vector<vrrp::RouterState> &inherited, const std::vector<State> &groups) {
  commands_.emplace(command_callbacks());
  waiter_.emplace(waiter_callbacks());
  if (plan_->fast_failover) early_.emplace(*plan_->fast_failover, early_callbacks());
  startup_delay_ends_ = inherited.empty() ? now_ + plan_->startup_delay : now_;
  commands_->restore(stored_overrides_, now_);
  for (std::size_t at = 0; at < plan_->instances.size(); ++at) {
    auto &one = instances_.emplace_back(*this, at);
    one.router().apply(vrrp::input::SetOwnAddress{sources_[at]});
    one.router().set_observer(observer_);
    one.router().set_startup_delay(startup_delay_ends_);
    if (!inherited.empty() && inherited[at].state != State::init) {
      one.resume(inherited[at], evaluate_health(at), now_);
      continue;
    }
    one.set_initial_health(evaluate_health(at), now_);
    await_link(one);
  }
  commands_->restore_holds(now_);
  for (const auto &plan : plan_->groups) {
    std::vector<vrrp::InstanceDriver *> members;
    for (const auto at : plan.members) members.push_back(&instances_[at]);
    const auto before = groups.empty() ? State::init : groups[groups_.size()];
    groups_.emplace_back(plan, std::move(members), before).start(now_);
  }
  for (auto &one : instances_) {
    if (one.group() != nullptr) continue;
    if (one.router().started())
      one.run_ungrouped(now_);
    else
      one.start(now_);
  }
  commands_->retain(now_);
}

std::vector<vrrp::InstanceDriver *> Node::drivers() {
  std::vector<vrrp::InstanceDriver *> all;
  for (auto &one : instances_) all.push_back(&one);
  return all;
}

std::size_t Node::script_index(const std::string &script) const {
  const auto &all = plan_->scripts;
  return static_cast<std::size_t>(std::ranges::find(all, script, &vrrp::ScriptPlan::name) - all.begin());
}

vrrp::CommandExecutor::Callbacks Node::command_callbacks() {
  return {.instances = [this] { return drivers(); },
          .time_of_day = [](Instant now) { return base::in_seconds(now.time_since_epoch()); },
          .refresh = [this](Instant) { refresh(); },
          .keep = [this](const vrrp::InstanceOverrides &overrides) { stored_overrides_ = overrides; },
          .set_deadline =
              [this](std::optional<Instant> deadline) { maintenance_end_ = deadline.value_or(Instant::max()); }};
}

void Node::kill() {
  running_ = false;
  stopping_ = false;
  frozen_ = false;
  commands_.reset();
  waiter_.reset();
  early_.reset();
  groups_.clear();
  instances_.clear();
  checks_.clear();
  links_.clear();
  processes_.clear();
  backlog_.clear();
  timers_ = {};
}

void Node::crash() {
  kill();
  for (const auto &instance : plan_->instances) stored_overrides_.release(instance.name);
}

void Node::stop(Instant now) {
  handle(now, [&] {
    early_.reset();
    checks_.clear();
    stopping_ = true;
    const auto policy = effective_stop_policy(vrrp::StopPolicy::unless_notified, *plan_);
    for (auto &one : instances_)
      if (one.group() == nullptr) one.shut_down(policy, now);
    for (auto &group : groups_) group.shut_down(policy, now);
  });
}

void Node::hand_over(Instant now) {
  if (stopping_) return;
  handle(now, [&] {
    commands_->cancel_switchovers(now);
    std::vector<vrrp::RouterState> inherited;
    for (std::size_t at = 0; at < instances_.size(); ++at) {
      if (state(at) == State::master) outbox_.push_back({at, priority(at)});
      inherited.push_back(router(at).snapshot());
    }
    const auto groups = groups_ | std::views::transform(&vrrp::GroupDriver::state) | std::ranges::to<std::vector>();
    groups_.clear();
    instances_.clear();
    timers_ = {};
    begin(inherited, groups);
  });
}

void Node::reload(Instant now) {
  handle(now, [&] {
    if (early_) early_->on_reload(now);
    for (auto [instance, planned] : std::views::zip(instances_, plan_->instances)) instance.reconfigure(planned, now);
    refresh();
  });
}

void Node::execute(vrrp::OperatorCommand command, vrrp::CommandExecutor::Done done, Instant now) {
  handle(now, [&] { commands_->execute(std::move(command), std::move(done), now); });
}

/// The adverts that arrived during the freeze are read before the timers fire.
void Node::wake(Instant now) {
  if (!std::exchange(frozen_, false)) return;
  for (const auto &[instance, advert, arrived] : std::exchange(backlog_, {}))
    on_advert(instance, advert, now, now - arrived);
  update_health(now);
}

// Trackers and adverts.

void Node::set_link(const std::string &interface, bool up, Instant now) {
  set_member(dead_links_, interface, !up);
  if (!running_) return;
  handle(now, [&] {
    waiter_->end(interface, now);
    for (auto &one : instances_)
      if (one.plan().base_interface == interface) await_link(one);
  });
  const auto &delays = plan_->trackers.delays;
  const auto delay = std::ranges::find(delays, interface, &vrrp::LinkDelay::interface);
  const auto wait = delay == delays.end() ? base::Duration{0} : up ? delay->up : delay->down;
  if (links_.try_emplace(interface, true).first->second.observe(up, wait, now)) update_health(now);
}

void Node::set_process(const std::string &process, bool runs, Instant now) {
  set_member(dead_processes_, process, !runs);
  const auto &all = plan_->trackers.processes;
  const auto plan = std::ranges::find(all, process, &vrrp::ProcessPlan::name);
  if (!running_ || plan == all.end()) return;
  const auto wait = runs ? plan->fork_delay : plan->terminate_delay;
  if (processes_.try_emplace(process, true).first->second.observe(runs, wait, now)) update_health(now);
}

void Node::set_file(const std::string &file, int number, Instant now) {
  files_[file] = number;
  update_health(now);
}

void Node::set_script(const std::string &script, bool succeeds, Instant next) {
  set_member(failing_, script, !succeeds);
  for (auto [planned, check] : std::views::zip(plan_->scripts, checks_))
    if (planned.name == script) check.next = next;
}

void Node::set_session(const std::string &session, base::BfdEvent event, Instant now) {
  sessions_[session] = is_good(event);
  update_health(now);
  const auto &known = plan_->trackers.sessions;
  const auto lost = std::ranges::find(known, session, &vrrp::SessionPlan::name);
  if (event != base::BfdEvent::expired || lost == known.end()) return;
  handle(now, [&] {
    for (auto &one : instances_) one.on_neighbour_lost(lost->neighbor, now);
  });
}

void Node::on_advert(std::size_t instance, const vrrp::HeardAdvert &advert, Instant now, base::Duration queued_for) {
  if (frozen_) return backlog_.push_back({instance, advert, now});
  handle(now, [&] { instances_[instance].on_advert(advert, now, queued_for); });
}

void Node::set_fault(const vrrp::Fault &fault, bool there, Instant now) {
  set_member(faults_, fault, there);
  update_health(now);
}

void Node::dispatch(std::size_t instance, const vrrp::RouterInput &input, Instant now) {
  handle(now, [&] { instances_[instance].apply(input, now); });
}

vrrp::Health Node::evaluate_health(std::size_t instance) const {
  const auto &plan = plan_->instances[instance];
  const auto is_up = [this](const std::string &name) { return counts_as_up(links_, name); };
  const auto script = [this](const std::string &name) {
    const auto at = script_index(name);
    return at < checks_.size() ? checks_[at].tracker.verdict() : Verdict::good;
  };
  const auto file = [this](const std::string &name) {
    const auto at = files_.find(name);
    return std::optional{at == files_.end() ? 0 : at->second};
  };
  const vrrp::TrackerResults results{
      .script = script,
      .file = file,
      .process = [this](const std::string &name) { return verdict_of(counts_as_up(processes_, name)); },
      .bfd = [this](const std::string &name) { return verdict_of(!sessions_.contains(name) || sessions_.at(name)); }};
  const auto tracked = vrrp::tracks(plan, is_up, results);
  std::vector<vrrp::Fault> others{faults_.begin(), faults_.end()};
  if (const auto *entry = commands_->overrides().maintenance_of(plan.name))
    others.push_back({vrrp::FaultReason::maintenance, entry->by});
  if (plan.fault_without_peer && !plan.unicast()) others.push_back({vrrp::FaultReason::no_unicast_peer, ""});
  if (plan.key_problem) others.push_back({vrrp::FaultReason::no_key, *plan.key_problem});
  return vrrp::evaluate({.base_priority = plan.router.priority,
                         .interface = {.name = plan.base_interface.view(),
                                       .up = is_up(plan.base_interface.text()),
                                       .tracked = plan.track_primary},
                         .tracks = tracked,
                         .others = others});
}

void Node::update_health(Instant now) {
  handle(now, [this] { refresh(); });
}

void Node::refresh() {
  for (std::size_t at = 0; at < instances_.size(); ++at) instances_[at].set_health(evaluate_health(at), now_);
}

// Time.

Instant Node::next() {
  if (!running_ || frozen_) return Instant::max();
  auto earliest = std::min(timers_.next().value_or(Instant::max()), maintenance_end_);
  earliest = std::min({earliest, waiter_->deadline().value_or(earliest), early_deadline()});
  for (const auto &check : checks_) earliest = std::min(earliest, check.next);
  for (const auto *debounced : {&links_, &processes_})
    for (const auto &[name, one] : *debounced) earliest = std::min(earliest, one.deadline().value_or(earliest));
  return earliest;
}

void Node::run(Instant now) {
  if (!running_ || frozen_) return;
  if (waiter_->deadline().value_or(Instant::max()) <= now) return handle(now, [&] { probe_links(now); });
  if (const auto key = timers_.pop_due(now)) {
    const auto timer = static_cast<Timer>(*key % vrrp::timer_count);
    return handle(now, [&] { instances_[*key / vrrp::timer_count].expire(timer, now); });
  }
  if (maintenance_end_ <= now) return handle(now, [&] { commands_->expire(now); });
  for (auto *debounced : {&links_, &processes_})
    for (auto &[name, one] : *debounced)
      if (one.expire(now)) return update_health(now);
  for (std::size_t at = 0; at < checks_.size(); ++at)
    if (checks_[at].next <= now) return run_check(at, now);
  if (early_deadline() <= now) handle(now, [&] { update_early_checks(now); });
}

void Node::run_check(std::size_t script, Instant now) {
  const auto &plan = plan_->scripts[script];
  auto &check = checks_[script];
  check.next = now + plan.interval;
  check.last = now;
  if (check.tracker.report(passes(plan.name))) update_health(now);
  if (early_) early_->on_script_result(now);
}

// Effects.

void Node::on_effect(std::size_t instance, const vrrp::Effect &effect) {
  using namespace vrrp;
  if (const auto *advert = std::get_if<SendAdvert>(&effect)) return outbox_.push_back({instance, advert->priority});
  if (const auto *set = std::get_if<SetTimer>(&effect)) return timers_.arm(key_of(instance, set->timer), set->deadline);
  if (const auto *cancel = std::get_if<CancelTimer>(&effect)) return timers_.cancel(key_of(instance, cancel->timer));
  if (std::holds_alternative<AddAddresses>(effect)) has_addresses_[instance] = true;
  if (std::holds_alternative<RemoveAddresses>(effect)) has_addresses_[instance] = false;
  if (early_ && std::holds_alternative<RunScripts>(effect)) early_->request(instances_[instance], now_);
  const auto *decision = std::get_if<Explain>(&effect);
  if (decision == nullptr) return;
  decisions_.push_back({now_, instance, *decision});
  if (early_ && decision->from != decision->to) early_->on_state_change(now_);
}

// Queries.

State Node::state(std::size_t instance) const { return running_ ? router(instance).state() : State::init; }

std::vector<base::Priority> Node::priorities() const {
  std::vector<base::Priority> all;
  for (const auto &one : instances_) all.push_back(one.router().priority());
  return all;
}

bool Node::answers(std::size_t instance) const {
  return running_ && !frozen_ && has_addresses_[instance] &&
         is_link_up(plan_->instances[instance].base_interface.view());
}

// The option --await-link. Every link has one gateway, which answers at once or not at all.

vrrp::LinkWaiter::Callbacks Node::waiter_callbacks() {
  return {.targets = [](const vrrp::InstancePlan &plan) { return std::vector{base::IpAddress::any(plan.family)}; },
          .probe = [this](const auto &interface, const auto &target) { probes_.emplace_back(interface, target); },
          .report = [](const auto &, const auto &) {}};
}

void Node::await_link(vrrp::InstanceDriver &instance) {
  if (is_link_up(instance.plan().base_interface.view())) waiter_->begin(instance, std::max(now_, startup_delay_ends_));
}

void Node::probe_links(base::Instant now) {
  waiter_->expire(now);
  for (const auto &[interface, target] : std::exchange(probes_, {}))
    if (gateway_answers_) waiter_->on_neighbour(interface, target, now);
}

// The option --fast-failover. The service of script number N listens on port N + 1.

vrrp::EarlyCallbacks Node::early_callbacks() {
  const auto ports = [this] {
    std::vector<vrrp::ListeningPort> open;
    for (std::size_t at = 0; at < plan_->scripts.size(); ++at)
      if (passes(plan_->scripts[at].name)) open.push_back({.number = static_cast<std::uint16_t>(at + 1)});
    return std::optional{open};
  };
  const auto state = [this](const std::string &script) {
    const auto at = script_index(script);
    const auto &plan = plan_->scripts[at];
    return vrrp::ScriptState{checks_[at].tracker.settled_verdict(), plan.interval, checks_[at].last, plan.fall};
  };
  const auto notified_until = [this](base::Instant now) {
    return plan_->notifies ? std::optional{std::min(notified_until_, now)} : std::nullopt;
  };
  return {.instances = [this] { return drivers(); },
          .ports = ports,
          .script = state,
          .run = [this](const std::string &script, base::Instant now) { checks_[script_index(script)].next = now; },
          .report = [](const auto &, const auto &) {},
          .notified_until = notified_until};
}

void Node::set_restarting(bool restarting, base::Instant now) {
  restarting_ = restarting;
  on_port_change(now);
}

// The daemon needs at most one poll interval to see the change.
void Node::on_port_change(base::Instant now) {
  if (early_) ports_poll_ = std::min(ports_poll_, now + vrrp::PortWatch::poll_interval(plan_->scripts.size()));
}

base::Instant Node::early_deadline() const {
  return early_ ? std::min(ports_poll_, early_->deadline().value_or(vrrp::never)) : vrrp::never;
}

void Node::update_early_checks(base::Instant now) {
  ports_poll_ = vrrp::never;
  early_->update(now);
}

}  // namespace sempervivum::simulation
