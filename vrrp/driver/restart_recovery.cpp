#include "vrrp/driver/restart_recovery.hpp"

#include <algorithm>
#include <utility>

#include "base/format.hpp"

namespace sempervivum::vrrp {

RestartRecovery::RestartRecovery(const EarlyCallbacks &callbacks, std::string script, std::vector<ListeningPort> ports,
                                 base::Instant now)
    : callbacks_{&callbacks}, script_{std::move(script)}, ports_{std::move(ports)}, began_{now} {
  const auto state = callbacks.script(script_);
  end_ = now + state.interval * state.fall;
  for (const auto *instance : callbacks.instances())
    if (instance->router().state() == State::master) masters_.insert(instance->plan().name);
}

void RestartRecovery::update(const PortWatch &watch, base::Instant now) {
  const bool is_open = std::ranges::any_of(ports_, [&watch](const auto &port) { return watch.is_open(port); });
  // A script that restarts the service when it fails must not be run again and again.
  if (reopened_ && !is_open && runs_) return end();
  reopened_ = reopened_ || is_open;
  if (!is_open) return;
  const auto verdict = callbacks_->script(script_).verdict;
  if (!runs_ && verdict != Verdict::bad) return;
  const auto instances = unclaimed();
  if (verdict == Verdict::good) reclaim(instances, now);
  // The verdict is unknown while the script succeeds and has not reached its `rise`.
  if (verdict == Verdict::good || (verdict == Verdict::unknown && instances.empty())) return end();
  if (!runs_) runs_.emplace(now, end_ - now);
  if (runs_->take(now) || verdict == Verdict::unknown) callbacks_->run(script_, now);
}

std::vector<InstanceDriver *> RestartRecovery::unclaimed() const {
  auto instances = callbacks_->instances();
  std::erase_if(instances, [this](const InstanceDriver *instance) {
    return !masters_.contains(instance->plan().name) || instance->last_advert_at() >= began_;
  });
  return instances;
}

void RestartRecovery::reclaim(const std::vector<InstanceDriver *> &instances, base::Instant now) const {
  for (auto *instance : instances) {
    const auto &router = instance->router();
    if (router.state() != State::backup || router.is_held_backup()) continue;
    callbacks_->report(
        instance->plan().name,
        base::format("{} succeeds again and no other node has taken over: becoming master at once", script_));
    instance->apply(input::Reclaim{}, now);
  }
}

}  // namespace sempervivum::vrrp
