// Applies the difference between the running plan and a new one.

#include <algorithm>
#include <utility>

#include "vrrp/engine/engine.hpp"

namespace sempervivum::vrrp {

void Engine::prepare(Plan plan) {
  own_.add_static(plan);
  host_setup_.prepare(prepared_.emplace(std::move(plan)), [this] { apply_prepared(); });
}

void Engine::apply_prepared() {
  if (stopped_ || ending_) return;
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

// The order matters: a removed instance releases its addresses and sockets before another one asks for them.
void Engine::change_instances(Plan plan) {
  deferred_effects_.finish();
  if (early_runner_) early_runner_->note_reload();
  const auto now = base::Clock::now();
  adopt_settings(plan);
  const bool retracked = watch(plan.trackers, false);
  const auto difference = diff(running_keys(), keys_of(plan.instances));
  auto before = std::exchange(instances_, {});
  stop_removed(before, difference, now);

  distribute_plan(plan);
  const bool moved = own_.update();
  sockets_.clear_open_errors();
  scripts_.watch(plan.scripts, now);
  const auto changed = reconfigure_kept(before, plan, difference, now);
  start_added(plan, difference, now);

  for (auto *instance : changed) refresh(*instance, now);
  for (const auto &instance : instances_)
    if (retracked || moved) refresh(*instance, now);
  for (const auto &instance : instances_) {
    instance->complete();
    instance->continue_burst();
  }
  host_setup_.settle();
  orders_.retain();
  notify_scripts_.on_reload();
  if (plan.repeats_states_at_reload) repeat_states(difference);
  keep(std::move(plan));
}

std::vector<InstanceKey> Engine::running_keys() const {
  std::vector<InstanceKey> keys;
  keys.reserve(instances_.size());
  for (const auto &instance : instances_) keys.push_back(instance->plan().key());
  return keys;
}

void Engine::stop_removed(const Instances &before, const PlanDiff &difference, base::Instant now) {
  for (const auto at : difference.removed) {
    groups_.take_out(*before[at]);
    before[at]->stop(Event::deleted, now);
    prober_.forget(*before[at]);
    orders_.forget(before[at]->plan().name);
  }
  deferred_effects_.finish();
}

/// Returns the instances whose plan has changed. All release their obsolete resources first, because a VIP may move
/// from one instance to another.
std::vector<Instance *> Engine::reconfigure_kept(Instances &before, Plan &plan, const PlanDiff &difference,
                                                 base::Instant now) {
  instances_.resize(plan.instances.size());
  for (const auto &[old, fresh] : difference.kept)
    if (plan.instances[fresh] != before[old]->plan()) before[old]->shed(plan.instances[fresh]);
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
void Engine::start_added(Plan &plan, const PlanDiff &difference, base::Instant now) {
  for (const auto at : difference.added) {
    auto &instance = *(instances_[at] = make_instance(std::move(plan.instances[at])));
    apply_binding(instance);
    instance.set_initial_health(health(instance), now);
    prober_.begin(instance, std::max(now, startup_delay_ends_));
  }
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
    if (verdict != Verdict::unknown) results.scripts.emplace(name, verdict == Verdict::good);
  for (const auto &session : plan_.trackers.sessions)
    results.sessions.emplace(session.name, trackers_.is_session_up(session.name));
  for (const auto &instance : instances_) {
    const auto &name = instance->plan().name;
    if (!instance->socket_trouble().empty() || orders_.standing().maintenance_of(name) != nullptr)
      results.kept_in_fault.push_back(name);
  }
  return results;
}

}  // namespace sempervivum::vrrp
