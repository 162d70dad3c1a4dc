#include "vrrp/kernel/host_setup.hpp"

#include <algorithm>
#include <utility>

#include "netlink/link.hpp"
#include "vrrp/kernel/clean_up.hpp"
#include "vrrp/kernel/only_addresses.hpp"
#include "vrrp/kernel/primary_address.hpp"

namespace sempervivum::vrrp {

namespace {

/// The owner of static resources in log messages.
const std::string owner = "static";

/// The parent kills a process whose stop takes too long.
constexpr base::Duration max_release_delay = std::chrono::milliseconds{100};
/// A static address that the kernel refuses delays a start or a reload for this long.
constexpr base::Duration static_address_timeout = std::chrono::milliseconds{200};

}  // namespace

HostSetup::HostSetup(boost::asio::io_context &io, netlink::Socket &socket, netlink::Monitor &monitor,
                     Reconciler &reconciler, event::Timers &timers, base::Log log, const std::string &memory_file)
    : log_{log},
      socket_{socket},
      monitor_{monitor},
      reconciler_{reconciler},
      stale_addresses_{log},
      settings_{io, log, memory_file},
      static_resources_{reconciler, timers},
      links_{io, socket, monitor, reconciler, timers, log},
      settings_watch_{monitor, timers, links_, settings_, log},
      firewall_{io, monitor, log, memory_file},
      start_retry_{io, [this] { start(); }},
      release_retry_{io, [this] { continue_release(); }, max_release_delay},
      static_timeout_{timers, [this](base::Instant) { finish_preparing(); }},
      check_static_later_{io, [this] { check_static_addresses(); }} {
  reconciler.before_request(lifeline_.guard(
      [this](const Resources &removed, const Resources &added) { firewall_.on_request(removed, added); }));
}

void HostSetup::prepare(Plan &plan, std::function<void()> ready) {
  for (const auto &what : plan.left_out) log_.error("{}; left out", what);
  awaits_static_addresses_ = false;
  pending_plan_ = &plan;
  ready_ = std::move(ready);
  if (begun_) return apply_pending_plan();
  start();
}

void HostSetup::start() {
  const auto removed = remove_leftovers(*pending_plan_);
  if (removed) {
    begun_ = true;
    start_retry_.reset();
    return apply_pending_plan();
  }
  start_failure_ = removed.error().message();
  if (!start_retry_.is_failing()) log_.error("The start waits until this succeeds: {}", start_failure_);
  start_retry_.schedule();
}

// Our own VRRP sockets would look like those of another daemon, so this cannot be made up for after the start.
base::SystemResult<void> HostSetup::remove_leftovers(Plan &plan) {
  const auto daemon_runs = find_vrrp_daemon();
  if (!daemon_runs) return std::unexpected(daemon_runs.error());
  const auto left = *daemon_runs ? StaleResources{} : marked_as_virtual(monitor_.link_cache());
  links_.recognise(left.links);
  // A VIP on a link that only has the name of a planned one is stale too.
  links_.resolve_name_conflicts(plan);
  const auto unwanted = keeps_leftovers_ ? StaleResources{} : left;
  if (auto removed = stale_addresses_.remove(unwanted, plan, monitor_.link_cache()); !removed) return removed;
  if (auto loaded = settings_.load_originals(); !loaded) return loaded;
  is_alone_at_start_ = !*daemon_runs;
  stale_links_ = unwanted.links;
  if (plan.firewall.empty()) firewall_.remove_stale(plan.firewall.table, is_alone_at_start_);
  return {};
}

void HostSetup::apply_pending_plan() {
  auto &plan = *pending_plan_;
  links_.resolve_name_conflicts(plan);
  links_.remove_unplanned(std::exchange(stale_links_, {}), plan.links);
  settings_.share(shared_interfaces());
  shared_networks_.set_plan(plan, monitor_.link_cache());
  settings_.set_wanted(wanted_settings(plan, shared_networks_.interfaces()), ipv4_vmacs(plan),
                       receives_on_ipv4_vmac(plan));
  keep_own_addresses(plan);
  static_resources_.set_wanted(plan.static_resources);
  firewall_.set_wanted(plan.firewall);
  settings_watch_.set_wanted(plan.links);
  reconciler_.begin_change();
  links_.set_wanted(plan.links, [this] { await_static_addresses(); });
}

/// A static address may be the source of adverts, and an instance that started without it would pass through FAULT.
void HostSetup::await_static_addresses() {
  awaits_static_addresses_ = true;
  static_timeout_.arm(base::Clock::now() + static_address_timeout);
  check_static_addresses();
}

void HostSetup::check_static_addresses() {
  if (awaits_static_addresses_ && static_resources_.has_addresses(monitor_.link_cache())) finish_preparing();
}

void HostSetup::finish_preparing() {
  if (!std::exchange(awaits_static_addresses_, false)) return;
  static_timeout_.cancel();
  // The filter must be ready before a VMAC joins a group, or its report would attract the master's traffic.
  firewall_.flush();
  // The host's addresses may have changed during the wait.
  keep_own_addresses(*pending_plan_);
  reconciler_.end_change();
  pending_plan_ = nullptr;
  is_alone_at_start_ = false;
  std::exchange(ready_, nullptr)();
}

void HostSetup::finish_plan() {
  links_.drop_others();
  reconciler_.compare();
}

/// Protects the VIPs of an address owner (priority 255) that the host had before. They stay even when a reload removes
/// them or their instance. So does a VIP that is the host's only address.
void HostSetup::keep_own_addresses(const Plan &plan) {
  auto own = reconciler_.kept_addresses();
  for (const auto &instance : plan.instances) {
    const bool is_owner = instance.router.priority == base::owner_priority;
    if (!is_owner && own.empty()) continue;
    for (const auto &planned : resolve(instance.resources(), monitor_.link_cache()).found.addresses) {
      const OwnAddress one{planned};
      if (!is_owner) {
        own.erase(one);
        continue;
      }
      const auto key = planned.address.key();
      const auto *there = monitor_.link_cache().address(key);
      if (there == nullptr || !is_hosts_own(*there, monitor_.link_cache()) || reconciler_.holds(key)) continue;
      if (own.insert(one).second)
        log_.info("({}) {} is the host's own address: it is kept in every state", instance.name, describe(planned));
    }
  }
  keep_only_addresses(vrrp::only_addresses(plan.instances, monitor_.link_cache()), std::move(own));
}

// Before Linux 5.18 a VIP that a master has added has no mark either.
void HostSetup::keep_only_addresses(std::vector<PlannedAddress> found, std::set<OwnAddress> kept) {
  std::erase_if(found,
                [this](const auto &vip) { return !reconciler_.is_kept(vip) && reconciler_.holds(vip.address.key()); });
  for (const auto &vip : found) {
    if (!std::ranges::contains(only_addresses_, vip))
      log_.error("The VIP {} is the host's only address there: it is kept, and its instance stays in FAULT",
                 describe(vip));
    kept.emplace(vip);
  }
  only_addresses_ = std::move(found);
  reconciler_.keep_addresses(std::move(kept));
}

// Once the host has another address, the kept one is a VIP like any other, which only a master may have.
void HostSetup::update_only_addresses(std::span<const InstancePlan *const> instances) {
  if (pending_plan_ != nullptr) return;
  const auto before = only_addresses_;
  auto kept = reconciler_.kept_addresses();
  for (const auto &vip : before) kept.erase(OwnAddress{vip});
  keep_only_addresses(vrrp::only_addresses(instances, monitor_.link_cache()), std::move(kept));
  for (const auto &vip : before) {
    if (reconciler_.is_kept(vip) || monitor_.link_cache().address(vip.address.key()) == nullptr) continue;
    // The new address may be a secondary one of the VIP.
    if (vip.address.address.family() == base::Family::ipv4) promote_on({vip.interface});
    reconciler_.remove({.addresses = {vip}, .routes = {}, .rules = {}}, "host");
  }
}

// The host's address may be missing at the moment of the handover, and may return as a secondary one of a VIP.
void HostSetup::inherit_settings(const std::map<std::string, std::int64_t> &originals) {
  promote_on(settings_.formerly_promoting(originals));
  settings_.inherit(originals);
}

void HostSetup::promote_on(const std::set<base::InterfaceName> &interfaces) {
  for (const auto &interface : interfaces) shared_networks_.assume_host_address(interface);
  settings_.promote_secondaries(shared_networks_.interfaces());
}

/// Returns the interfaces that carry VMACs of another daemon.
std::set<std::string> HostSetup::shared_interfaces() const {
  std::set<std::string> names;
  monitor_.link_cache().for_each_link([&](const netlink::Link &link) {
    if (link.kind != netlink::Macvlan::name || !is_virtual_mac(link.address) || links_.is_ours(link)) return;
    const auto *base = monitor_.link(link.lower);
    if (base != nullptr) names.insert(base->name);
  });
  return names;
}

void HostSetup::on_netlink_change(const netlink::Change &change) {
  if (const auto *added = std::get_if<netlink::LinkAdded>(&change)) settings_.renew(added->link.name);
  if (shared_networks_.on_netlink_change(change, monitor_.link_cache()))
    settings_.promote_secondaries(shared_networks_.interfaces());
  firewall_.on_netlink_change(change);
  links_.on_netlink_change(change);
  settings_watch_.on_netlink_change(change);
  if (awaits_static_addresses_) check_static_later_.ask();
}

void HostSetup::release(bool keep, std::function<void()> done) {
  released_ = std::move(done);
  keeps_at_release_ = keep;
  if (pending_plan_ != nullptr) abandon_start();
  settings_.share(shared_interfaces());
  if (!keep) static_resources_.release();
  settings_watch_.set_wanted({});
  links_.release(keep);
  await_replies();
}

/// Handles a stop before the instances have started. They would have removed the VIPs that an earlier run has left.
void HostSetup::abandon_start() {
  const auto &plan = *std::exchange(pending_plan_, nullptr);
  if (!keeps_at_release_ && is_alone_at_start_)
    for (const auto &instance : plan.instances)
      OwnedResources{reconciler_, [](base::Instant) {}}.release(instance.resources(), instance.name);
  ready_ = [] {};
  awaits_static_addresses_ = false;
  if (keeps_at_release_) start_retry_.reset();
  // With an empty plan all leftovers are removed.
  if (start_retry_.is_failing()) pending_plan_ = &no_plan_;
}

// An empty batch is answered after those before it.
void HostSetup::await_replies() {
  socket_.send({}, lifeline_.guard([this](auto) { continue_release(); }));
}

void HostSetup::continue_release() {
  if (!socket_.idle()) return await_replies();
  if (start_retry_.is_failing() || !reconciler_.idle() || !links_.idle()) return release_retry_.schedule();
  // The filter and promote_secondaries stay until the kernel has removed the VIPs.
  if (!keeps_at_release_) firewall_.set_wanted({});
  settings_.release_all();
  if ((!keeps_at_release_ && !firewall_.idle()) || !settings_.idle()) return release_retry_.schedule();
  release_retry_.reset();
  is_released_ = true;
  if (released_) std::exchange(released_, nullptr)();
}

void HostSetup::add_problems(base::Problems &problems) const {
  reconciler_.add_problems(problems);
  static_resources_.add_problems(problems);
  if (start_retry_.is_failing()) problems.warn(base::ProblemKind::kernel_error, start_failure_);
  for (const auto &failure : {links_.failure(), settings_.failure(), firewall_.failure()})
    if (!failure.empty()) problems.warn(base::ProblemKind::kernel_error, failure);
  settings_.add_problems(problems);
  links_.add_problems(problems);
  settings_watch_.add_problems(problems);
  if (const auto refusal = firewall_.refusal(); !refusal.empty())
    problems.warn(base::ProblemKind::filter_missing,
                  "the kernel has refused our nftables rules: " + refusal + "; a reload tries again");
}

StaticResources::StaticResource::StaticResource(Reconciler &reconciler, event::Timers &timers, StaticPlan its_plan)
    : plan{std::move(its_plan)},
      retry_alarm{timers, [this](base::Instant) { owned.complete(); }},
      owned{reconciler, [this](base::Instant now) { retry_alarm.arm(now + RestoreLimit::window); },
            OwnedResources::Kind::static_resource} {}

void StaticResources::set_wanted(std::vector<StaticPlan> plans) {
  auto before = std::exchange(static_resources_, {});
  for (auto &plan : plans) {
    const auto same = [&](const auto &static_resource) {
      return static_resource && static_resource->plan.group == plan.group;
    };
    const auto at = std::ranges::find_if(before, same);
    if (at == before.end())
      static_resources_.push_back(std::make_unique<StaticResource>(reconciler_, timers_, std::move(plan)));
    else
      static_resources_.emplace_back(std::move(*at))->plan = std::move(plan);
  }
  for (const auto &gone : before)
    if (gone) gone->owned.release(gone->plan.resources, owner);
  for (const auto &static_resource : static_resources_)
    static_resource->owned.hold(static_resource->plan.resources, owner);
}

void StaticResources::update_track_groups(const std::function<bool(const std::string &instance)> &is_faulted) {
  for (const auto &static_resource : static_resources_)
    if (!static_resource->plan.members.empty())
      static_resource->owned.set_restoring(!std::ranges::all_of(static_resource->plan.members, is_faulted));
}

bool StaticResources::has_addresses(const netlink::LinkCache &link_cache) const {
  const auto is_missing = [&](const PlannedAddress &planned) {
    const auto *link = link_cache.link(planned.interface.view());
    if (link == nullptr || !link->is_up()) return false;
    auto address = planned.address;
    address.link = link->index;
    return link_cache.address(address.key()) == nullptr;
  };
  return std::ranges::none_of(static_resources_, [&](const auto &static_resource) {
    return std::ranges::any_of(static_resource->plan.resources.addresses, is_missing);
  });
}

void StaticResources::add_problems(base::Problems &problems) const {
  for (const auto &static_resource : static_resources_)
    for (const auto &error : static_resource->owned.kernel_errors())
      problems.warn(base::ProblemKind::kernel_error, "static " + error);
}

void StaticResources::release() {
  for (const auto &static_resource : std::exchange(static_resources_, {}))
    static_resource->owned.release(static_resource->plan.resources, owner);
}

}  // namespace sempervivum::vrrp
