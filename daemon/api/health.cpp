#include "daemon/api/health.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "base/format.hpp"
#include "base/local_time.hpp"
#include "vrrp/engine/flap_detector.hpp"

namespace sempervivum::daemon {
namespace {

using enum HealthLevel;
using Kind = ProblemKind;
using vrrp::InstanceStatus;

/// A startup or an election may take this many seconds before it is a warning.
constexpr double startup_grace = 30;
/// A past split brain or a near failover remains a warning for this many seconds.
constexpr double reminder_time = 3600;

/// A former master keeps its VIPs for a moment, until its successor has announced them.
constexpr double release_grace = 5;

/// Returns whether the instance would take over if it had no hold.
bool is_held_back(const InstanceStatus &instance) {
  return !instance.master || (!instance.nopreempt && instance.priority.effective > instance.master->priority);
}

/// Returns when the instance last accepted an advert, or 0.
double last_advert_time(const InstanceStatus &instance) {
  double last = 0;
  for (const auto &router : instance.heard)
    if (!router.rejected) last = std::max(last, router.at.value_or(0));
  return last;
}

/// The weight that another program has set is the one in force.
bool takes_connections(const ServerReport &server) {
  return server.foreign ? server.foreign->weight > 0 : server.state == ServerState::up;
}

/// "[10.0.1.11]:tcp:443 of [10.0.0.1]:tcp:443 is", or "[10.0.1.11]:tcp:443 and 2 more of [10.0.0.1]:tcp:443 are"
std::string servers_are(const ServerReport &first, std::ptrdiff_t count, const ServiceReport &service) {
  if (count == 1) return base::format("{} of {} is", first.server, service.service);
  return base::format("{} and {} more of {} are", first.server, count - 1, service.service);
}

/// Returns ": chk has no result yet" if that keeps the instance in its state, or else an empty string.
std::string awaited_result(const InstanceStatus &instance) {
  const auto is_awaited = [](const vrrp::TrackerStatus &one) { return !one.ok.has_value() && one.weight == 0; };
  const auto first = std::ranges::find_if(instance.tracked, is_awaited);
  return first == instance.tracked.end() ? "" : base::format(": {} has no result yet", first->name);
}

/// A master whose role check has no weight is a primary. With a weight it may as well be a standby.
std::string two_primaries_text(const InstanceStatus &instance, const vrrp::TrackerStatus &check,
                               const base::IpAddress &master) {
  return base::format("{} has two primaries{}: {} passes on this node, and {} is master", instance.name,
                      check.weight == 0 ? "" : ", or its VIPs are on a standby", check.name, master.to_string());
}

class HealthCheck {
 public:
  HealthCheck(const StatusPage &page, double now)
      : page_{page}, now_{now}, started_{page.daemon.started.value_or(now)} {}

  void daemon();
  void instance(const InstanceStatus &instance);
  void service(const ServiceReport &service);
  Health result();

 private:
  void warn(Kind kind, std::string text, Omittable<std::string> subject = {}) {
    add({.level = warning,
         .text = std::move(text),
         .kind = kind,
         .instance = instance_,
         .subject = std::move(subject)});
  }
  void fail(Kind kind, std::string text) { add({critical, std::move(text), kind, instance_}); }
  void add(Problem problem);
  void add_all(const Omittable<std::vector<Problem>> &problems);
  void parent(const DaemonReport &parent);
  void process(const ProcessReport &process);
  void reload(const ReloadReport &reload);
  void waiting(std::string_view name, std::string_view for_what, double since, std::string_view cause = {},
               Omittable<std::string> subject = {});
  void fault(const InstanceStatus &instance);
  void standby(const InstanceStatus &instance);
  void master(const InstanceStatus &instance);
  void backup(const InstanceStatus &instance);
  void recent_trouble(const InstanceStatus &instance);
  void kernel_table(const ServiceReport &service);
  void skipped_checks(const ServiceReport &service);
  bool is_master_of(const base::IpAddress &address) const;
  bool awaits_vip(const SkippedCheck &check) const;
  bool is_recent(std::optional<double> at) const { return at && now_ - *at < reminder_time; }

