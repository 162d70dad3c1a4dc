#include "daemon/children/sync_daemon.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <utility>

#include "daemon/config/configuration.hpp"
#include "daemon/host/ipvs_access.hpp"
#include "daemon/log/messages.hpp"
#include "parser/model/defaults.hpp"

namespace sempervivum::daemon {
namespace {

using Role = netlink::IpvsSyncRole;

constexpr std::array both_sync_roles{Role::backup, Role::master};

constexpr Role role_of(vrrp::State state) { return state == vrrp::State::master ? Role::master : Role::backup; }

const parser::VrrpInstance *find(const parser::Config &config, std::string_view name) {
  const auto found = std::ranges::find(config.instances, name, &parser::VrrpInstance::name);
  return found == config.instances.end() ? nullptr : &*found;
}

}  // namespace

std::optional<SyncPlan> sync_plan(const parser::Config &config) {
  const auto setting = parser::sync_daemon_setting(config);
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
  if (!kernel_) {
    unopened_ = std::make_unique<parser::Config>();
    unopened_->process.net_namespace_ipvs = config.process.net_namespace_ipvs;
    if (!open() && !unopened_) return;
  }
  // An earlier process may have left daemons.
  if (!plan_ && !inherits_) {
    in_doubt_ = true;
    if (kernel_) change();
  }
  plan_ = std::move(plan);
  if (plan_->instance.empty()) return set_wanted({both_sync_roles.begin(), both_sync_roles.end()});
  on_instance_state(plan_->instance, state_of(plan_->instance).value_or(vrrp::State::init));
}

/// If a reload moves the daemons to another process, that process stops them. Doing so here could stop its new ones.
void SyncDaemon::release(bool to_other_process) {
  inherits_ = false;
  open_error_.clear();
  if (to_other_process) {
    running_.clear();
    in_doubt_ = false;
    unopened_.reset();
  }
  stop();
}

/// Keeps `unopened_` only if it will try again.
bool SyncDaemon::open() {
  auto opened = open_for_ipvs(*unopened_, [this] { return netlink::IpvsTable::open(io_); });
  if (netlink::failed_transiently(opened)) {
    repeat_after(opened.error().message());
    return false;
  }
  unopened_.reset();
  open_error_ = opened ? "" : opened.error().message();
  if (!opened) {
    log_.error(messages::sync_failed, open_error_);
    return false;
  }
  kernel_.emplace(std::move(*opened));
  kernel_->on_stall([log = log_](const auto &error) { log.error(messages::sync_failed, error.message()); });
  return true;
}

void SyncDaemon::on_instance_state(std::string_view instance, vrrp::State state) {
  if (!plan_ || instance != plan_->instance || state == vrrp::State::init) return;
  set_wanted({role_of(state)});
}

void SyncDaemon::set_wanted(const std::vector<Role> &roles) {
  wanted_.clear();
  for (const auto role : roles) wanted_.emplace_back(plan_->daemon).role = role;
  change_later_.ask();
}

void SyncDaemon::change() {
  const bool is_open = kernel_ || (unopened_ && open());
  if (!is_open || (wanted_ == running_ && !inherits_ && !in_doubt_)) return check_complete();
  // Inherited daemons keep running if their role is wanted. The others are stopped.
  const bool inherits = std::exchange(inherits_, false);
  const bool in_doubt = std::exchange(in_doubt_, false);
  const auto has = [](const auto &daemons, Role role) {
    return std::ranges::contains(daemons, role, &netlink::IpvsSyncDaemon::role);
  };
  std::vector<Role> stopped;
  for (const auto role : both_sync_roles)
    if (in_doubt || (inherits ? !has(wanted_, role) : has(running_, role))) stopped.push_back(role);
  running_ = wanted_;
  if (!stopped.empty()) send(stopped, std::nullopt, !inherits && !in_doubt);
  for (const auto &daemon : running_) send({}, daemon, !inherits);
}

/// Without `knows_state` the daemon may be in the wanted state already, so a refusal is expected.
void SyncDaemon::send(std::span<const Role> stopped, const std::optional<netlink::IpvsSyncDaemon> &started,
                      bool knows_state) {
  const auto on_reply = [this, knows_state, starts = started.has_value()](auto errors) {
    for (const netlink::RequestError &error : errors) {
      const bool is_expected = in_doubt_ || (!knows_state && (!starts || error.code == EEXIST));
      if (netlink::is_transient(error.code)) {
        in_doubt_ = true;
        repeat_after(error.message());
      } else if (!is_expected) {
        log_.error(messages::sync_failed, error.message());
      }
    }
    check_complete();
  };
  kernel_->change_daemons(stopped, started, lifeline_.guard(on_reply));
}

void SyncDaemon::repeat_after(const std::string &failure) {
  if (!retry_.is_failing()) log_.error(messages::sync_failed, failure);
  failure_ = failure;
  retry_.schedule();
}

void SyncDaemon::check_complete() {
  if (unopened_ || (kernel_ && (in_doubt_ || !kernel_->idle()))) return;
  retry_.reset();
  if (stopped_) std::exchange(stopped_, nullptr)();
}

void SyncDaemon::stop(std::function<void()> done) {
  stopped_ = std::move(done);
  plan_.reset();
  wanted_.clear();
  change();
}

void SyncDaemon::add_problems(base::Problems &problems) const {
  const auto add = [&](const std::string &why) {
    problems.warn(base::ProblemKind::kernel_error, "lvs_sync_daemon: " + why);
  };
  if (const auto stall = kernel_ ? kernel_->stall() : std::nullopt) return add(stall->message());
  if (retry_.is_failing()) return add(failure_);
  if (!open_error_.empty()) add(open_error_);
}

}  // namespace sempervivum::daemon
