// The lifecycle of the Engine: its start, the reloads, the handover and the stop.
#include <time.h>

#include <algorithm>
#include <chrono>
#include <ranges>
#include <set>
#include <utility>

#include "base/clock.hpp"
#include "vrrp/engine/engine.hpp"
#include "vrrp/plan/messages.hpp"

namespace sempervivum::vrrp {
namespace {

base::Duration since_boot() {
  timespec time{};
  clock_gettime(CLOCK_BOOTTIME, &time);
  return base::from_timespec(time);
}

/// With -D, logs the addresses that the instances' interfaces have at the start.
void log_own_addresses(const base::Log &log, const Plan &plan, const netlink::LinkCache &link_cache,
                       const OwnAddresses &own) {
  if (!log.detailed()) return;
  std::set<const netlink::Link *> seen{nullptr};
  for (const auto &instance : plan.instances) {
    const auto *link = link_cache.link(instance.base_interface);
    if (!seen.insert(link).second) continue;
    for (const auto family : {base::Family::ipv4, base::Family::ipv6})
      if (const auto address = own.source(link->index, family))
        log.info(messages::address_assigned, address->to_string(), link->name);
  }
}

/// Returns the remaining time of vrrp_startup_delay and vrrp_delay_after_boot.
base::Duration startup_wait(const Plan &plan) {
  return std::max({plan.startup_delay, plan.delay_after_boot - since_boot(), base::Duration::zero()});
}

// The previous process has notified scripts and FIFOs of the state; only the observer is new.
void report_inherited_state(const Instance &instance, Observer &observer) {
  if (const auto event = event_of(instance.router().state())) observer.on_inherited_state(instance.plan().name, *event);
}

}  // namespace

void Engine::prepare(Plan plan) {
  own_.add_static(plan);
  host_setup_.prepare(prepared_.emplace(std::move(plan)), [this] { apply_prepared(); });
}

void Engine::apply_prepared() {
  if (stop_sequence_.has_begun()) return;
  auto plan = *std::exchange(prepared_, std::nullopt);
  if (std::exchange(has_started_, true))
    change_instances(std::move(plan));
  else
    start_instances(std::move(plan));
  lease_.on_change();
  confirm_applied();
}

void Engine::when_applied(std::function<void()> done) {
  when_applied_.push_back(std::move(done));
  confirm_applied();
}

void Engine::confirm_applied() {
  if (prepared_ || when_applied_.empty()) return;
  deferred_effects_.then([this] {
    // An empty batch is answered after all earlier ones. A plan that has come meanwhile confirms for itself.
    socket_.send({}, [this](auto) {
      if (prepared_) return;
      for (const auto &done : std::exchange(when_applied_, {})) done();
    });
  });
}

EarlyRunner::Dependencies Engine::early_runner_dependencies() {
  const auto notified_until = [this](base::Instant now) {
    return plan_.notifies ? std::optional{notify_scripts_.busy_until(now)} : std::nullopt;
  };
  return {timers_, scripts_, options_.observer, log_, [this] { return drivers(); }, notified_until};
}

/// Does all that belongs only to a cold start.
void Engine::start_cold(const Plan &plan, base::Instant now) {
  if (options_.initialises_files) trackers_.initialise_files(plan.trackers);
  startup_delay_ends_ = now + startup_wait(plan);
  source_announcer_.set_startup_delay(startup_delay_ends_);
}

void Engine::start_instances(Plan plan) {
  const auto now = base::Clock::now();
  const bool is_handover = options_.inherit != nullptr;
  if (!is_handover) start_cold(plan, now);
  apply_settings(plan);
  watch_trackers(plan.trackers);
  if (plan.fast_failover) early_runner_.emplace(*plan.fast_failover, early_runner_dependencies());
  distribute_plan(plan);
  own_.update();
  log_own_addresses(log_, plan, monitor_.link_cache(), own_);
  commands_.restore(std::move(options_.overrides), base::Clock::now());
  for (auto &instance : plan.instances) instances_.push_back(make_instance(std::move(instance)));
  for (const auto &instance : instances_) apply_binding(*instance);
  // In a handover neither process sends adverts from here to the end of this function.
  const auto state = is_handover ? options_.inherit() : std::nullopt;
  if (is_handover) host_setup_.inherit_settings(state ? state->settings : WantedSettings{});
  if (state) resume_instances(*state, now);
  prepare_starts(plan.groups, {}, now);
  commands_.restore_holds(base::Clock::now());
  groups_.arrange(std::move(plan.groups), instances_, now);
  for (const auto &instance : instances_) {
    if (instance->group() != nullptr) continue;
    if (instance->router().started())
      instance->run_ungrouped(now);
    else
      instance->start(now);
  }
  scripts_.watch(plan.scripts, now);
  commands_.retain(base::Clock::now());
  store_plan(std::move(plan));
}

/// Gives each instance that has no state yet its first health, and lets it wait for its link unless that is
/// known to be `working`.
void Engine::prepare_starts(const std::vector<GroupPlan> &groups, const Interfaces &working, base::Instant now) {
  std::vector<bool> is_running;
  for (const auto &instance : instances_) is_running.push_back(takes_part(instance->router().state()));
  is_running = with_group_members(std::move(is_running), groups);
  for (std::size_t at = 0; at < instances_.size(); ++at) {
    auto &instance = *instances_[at];
    if (instance.router().started()) continue;
    instance.set_initial_health(health(instance, is_running[at]), now);
    if (!working.contains(instance.plan().base_interface)) prober_.begin(instance, std::max(now, startup_delay_ends_));
  }
}

/// Stores the plan, and frees the entries that were moved into the instances.
void Engine::store_plan(Plan plan) {
  plan.instances = std::vector<InstancePlan>{};
  plan_ = std::move(plan);
  options_.applied();
}

void Engine::apply_settings(Plan &plan) {
  logs_unknown_vrids_ = plan.logs_unknown_vrids;
  pacer_.set(plan.paces);
  auto remarks = std::move(plan.remarks);
  if (remarks == remarks_) return;
  remarks_ = std::move(remarks);
  for (const auto &line : remarks_) log_.info("{}", line);
}

/// Passes the plan to the components that must know all instances before any of them acts.
void Engine::distribute_plan(const Plan &plan) {
  options_.observer.set_plan(plan);
  own_.set_plan(plan);
  owners_.set_plan(plan);
  announcement_listener_.set_plan(plan);
}

std::unique_ptr<Instance> Engine::make_instance(InstancePlan plan) {
  auto instance = std::make_unique<Instance>(std::move(plan), instance_dependencies_);
  instance->router().set_startup_delay(startup_delay_ends_);
  instance->router().set_stagger_index(static_cast<std::uint16_t>(instances_created_++));
  return instance;
}

/// Returns whether the trackers have changed.
bool Engine::watch_trackers(const TrackerPlan &plan) {
  if (plan == plan_.trackers) return false;
  trackers_.watch(plan);
  const auto now = base::Clock::now();
  monitor_.link_cache().for_each_link([&](const netlink::Link &link) { trackers_.on_link_state(link, now); });
  return true;
}

// The reload, which applies the difference between the running plan and a new one.

// The order matters: a removed instance releases its addresses and sockets before another one asks for them.
void Engine::change_instances(Plan plan) {
  deferred_effects_.finish();
  if (early_runner_) early_runner_->on_reload();
  const auto now = base::Clock::now();
  apply_settings(plan);
  const bool trackers_changed = watch_trackers(plan.trackers);
  const bool scripts_changed = plan.scripts != plan_.scripts;
  const auto difference = diff(running_identities(), identities_of(plan.instances));
  const auto working = working_interfaces();
  auto before = std::exchange(instances_, {});
  stop_removed(before, difference, now);
  commands_.rename(difference.renamed);

  distribute_plan(plan);
  const bool moved = own_.update();
  sockets_.clear_open_errors();
  scripts_.watch(plan.scripts, now);
  const auto changed = reconfigure_kept(before, plan, difference, now);
  start_added(plan, difference, working, now);

  // A failing tracker may move to another member of a sync group, so faults end last.
  for (auto *instance : changed)
    if (instance->health().faults.empty()) refresh(*instance, now);
  for (auto *instance : changed)
    if (!instance->health().faults.empty()) refresh(*instance, now);
  for (const auto &instance : instances_)
    if (trackers_changed || moved || scripts_changed) refresh(*instance, now);
  for (const auto &instance : instances_) {
    instance->complete();
    instance->continue_burst();
  }
  host_setup_.finish_plan();
  commands_.retain(base::Clock::now());
  notify_scripts_.on_reload();
  if (plan.repeats_states_at_reload) repeat_states(difference);
  store_plan(std::move(plan));
}

/// Returns the interfaces on which an instance is master or follows one.
Engine::Interfaces Engine::working_interfaces() const {
  Interfaces working;
  for (const auto &instance : instances_)
    if (instance->router().state() == State::master || instance->router().master())
      working.insert(instance->plan().base_interface);
  return working;
}

std::vector<InstanceIdentity> Engine::running_identities() const {
  return instances_ | std::views::transform([](const auto &instance) { return identity_of(instance->plan()); }) |
         std::ranges::to<std::vector>();
}

void Engine::stop_removed(const Instances &before, const PlanDiff &difference, base::Instant now) {
  for (const auto at : difference.removed) {
    groups_.remove_member(*before[at]);
    before[at]->stop(Event::deleted, now);
    prober_.forget(*before[at]);
  }
  deferred_effects_.finish();
}

/// Returns the instances whose plan has changed. All release their obsolete resources first, because a VIP may move
/// from one instance to another.
std::vector<Instance *> Engine::reconfigure_kept(Instances &before, Plan &plan, const PlanDiff &difference,
                                                 base::Instant now) {
  instances_.resize(plan.instances.size());
  for (const auto &[old, fresh] : difference.kept)
    if (plan.instances[fresh] != before[old]->plan()) before[old]->release_obsolete(plan.instances[fresh]);
  std::vector<Instance *> changed;
  for (const auto &[old, fresh] : difference.kept) {
    auto &instance = instances_[fresh] = std::move(before[old]);
    if (plan.instances[fresh] == instance->plan()) continue;
    instance->reconfigure(std::move(plan.instances[fresh]), now);
    changed.push_back(instance.get());
  }
  return changed;
}

/// A sync group starts its own members.
void Engine::start_added(Plan &plan, const PlanDiff &difference, const Interfaces &working, base::Instant now) {
  for (const auto at : difference.added) {
    instances_[at] = make_instance(std::move(plan.instances[at]));
    apply_binding(*instances_[at]);
    commands_.restore_hold(*instances_[at]);
  }
  prepare_starts(plan.groups, working, now);
  groups_.arrange(std::move(plan.groups), instances_, now);
  for (const auto at : difference.added)
    if (instances_[at]->group() == nullptr) instances_[at]->start(now);
}

void Engine::repeat_states(const PlanDiff &difference) {
  for (const auto &[old, fresh] : difference.kept) instances_[fresh]->repeat_state();
  groups_.repeat_states();
}

RunningResults Engine::running_results() const {
  RunningResults results;
  for (const auto &[name, verdict] : scripts_.verdicts())
    if (has_result(verdict)) results.scripts.emplace(name, verdict == Verdict::good);
  for (const auto &session : plan_.trackers.sessions)
    results.sessions.emplace(session.name, trackers_.is_session_up(session.name));
  for (const auto &instance : instances_) {
    const auto &name = instance->plan().name;
    if (!instance->socket_error().empty() || commands_.overrides().maintenance_of(name) != nullptr)
      results.kept_in_fault.push_back(name);
  }
  return results;
}

// The handover to another process.

void Engine::await_successor() {
  awaits_successor_ = true;
  const auto now = base::Clock::now();
  for (const auto &instance : instances_) refresh(*instance, now);
}

HandoverState Engine::hand_over() {
  commands_.cancel_switchovers(base::Clock::now());
  early_runner_.reset();
  examiner_.stop();
  const auto restart_peer_timers = [this] {
    for (const auto &instance : instances_) instance->send_advert_now();
    sockets_.flush();
  };
  // Aborting waits for a list of the host's sockets, if one is being read.
  if (resetter_.is_running()) restart_peer_timers();
  resetter_.abort();
  deferred_effects_.finish();
  restart_peer_timers();
  HandoverState handover_state;
  handover_state.scripts = scripts_.verdicts();
  handover_state.scripts_on_probation = scripts_.on_probation();
  handover_state.scripts_inheriting = scripts_.inheriting();
  handover_state.settings = host_setup_.settings().originals();
  for (const auto &instance : instances_)
    if (instance->router().state() != State::init) handover_state.instances.push_back(instance->handover_record());
  for (const auto &group : groups_.all()) handover_state.groups.emplace(group->plan().name, group->state());
  for (const auto &session : plan_.trackers.sessions)
    handover_state.sessions.emplace(session.name, trackers_.is_session_up(session.name));
  host_setup_.settings().forget();
  return handover_state;
}

void Engine::resume_instances(const HandoverState &handover_state, base::Instant now) {
  scripts_.restore(handover_state.scripts, handover_state.scripts_on_probation, handover_state.scripts_inheriting);
  for (const auto &[session, up] : handover_state.sessions) trackers_.restore_bfd(session, up);
  groups_.restore(handover_state.groups);
  for (const auto &instance : instances_) {
    const auto *before = handover_state.find(instance->plan().name, instance->plan().router.vrid);
    if (before == nullptr) continue;
    instance->resume(*before, health(*instance, takes_part(before->memory.state)), now);
    report_inherited_state(*instance, options_.observer);
  }
}

// The stop.

void Engine::stop(StopPolicy policy, std::function<void()> done) {
  when_applied_.clear();
  policy = effective_stop_policy(policy, plan_);
  early_runner_.reset();
  scripts_.stop();
  notify_scripts_.on_stop();
  examiner_.stop();
  // A master that keeps its VIPs must notice if its link goes down.
  if (!stop_sequence_.would_await_successor(policy) && !options_.log_addresses && !log_.detailed())
    monitor_.stop_notifications();
  stop_sequence_.begin(policy, std::move(done));
}

}  // namespace sempervivum::vrrp
