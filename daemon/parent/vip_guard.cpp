#include "daemon/parent/vip_guard.hpp"

#include <signal.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/format.hpp"
#include "daemon/log/messages.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::daemon {
namespace {

using LeaseState = vrrp::Lease::State;

/// How often the guard looks whether a stall has ended.
constexpr std::chrono::seconds stall_check_interval{1};
/// This gives a stalled process as long as the heartbeat under systemd does. A pause of the whole machine counts
/// as one check.
constexpr int stall_checks_before_kill = 30;
/// The time for a restart after the crash of a process that had no master, but may have had a VIP yet to remove.
constexpr std::chrono::seconds restart_allowance{1};

std::vector<vrrp::InstancePlan> instances_of(const std::set<std::shared_ptr<Configuration>> &configurations) {
  std::vector<vrrp::InstancePlan> all;
  for (const auto &configuration : configurations) {
    auto plan = plan_without_scripts(*configuration);
    std::ranges::move(plan.instances, std::back_inserter(all));
  }
  return all;
}

/// Returns the virtual and the static routes and rules.
vrrp::Resources routing_of(const Configuration &configuration) {
  const auto plan = plan_without_scripts(configuration);
  vrrp::Resources all;
  const auto add = [&all](const auto &owner) {
    std::ranges::copy(owner.routes, std::back_inserter(all.routes));
    std::ranges::copy(owner.rules, std::back_inserter(all.rules));
  };
  std::ranges::for_each(plan.instances, add);
  for (const auto &group : plan.static_resources) add(group.resources);
  return all;
}

}  // namespace

vrrp::Plan plan_without_scripts(const Configuration &configuration) {
  const auto no_script = [](const parser::Command &, const std::optional<parser::Identity> &) {
    return std::optional<base::Command>{};
  };
  return vrrp::make_plan(configuration.config, no_script, configuration.files.route_names, configuration.files.keys,
                         vrrp::this_host());
}

VipGuard::VipGuard(boost::asio::io_context &io, const Options &options, base::Log log,
                   const Configurations &configurations, const Child &vrrp, base::Fd lease, Callbacks callbacks)
    : io_{io},
      enabled_{options.release_vrrp},
      log_{log},
      configurations_{configurations},
      vrrp_{vrrp},
      callbacks_{std::move(callbacks)},
      lease_{lease},
      lease_timer_{io, lease},
      stall_timer_{io},
      remover_{io,
               log,
               {.is_needed = [this] { return is_removal_needed(); },
                .removing = [this](const auto &instance, const auto &vip) { on_removing(instance, vip); },
                .done = [this] { callbacks_.idle(); }}},
      routing_remover_{
          io, log, {.is_needed = [this] { return enabled_; }, .removing = {}, .done = [this] { callbacks_.idle(); }}} {
  if (enabled_) wait_for_expiry();
}

void VipGuard::wait_for_expiry() {
  lease_timer_.when_readable([this] {
    lease_.acknowledge_expiry();
    wait_for_expiry();
    listener_.reset();
    check_lease();
  });
}

void VipGuard::check_lease() {
  if (!enabled_ || lease_.state() != LeaseState::expired) return listener_.reset();
  if (has_crashed()) {
    listener_.reset();
    for (auto &instance : instances_of(crashed_)) remover_.remove(std::move(instance));
    return;
  }
  if (!vrrp_.running()) return listener_.reset();
  if (!listener_) {
    checks_since_takeover_.reset();
    listener_.emplace(io_, instances_of(configurations_in_use()),
                      [this](vrrp::InstancePlan instance) { remover_.remove(std::move(instance)); });
  }
  lifeline_.call_after(stall_timer_, stall_check_interval, [this] { on_stall_check(); });
}

void VipGuard::on_stall_check() {
  if (listener_) check_lease();
  if (!listener_ || !checks_since_takeover_ || *checks_since_takeover_ == stall_checks_before_kill) return;
  if (++*checks_since_takeover_ == stall_checks_before_kill)
    log_.error(messages::child_hangs, vrrp_.facts().name, vrrp_.pid(),
               (stall_checks_before_kill * stall_check_interval).count());
  else if (listener_->is_successor_silent(base::Clock::now()))
    log_.error("{} child process({}) is stalled, and the node that took its VIPs has stopped advertising: killed",
               vrrp_.facts().name, vrrp_.pid());
  else
    return;
  checks_since_takeover_ = stall_checks_before_kill;
  vrrp_.signal(SIGKILL);
}

bool VipGuard::is_removal_needed() const { return enabled_ && (releases_ || lease_.state() == LeaseState::expired); }

/// During a reload the process may run either configuration.
VipGuard::ConfigurationSet VipGuard::configurations_in_use() const {
  return {vrrp_.configuration(), configurations_.upcoming()};
}

void VipGuard::on_removing(const std::string &instance, const std::string &vip) {
  if (!checks_since_takeover_) checks_since_takeover_ = 0;
  const auto text = base::format("removing {}, because the VRRP process {}", vip,
                                 has_crashed() ? "has died" : "is stalled and another node has taken over");
  log_.warning("({}) {}", instance, text);
  callbacks_.removing(instance, text);
}

void VipGuard::on_started() {
  for (const auto &crashed : std::exchange(crashed_, {}))
    if (crashed != vrrp_.configuration())
      routing_remover_.remove_routing(vrrp::difference(routing_of(*crashed), routing_of(*vrrp_.configuration())));
}

// A process that has neither started nor used the lease has no VIPs. Those on the host may be its predecessor's.
void VipGuard::on_crash(bool had_started) {
  const auto state = lease_.state();
  if (!enabled_ || (!had_started && state == LeaseState::unused)) return;
  crashed_.merge(configurations_in_use());
  if (state == LeaseState::unused) lease_.renew(restart_allowance);
  check_lease();
}

void VipGuard::on_handover() {
  enabled_ = false;
  crashed_.clear();
  listener_.reset();
}

void VipGuard::release() {
  if (!has_crashed() || std::exchange(releases_, true)) return;
  for (auto &instance : instances_of(crashed_)) remover_.remove(std::move(instance));
}

std::vector<Problem> VipGuard::problems() const {
  if (!remover_.has_failed()) return {};
  return {{HealthLevel::critical, "the VIPs of the failed vrrp process cannot be removed", ProblemKind::vip_left}};
}

}  // namespace sempervivum::daemon
