// Stops the engine. Masters keep their VIPs until a successor advertises, where that is allowed.
#include <algorithm>
#include <utility>

#include "vrrp/engine/engine.hpp"
#include "vrrp/plan/stop_hold.hpp"

namespace sempervivum::vrrp {
namespace {

/// How long notify scripts may keep the process alive.
constexpr auto stop_grace = std::chrono::seconds{1};

}  // namespace

void Engine::stop(Hold hold, std::function<void()> done) {
  stopped_ = std::move(done);
  when_applied_.clear();
  hold = effective_hold(hold, plan_);
  early_runner_.reset();
  scripts_.stop();
  notify_scripts_.hurry(stop_script_delay, plan_.late_script_time);
  examiner_.stop();
  const auto now = base::Clock::now();
  const bool quietly = options_.keep_addresses_at_stop;
  const bool holds =
      !quietly && std::ranges::any_of(instances_, [hold](const auto &one) { return one->may_stop_gracefully(hold); });
  // A master that keeps its VIPs must notice if its link goes down.
  if (!holds && !options_.log_addresses && !log_.detailed()) monitor_.stop_notifications();
  if (quietly)
    leave_all();
  else
    shut_down_all(hold, now);
  finish_if_all_stopped();
}

void Engine::leave_all() {
  for (const auto &instance : instances_)
    if (instance->group() == nullptr) instance->leave();
  for (const auto &group : groups_.all()) {
    for (const auto member : group->plan().members) instances_[member]->leave();
    group->leave();
  }
}

void Engine::shut_down_all(Hold hold, base::Instant now) {
  for (const auto &instance : instances_)
    if (instance->group() == nullptr) instance->shut_down(hold, now);
  for (const auto &group : groups_.all()) group->shut_down(hold, now);
}

void Engine::finish_if_all_stopped() {
  const auto holds = [](const auto &instance) { return instance->router().in_graceful_stop(); };
  if (!stopped_ || ending_ || std::ranges::any_of(instances_, holds)) return;
  ending_ = true;
  // The resets may need the static addresses and routes.
  resetter_.when_idle([this] { deferred_effects_.then([this] { await_end(); }); });
}

void Engine::await_end() {
  host_setup_.release(options_.keep_addresses_at_stop, [this] { finish_stop(); });
  notify_scripts_.when_idle([this] { finish_stop(); });
  limit_stop();
}

// The timeout does not apply to netlink requests, so that no VIP is left behind however many there are, nor to scripts
// that a shortage keeps from starting. The parent's timeout is the only limit for those.
void Engine::limit_stop() {
  stop_limit_.expires_after(stop_grace);
  stop_limit_.async_wait([this](const boost::system::error_code &error) {
    if (error || !stopped_) return;
    if (!host_setup_.is_released() || !notify_scripts_.shortages().empty()) return limit_stop();
    if (notify_scripts_.has_waiting() || notify_scripts_.awaits_late_script(base::Clock::now())) return limit_stop();
    std::exchange(stopped_, nullptr)();
  });
}

void Engine::finish_stop() {
  if (!stopped_ || !host_setup_.is_released() || !notify_scripts_.idle()) return;
  stop_limit_.cancel();
  std::exchange(stopped_, nullptr)();
}

}  // namespace sempervivum::vrrp