  const StatusPage &page_;
  double now_;
  double started_;
  Health health_;
  /// The name of the instance that is being checked.
  Omittable<std::string> instance_;
  /// The index of each warning in `health_`, by its text.
  std::map<std::string, std::size_t> warnings_;
};

std::string time_text(const vrrp::OverrideStatus &command) {
  return base::local_time_text(static_cast<std::time_t>(command.since.value_or(0)), "%Y-%m-%d %H:%M");
}

void HealthCheck::waiting(std::string_view name, std::string_view for_what, double since, std::string_view cause,
                          Omittable<std::string> subject) {
  health_.ready = false;
  if (now_ - since > startup_grace && !page_.daemon.stopping)
    warn(Kind::waiting, base::format("{} {} for {:.0f} s{}", name, for_what, now_ - since, cause), std::move(subject));
}

/// Instances that share a check or a command have the same warning, which is listed once.
void HealthCheck::add(Problem problem) {
  auto &problems = health_.problems;
  if (problem.level == critical) {
    health_.ready = false;
    return problems.push_back(std::move(problem));
  }
  problem.level = warning;
  const auto [known, is_new] = warnings_.try_emplace(problem.text, problems.size());
  if (is_new) return problems.push_back(std::move(problem));
  auto &first = problems[known->second];
  if (first.instance && problem.instance) first.share_with(*problem.instance);
}

void HealthCheck::add_all(const Omittable<std::vector<Problem>> &problems) {
  for (const auto &problem : problems.value_or(std::vector<Problem>{})) add(problem);
}

void HealthCheck::daemon() {
  parent(page_.daemon);
  for (const auto &one : page_.processes) process(one);
  reload(page_.reload);
}

void HealthCheck::parent(const DaemonReport &parent) {
  add_all(parent.problems);
  if (parent.stopping) health_.ready = false;
}

void HealthCheck::process(const ProcessReport &process) {
  add_all(process.problems);
  if (process.silent_for) {
    health_.live = false;
    return fail(Kind::process_hangs, base::format("the {} process ({}) has not answered for {:.0f} s", process.name,
                                                  process.pid.value_or(0), *process.silent_for));
  }
  if (!process.started)
    waiting(base::format("the {} process", process.name), "has been starting", started_, {}, process.name);
}

void HealthCheck::reload(const ReloadReport &reload) {
  if (reload.ok == false) warn(Kind::reload_refused, "the last reload was refused");
  if (const auto errors = reload.errors.value_or(0); errors > 0)
    warn(Kind::lines_skipped, base::format("the running configuration has {} error{}; see 'keepalivedctl check'",
                                           errors, errors > 1 ? "s" : ""));
  if (reload.delayed_by) warn(Kind::shortage, "the reload is delayed: " + *reload.delayed_by);
  for (const auto &script : reload.unused_scripts)
    warn(Kind::script_unusable, base::format("script {} is not used: {}", script.path, script.why));
  if (reload.undone)
    warn(Kind::edit_undone, "the edit of the configuration was undone, and the last good copy runs");
  else if (reload.file_is_newer)
    warn(Kind::file_changed, "the configuration file is newer than what runs");
}

void HealthCheck::instance(const InstanceStatus &instance) {
  using vrrp::State;
  instance_ = instance.name;
  const auto since = instance.since.value_or(started_);
  if (const auto &command = instance.maintenance) {
    health_.ready = false;
    return warn(Kind::maintenance, base::format("maintenance since {}, set by {}", time_text(*command), command->by));
  }
  for (const auto &name : instance.dropped_trackers) warn(Kind::check_dropped, dropped_tracker_text(name), name);
  if (instance.flapping)
    warn(Kind::flapping, base::format("{} keeps moving: {} failovers within {} minutes", instance.name,
                                      *instance.flapping, vrrp::FlapDetector::window.count()));
  if (instance.state == State::fault && !instance.standby) return fault(instance);
  if (instance.state == State::master) master(instance);
  if (instance.state == State::backup || instance.standby) backup(instance);
  if (instance.vip_traffic == vrrp::VipTraffic::service_blocked)
    warn(Kind::vip_blocked, base::format("strict mode drops the packets to the VIPs of {}", instance.name));
  if (instance.state == State::init) waiting(instance.name, "has been in INIT", since, awaited_result(instance));
  if (instance.awaits_link())
    waiting(instance.name, "has waited for its link", since);
  else if (instance.standby)
    standby(instance);
  else if (instance.state == State::backup && !instance.master)
    waiting(instance.name, "has heard no master", std::max(since, last_advert_time(instance)));
  for (const auto &tracker : instance.tracked)
    if (tracker.is_failing()) warn(Kind::check_fails, tracker.failure_text(), tracker.name);
  if (const auto &command = instance.held; command && !instance.standby && is_held_back(instance))
    warn(Kind::hold,
         base::format("preemption is disabled since the failover by {} at {}", command->by, time_text(*command)));
  recent_trouble(instance);
}

void HealthCheck::fault(const InstanceStatus &instance) {
  const auto cause = instance.faults.empty() ? awaited_result(instance) : ": " + instance.faults.front();
  if (instance.faults.empty() && instance.group)
    return fail(Kind::group_fault,
                base::format("{} is in fault with its sync group {}{}", instance.name, *instance.group, cause));
  fail(Kind::fault, instance.name + " is in fault" + cause);
}

void HealthCheck::standby(const InstanceStatus &instance) {
  if (instance.waits)
    waiting(instance.name, "has been starting", started_, awaited_result(instance));
  else if (!instance.heard_master)
    fail(Kind::no_master, instance.name + " is a standby, and hears no master");
}

void HealthCheck::master(const InstanceStatus &instance) {
  // An error in the file may have cost the instance its virtual_ipaddress block.
  if (instance.without_vip == vrrp::WithoutVip::unexplained ||
      (instance.without_vip == vrrp::WithoutVip::implied && page_.reload.errors.value_or(0) > 0))
    fail(Kind::no_vip, instance.name + " is master, and has no VIP configured");
  for (const auto &vip : instance.addresses)
    if (!vip.present)
      return fail(Kind::vip_missing, base::format("{} is master without {}", instance.name, vip.address.to_string()));
  bool explained = false;
  for (const auto &finding : instance.findings) {
    if (finding.level == vrrp::FindingLevel::warning) {
      warn(Kind::address_in_use, base::format("{}: {}", instance.name, finding.text));
      continue;
    }
    fail(Kind::split_brain, base::format("{} has a second master: {}", instance.name, finding.text));
    explained = true;
  }
  if (!instance.second_master || explained) return;
  const auto &other = instance.second_master_address;
  fail(Kind::split_brain, instance.name + " hears another master" + (other ? ": " + other->to_string() : ""));
}

void HealthCheck::backup(const InstanceStatus &instance) {
  const auto master = instance.known_master();
  for (const auto &router : instance.heard)
    if (router.other_vips && !router.rejected && master && master->address == router.address)
      warn(Kind::vips_differ, base::format("the master {} advertises other VIPs than {} has here",
                                           router.address.to_string(), instance.name));
  if (const auto *check = instance.passing_role_check(); check != nullptr && instance.second_primary && master)
    warn(Kind::two_primaries, two_primaries_text(instance, *check, master->address));
  // A missing result is the normal state after a start or a reload, so only the headline tells of it.
  if (instance.defers_preemption && vrrp::is_lasting(instance.defers_preemption->reason))
    warn(Kind::no_preemption, no_preemption_text(instance));
  const auto &vip = instance.stray_vip;
  if (!vip || now_ - instance.since.value_or(started_) <= release_grace || is_master_of(*vip)) return;
  const auto where =
      instance.stray_interface ? base::format(" on {}, without arp_ignore", *instance.stray_interface) : "";
  warn(Kind::stray_vip,
       base::format("{} is backup, and this host has its VIP {}{}", instance.name, vip->to_string(), where));
}

bool HealthCheck::is_master_of(const base::IpAddress &address) const {
  const auto is_it = [&](const vrrp::AddressStatus &vip) { return vip.address.ip == address; };
  return std::ranges::any_of(page_.instances, [&](const InstanceStatus &one) {
    return one.is_master() && std::ranges::any_of(one.addresses, is_it);
  });
}

void HealthCheck::recent_trouble(const InstanceStatus &instance) {
  const auto &name = instance.name;
  if (!instance.refused.empty()) warn(Kind::kernel_error, base::format("{}: {}", name, instance.refused.front()));
  for (const auto &router : instance.heard)
    if (router.rejected && (router.other_vips || router.shares_mac) && router.is_current(now_))
      warn(Kind::vrid_in_use,
           base::format("{} ignores {}, which uses VRID {} for other VIPs{}", name, router.address.to_string(),
                        instance.vrid.value(), router.shares_mac ? " (" + *router.rejected + ")" : ""));
  if (instance.second_master) return;
  if (is_recent(instance.second_master_at))
    warn(Kind::past_split_brain, base::format("{} had a second master within the hour", name));
  if (is_recent(instance.near_failover_at))
    warn(Kind::near_failover, base::format("{} nearly took over within the hour", name));
}

void HealthCheck::kernel_table(const ServiceReport &service) {
  const auto &name = service.service;
  const auto &servers = service.servers;
  if (service.missing.value_or(false)) {
    const auto *advice =
        service.refused ? "" : "; a reload restores it, and kube-proxy needs it in --ipvs-exclude-cidrs";
    return fail(Kind::service_missing,
                base::format("{} is missing: {}{}", name, missing_service_cause(service), advice));
  }
  const auto is_absent = [](const ServerReport &one) { return !one.in_table.value_or(true); };
  if (service.refused && service.quorum && std::ranges::all_of(servers, is_absent))
    return fail(Kind::service_missing, base::format("{} is empty: IPVS refuses to {}", name, *service.refused));
  if (service.refused) warn(Kind::kernel_error, "IPVS: " + *service.refused);
  const auto first = std::ranges::find_if(servers, &ServerReport::is_missing);
  if (is_emptied(service))
    return fail(Kind::service_missing,
                base::format("{} is empty: another program has {}; 'keepalivedctl server ready' restores each", name,
                             first == servers.end() ? "given its servers the weight 0 in IPVS"
                                                    : "removed its servers from IPVS"));
  if (first == servers.end()) return;
  warn(Kind::server_missing, servers_are(*first, std::ranges::count_if(servers, &ServerReport::is_missing), service) +
                                 " missing: removed from IPVS by another program");
}

/// A check that is bound to a VIP is meant to run only on the master, and does so at its next turn after a takeover.
bool HealthCheck::awaits_vip(const SkippedCheck &check) const {
  const auto is_it = [&](const vrrp::AddressStatus &vip) { return vip.address.ip == *check.bindto; };
  return check.bindto && std::ranges::any_of(page_.instances, [&](const InstanceStatus &one) {
           return (!one.is_master() || one.since >= check.at) && std::ranges::any_of(one.addresses, is_it);
         });
}

void HealthCheck::skipped_checks(const ServiceReport &service) {
  const auto is_skipped = [this](const ServerReport &one) { return one.not_checked && !awaits_vip(*one.not_checked); };
  const auto first = std::ranges::find_if(service.servers, is_skipped);
  if (first == service.servers.end()) return;
  const auto count = std::count_if(first, service.servers.end(), is_skipped);
  warn(Kind::not_checked,
       base::format("{} not checked: {}", servers_are(*first, count, service), first->not_checked->why));
}

void HealthCheck::service(const ServiceReport &service) {
  instance_.reset();
  kernel_table(service);
  skipped_checks(service);
  const auto &name = service.service;
  const auto &servers = service.servers;
  if (!service.quorum) return fail(Kind::quorum_lost, base::format("{} has lost its quorum", name));
  const auto down = std::ranges::count(servers, ServerState::down, &ServerReport::state);
  // A server that is configured with weight 0 is not a problem, so only operators' commands count.
  const auto count_overrides = [&](ServerState state) {
    return std::ranges::count_if(servers, [&](const auto &one) { return one.order && one.order->state == state; });
  };
  if (down > 0)
    warn(Kind::server_down,
         base::format("{} of {} servers of {} {} down", down, servers.size(), name, down == 1 ? "is" : "are"));
  if (const auto draining = count_overrides(ServerState::drain); draining > 0)
    warn(Kind::server_override,
         base::format("{} {} draining in {}", draining, draining == 1 ? "server is" : "servers are", name));
  if (const auto off = count_overrides(ServerState::off); off > 0)
    warn(Kind::server_override, base::format("{} {} off in {}", off, off == 1 ? "server is" : "servers are", name));
}

/// Within a level, the member that causes a sync group's fault comes before those that follow it.
Health HealthCheck::result() {
  std::ranges::stable_sort(health_.problems, std::ranges::greater{},
                           [](const Problem &one) { return std::pair{one.level, one.kind != Kind::group_fault}; });
  return std::move(health_);
}

}  // namespace

void sort_by_kind(std::vector<Problem> &problems) {
  static constexpr std::array first_kinds{Kind::vip_left, Kind::kernel_error, Kind::shortage, Kind::script_unusable,
                                          Kind::fifo_refused};
  std::ranges::stable_sort(problems, {}, [](const Problem &one) { return std::ranges::find(first_kinds, one.kind); });
}

const Problem *listed_problem(const StatusPage &page, const Problem &problem) {
  const auto listed = std::ranges::find_if(page.problems, [&](const Problem &one) {
    return one.kind == problem.kind && one.subject.value_or("") == problem.subject.value_or("") &&
           one.concerns(problem.instance.value_or(""));
  });
  return listed == page.problems.end() ? nullptr : &*listed;
}

std::string dropped_tracker_text(const std::string &name) {
  return name + " is configured but not tracked; the log says why";
}

std::string no_preemption_text(const InstanceStatus &instance) {
  const auto &[reason, tracker] = *instance.defers_preemption;
  const auto because = [&name = tracker](vrrp::DoubtReason why) -> std::string {
    switch (why) {
      case vrrp::DoubtReason::no_result: return name + " has no result yet";
      case vrrp::DoubtReason::excused: return name + " has not passed yet";
      case vrrp::DoubtReason::cannot_run: return name + " cannot be run";
      case vrrp::DoubtReason::stopping: break;
    }
    return "keepalived is stopping";
  };
  return base::format("{} does not preempt its master, because {}", instance.name, because(reason));
}

bool is_emptied(const ServiceReport &service) {
  const auto is_taken_out = [](const ServerReport &one) { return one.foreign && one.state == ServerState::up; };
  return std::ranges::any_of(service.servers, is_taken_out) &&
         std::ranges::none_of(service.servers, takes_connections) &&
         !(service.foreign_servers && std::ranges::any_of(*service.foreign_servers, takes_connections));
}

std::string missing_service_cause(const ServiceReport &service) {
  return service.refused ? "IPVS refuses to " + *service.refused : "another program has removed the service from IPVS";
}

Health evaluate_health(const StatusPage &page, double now) {
  HealthCheck check{page, now};
  check.daemon();
  for (const auto &instance : page.instances) check.instance(instance);
  for (const auto &service : page.services) check.service(service);
  return check.result();
}

Health instance_health(const StatusPage &page, const vrrp::InstanceStatus &instance) {
  HealthCheck check{page, page.time};
  check.instance(instance);
  return check.result();
}

Health service_health(const StatusPage &page, const ServiceReport &service) {
  HealthCheck check{page, page.time};
  check.service(service);
  return check.result();
}

Health daemon_health(const StatusPage &page) {
  HealthCheck check{page, page.time};
  check.daemon();
  return check.result();
}

}  // namespace sempervivum::daemon
