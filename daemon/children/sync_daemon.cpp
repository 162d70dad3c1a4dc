#include "daemon/children/sync_daemon.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <utility>

#include "daemon/config/configuration.hpp"
#include "daemon/host/ipvs_access.hpp"
#include "daemon/log/messages.hpp"

namespace sempervivum::daemon {
namespace {

using Role = netlink::IpvsSyncRole;

constexpr std::array both_sync_roles{Role::backup, Role::master};

constexpr Role role_of(vrrp::State state) { return state == vrrp::State::master ? Role::master : Role::backup; }

const parser::VrrpInstance *find(const parser::Config &config, std::string_view name) {
  const auto found = std::ranges::find(config.instances, name, &parser::VrrpInstance::name);
  return found == config.instances.end() ? nullptr : &*found;
}

/// Reads the legacy keyword lvs_sync_daemon_interface of an instance, which sets only the interface.
std::optional<parser::LvsSyncDaemon> legacy_sync_setting(const parser::Config &config) {
  for (const auto &instance : config.instances) {
    if (!instance.lvs_sync_daemon_interface) continue;
    parser::LvsSyncDaemon setting;
    setting.interface = *instance.lvs_sync_daemon_interface;
    setting.instance = instance.name;
    return setting;
  }
  return std::nullopt;
}

}  // namespace

std::optional<SyncPlan> sync_plan(const parser::Config &config) {
  const auto setting = config.global.lvs_sync_daemon ? config.global.lvs_sync_daemon : legacy_sync_setting(config);
  if (!setting) return std::nullopt;
  SyncPlan plan{setting->instance, {}};
  plan.daemon.interface = setting->interface;
  const auto *instance = find(config, setting->instance);
  const auto vrid = instance != nullptr ? instance->virtual_router_id : std::nullopt;
  plan.daemon.id = setting->id.value_or(vrid ? vrid->value() : 0);
  plan.daemon.max_length = setting->maxlen;
  plan.daemon.group = setting->group;
  plan.daemon.port = setting->port;
  plan.daemon.ttl = setting->ttl;
  return plan;
}

std::optional<ChildKind> sync_owner(const parser::Config &config, const Options &options) {
  const auto plan = sync_plan(config);
  if (!plan) return std::nullopt;
  if (plan->instance.empty() && needs_checkers(config, options)) return ChildKind::checkers;
  if (options.run_vrrp && find(config, plan->instance) != nullptr) return ChildKind::vrrp;
  return std::nullopt;
}

void SyncDaemon::configure(const parser::Config &config, const StateOf &state_of) {
  auto plan = sync_plan(config);
  if (process_ == ChildKind::vrrp && plan && !plan->instance.empty() && find(config, plan->instance) == nullptr)
    log_.error("lvs_sync_daemon is not started: there is no vrrp_instance {}", plan->instance);
  const auto owner = sync_owner(config, options_);
  if (owner != process_) return release(owner.has_value());
  if (!kernel_ && !open(config)) return;
  // Stop any leftover daemons. Usually there are none, so errors are ignored.
  if (!plan_ && !inherits_)
    kernel_->change_daemons(both_sync_roles, std::nullopt, [](std::span<const netlink::RequestError>) {});
  plan_ = std::move(plan);
  if (plan_->instance.empty()) return want({both_sync_roles.begin(), both_sync_roles.end()});
  note(plan_->instance, state_of(plan_->instance).value_or(vrrp::State::init));
}

/// If a reload moves the daemons to another process, that process stops them. Doing so here could stop its new ones.
void SyncDaemon::release(bool to_other_process) {
  inherits_ = false;
  if (to_other_process) running_.clear();
  stop();
}

bool SyncDaemon::open(const parser::Config &config) {
  auto opened = open_for_ipvs(config, [this] { return netlink::IpvsTable::open(io_); });
  if (!opened) {
    log_.error(messages::sync_failed, opened.error().message());
    return false;
  }
  kernel_.emplace(std::move(*opened));
  return true;
}

void SyncDaemon::note(std::string_view instance, vrrp::State state) {
  if (!plan_ || instance != plan_->instance || state == vrrp::State::init) return;
  want({role_of(state)});
}

void SyncDaemon::want(const std::vector<Role> &roles) {
  wanted_.clear();
  for (const auto role : roles) wanted_.emplace_back(plan_->daemon).role = role;
  change_later_.ask();
}

void SyncDaemon::change() {
  if (!kernel_ || (wanted_ == running_ && !inherits_)) return;
  // Inherited daemons keep running if their role is wanted. The others are stopped.
  const bool inherits = std::exchange(inherits_, false);
  const auto has = [](const auto &daemons, Role role) {
    return std::ranges::count(daemons, role, &netlink::IpvsSyncDaemon::role) > 0;
  };
  const auto log_errors = lifeline_.guard([this, inherits](std::span<const netlink::RequestError> errors) {
    for (const auto &error : errors)
      if (!inherits || (error.code != EEXIST && error.code != ESRCH))
        log_.error(messages::sync_failed, error.message());
  });
  std::vector<Role> stopped;
  for (const auto role : both_sync_roles)
    if (inherits ? !has(wanted_, role) : has(running_, role)) stopped.push_back(role);
  running_ = wanted_;
  if (!stopped.empty()) kernel_->change_daemons(stopped, std::nullopt, log_errors);
  for (const auto &daemon : running_) kernel_->change_daemons({}, daemon, log_errors);
}

void SyncDaemon::stop() {
  plan_.reset();
  wanted_.clear();
  change();
}

}  // namespace sempervivum::daemon
