#include "vrrp/dump/status.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

#include "base/format.hpp"
#include "base/wall_time.hpp"
#include "vrrp/driver/plan_advert.hpp"
#include "vrrp/dump/statistics.hpp"
#include "vrrp/examination/host_facts.hpp"
#include "vrrp/examination/observation.hpp"
#include "vrrp/track/instance_health.hpp"

namespace sempervivum::vrrp {
namespace {

/// The time 0 stands for "never".
std::optional<double> shown_time(double at) { return at > 0 ? std::optional{base::rounded(at)} : std::nullopt; }

std::optional<double> shown_time(std::optional<base::Instant> at) {
  return at ? shown_time(base::wall_time(*at)) : std::nullopt;
}

AddressStatus address_status(const PlannedAddress &planned, bool excluded, const netlink::LinkCache &link_cache) {
  auto key = planned.address.key();
  const auto *link = link_cache.link(planned.interface.view());
  if (link != nullptr) key.link = link->index;
  return {.address = {planned.address.address, planned.address.prefix_length},
          .interface = planned.interface,
          .present = link != nullptr && link_cache.address(key) != nullptr,
          .excluded = excluded};
}

/// Any user may read the text, so it has no arguments of the command.
std::string process_count_text(const std::string &tracker, const DumpView &view) {
  const auto &all = view.plan.trackers.processes;
  const auto plan = std::ranges::find(all, tracker, &ProcessPlan::name);
  const auto *quorum = view.trackers.processes().quorum(tracker);
  if (plan == all.end() || plan->command.empty() || quorum == nullptr) return {};
  const auto &program = plan->command.front();
  const bool is_above = quorum->count() > plan->max_count;
  return base::format("the number of processes with the {} {}{} is {}, and {} is {}",
                      plan->full_command ? "command line" : "name", program.substr(0, program.find(' ')),
                      plan->command.size() > 1 || program.contains(' ') ? " ..." : "", quorum->count(),
                      is_above ? "quorum_max" : "quorum", is_above ? plan->max_count : plan->min_count);
}

TrackerStatus tracker_status(const Track &track, const DumpView &view, bool is_master) {
  const auto &scripts = view.scripts;
  TrackerStatus status{
      .kind = track.kind, .name = std::string{track.subject}, .weight = track.reverse ? -track.weight : track.weight};
  if (track.verdict != Verdict::unknown) status.ok = (track.verdict == Verdict::good) != track.reverse;
  if (status.kind == TrackKind::process && status.ok == false) status.why = process_count_text(status.name, view);
  if (track.kind != TrackKind::script) return status;
  if (!is_master && status.ok == false && scripts.tells_role(status.name)) status.standby = true;
  if (status.ok == true && scripts.tells_role(status.name)) status.primary = true;
  status.running = scripts.is_running(status.name);
  status.early_runs = scripts.early_runs(status.name);
  status.cannot_run = scripts.why_unrunnable(status.name);
  if (const auto unsettled = scripts.unsettled(status.name); unsettled && status.ok) status.unsettled = *unsettled;
  if (const auto change = scripts.last_change(status.name)) {
    status.since = shown_time(change->at.time_of_day());
    status.why = describe(change->run);
    if (change->run.kind == base::RunResult::Kind::exited) status.exit_status = change->run.code;
  }
  return status;
}

HeardStatus heard_status(const HeardRouter &router, const InstancePlan &plan, bool has_virtual_mac) {
  HeardStatus status{router.address, shown_time(router.at), router.priority};
  status.other_vips = router.other_vips;
  if (is_other_checksum(plan, router.checksum)) status.other_checksum = true;
  const auto &rejected = router.rejected;
  if (rejected) status.rejected = rejected->text();
  if (!rejected || !rejected->is_foreign()) return status;
  status.foreign = true;
  if (has_virtual_mac && rejected->implies_virtual_mac()) status.shares_mac = true;
  return status;
}

std::optional<OverrideStatus> override_status(const InstanceOverride *entry) {
  if (entry == nullptr) return std::nullopt;
  return OverrideStatus{entry->by, shown_time(entry->since), shown_time(entry->until)};
}

CounterStatus counter_status(const Counters &counters) {
  CounterStatus status{counters.near_failovers, counters.second_masters,
                       base::rounded(base::in_seconds(counters.worst_lag), 1e4)};
  status.connections_reset = counters.connections_reset;
  for (std::size_t index = 0; index < reject_reason_count; ++index) {
    const auto reason = static_cast<RejectReason>(index);
    if (counters.of(reason) > 0) status.rejected[reason] = counters.of(reason);
  }
  return status;
}

/// Fills the members that SNMP serves.
InstanceStatus basic_status(const Instance &instance) {
  const auto &plan = instance.plan();
  const auto &router = instance.router();
  InstanceStatus status{.family = plan.family,
                        .state = router.state(),
                        .priority = {plan.router.priority, router.priority()},
                        .counters = counter_status(instance.history().counters()),
                        .statistics = statistics_of(instance.history().counters()),
                        .mastered_by = instance.history().mastered_by(),
                        .last_rejected = instance.history().counters().last_rejected};
  if (instance.source() != base::IpAddress::any(plan.family)) status.source = instance.source();
  if (const auto &followed = router.master()) status.master = MasterStatus{followed->sender, followed->priority};
  if (status.is_master()) status.master = MasterStatus{instance.source(), router.priority()};
  if (const auto *group = instance.group()) status.group = group->plan().name;
  return status;
}

/// Returns the sender of the last advert, unless it has resigned since, or a backup would have given it up.
base::Omittable<MasterStatus> heard_master(const Instance &instance, base::Instant now) {
  const auto &advert = instance.last_advert();
  if (!advert) return std::nullopt;
  const auto down_interval = advert->interval * (instance.plan().router.down_timer_adverts + 1);
  const auto has_resigned = [&](const HeardRouter &router) {
    return router.address == advert->sender && router.priority == base::resign_priority;
  };
  if (now - instance.last_advert_at() > down_interval || std::ranges::any_of(instance.heard().all(), has_resigned))
    return std::nullopt;
  return MasterStatus{advert->sender, advert->priority};
}

/// Adds what the instance knows of other routers.
void add_peer_status(InstanceStatus &status, const Instance &instance, const netlink::LinkCache &link_cache) {
  const auto &router = instance.router();
  const auto now = base::Clock::now();
  for (const auto &peer : instance.plan().peers) status.peers.push_back(peer.address);
  const auto *link = link_cache.link(status.interface.view());
  const bool has_virtual_mac = link != nullptr && is_virtual_mac(link->address);
  for (const auto &heard : instance.heard().all())
    status.heard.push_back(heard_status(heard, instance.plan(), has_virtual_mac));
  if (status.state == State::fault || status.standby) status.heard_master = heard_master(instance, now);
  // The router keeps its record of a silent master while it waits for its sync group.
  if (router.wants_master()) status.master = heard_master(instance, now);
  if (instance.is_handed_over()) status.handed_over = true;
  if (status.standby && instance.awaits_first_advert(now)) status.waits = true;
  if (const auto due = router.deadline(Timer::master_down);
      due && status.state == State::backup && !router.awaits_link())
    status.takes_over_in = base::rounded(std::max(base::in_seconds(*due - now), 0.0));
  const auto second_master = instance.history().second_master_at();
  status.second_master = status.is_master() && second_master && now - *second_master < router.master_down_interval();
  if (status.second_master) status.second_master_address = instance.history().second_master_address();
  for (const auto &finding : instance.history().findings()) {
    status.findings.push_back(finding_status(instance.plan().name, finding));
    status.second_master = status.second_master || finding.is_error;
  }
  status.second_master_at = shown_time(second_master);
  status.near_failover_at = shown_time(instance.history().near_failover_at());
  status.flapping = instance.history().flaps().flapping(now);
}

/// Returns the doubt that alone keeps the instance from preempting its master.
base::Omittable<Doubt> why_not_preempting(const Instance &instance) {
  const auto &router = instance.router();
  if (!router.outranks_master() || router.config().nopreempt || router.is_held_backup()) return std::nullopt;
  if (const auto &own = instance.health().doubt) return *own;
  if (instance.group() == nullptr || !router.snapshot().defers_preemption) return std::nullopt;
  for (const auto *member : instance.group()->members())
    if (const auto &doubt = member->health().doubt) return *doubt;
  return std::nullopt;
}

/// In a switchover, an administrator may promote the new primary before the old one is demoted, and the old primary's
/// check notices that only after `fall` runs.
bool is_second_primary(const InstanceStatus &status, const ScriptMonitor &scripts) {
  constexpr std::chrono::seconds switchover_time{10};
  const auto *check = status.passing_role_check();
  if (check == nullptr || status.state != State::backup || !status.master) return false;
  const auto script = scripts.state(check->name);
  const auto since = std::max(status.since.value_or(0), check->since.value_or(0));
  return base::seconds_since_1970() - since > base::in_seconds(switchover_time + script.interval * script.fall);
}

/// A role check is listed as a fault only if nothing else explains the state, so that it hides no real fault.
void add_role_and_faults(InstanceStatus &status, const Instance &instance, const ScriptMonitor &scripts) {
  const bool lacks_role = std::ranges::any_of(status.tracked, [](const auto &one) { return one.standby.has_value(); });
  if ((status.state == State::backup && lacks_role) || instance.is_faulted_by_role(scripts)) status.standby = true;
  if (is_second_primary(status, scripts)) status.second_primary = true;
  for (const auto &fault : instance.health().faults) {
    if (!status.standby && scripts.is_role_fault(fault)) continue;
    status.fault_reasons.push_back(fault);
    status.faults.push_back(describe(FaultSet{fault}));
  }
}

/// Finds a VIP that a backup has on another interface, such as lo, and answers ARP for.
/// The first search makes an index of the host's IPv4 addresses, which is valid until the cache changes.
class OtherInterfaces {
 public:
  explicit OtherInterfaces(const netlink::LinkCache &link_cache) : link_cache_{link_cache} {}

  /// Returns the first such VIP with the name of the other interface. The host's own addresses do not count.
  std::optional<std::pair<base::IpAddress, std::string>> answered_vip(const InstancePlan &plan) {
    if (plan.router.priority == base::owner_priority) return std::nullopt;
    if (!std::exchange(has_index_, true)) make_index();
    for (const auto *list : {&plan.addresses, &plan.excluded})
      for (const auto &vip : *list) {
        const auto found = links_.find(vip.address.address);
        if (found == links_.end() || plan.source == found->first) continue;
        const auto *link = link_cache_.link(vip.interface);
        const auto &other = *found->second;
        if (link != nullptr && link != &other && uses_arp(*link) &&
            link_cache_.vrf_of(*link) == link_cache_.vrf_of(other) && answers_all_arp(link->name))
          return std::pair{found->first, other.name};
      }
    return std::nullopt;
  }

 private:
  void make_index() {
    link_cache_.for_each_link([this](const netlink::Link &link) {
      link_cache_.for_each_address(link.index, [&](const netlink::Address &one) {
        if (one.address.family() == base::Family::ipv4) links_.emplace(one.address, &link);
      });
    });
  }

  const netlink::LinkCache &link_cache_;
  bool has_index_ = false;
  std::map<base::IpAddress, const netlink::Link *> links_;
};

InstanceStatus full_status(const DumpView &view, const Instance &instance, const TrackerResults &results,
                           OtherInterfaces &others) {
  const auto &plan = instance.plan();
  auto status = basic_status(instance);
  status.name = plan.name;
  status.interface = plan.interface;
  status.vrid = plan.router.vrid;
  status.since = shown_time(instance.last_transition());
  if (const auto &decision = instance.history().last_decision()) status.why = to_string(*decision);
  for (const auto &address : plan.addresses)
    status.addresses.push_back(address_status(address, false, view.link_cache));
  for (const auto &address : plan.excluded) status.addresses.push_back(address_status(address, true, view.link_cache));
  auto own_results = results;
  own_results.is_running = takes_part(instance.router().state());
  for (const auto &track : tracks(plan, view.link_cache, own_results))
    status.tracked.push_back(tracker_status(track, view, status.is_master()));
  add_role_and_faults(status, instance, view.scripts);
  status.dropped_trackers = plan.dropped_trackers;
  status.refused = instance.kernel_errors();
  status.waits = !instance.health().ready || instance.router().awaits_link();
  status.garp_delay = std::lrint(base::in_seconds(plan.router.announce.delay));
  status.nopreempt = plan.router.nopreempt;
  status.preempt_delay = base::in_seconds(plan.router.preempt_delay);
  status.defers_preemption = why_not_preempting(instance);
  status.held = override_status(view.overrides.hold_of(plan.name));
  status.maintenance = override_status(view.overrides.maintenance_of(plan.name));
  status.vip_traffic = plan.vip_use.traffic;
  status.without_vip = plan.vip_use.without_vip;
  if (!status.is_master()) status.stray_vip = masters_vip(plan, view.link_cache);
  if (const auto answered = status.is_master() || status.stray_vip ? std::nullopt : others.answered_vip(plan)) {
    status.stray_vip = answered->first;
    status.stray_interface = answered->second;
  }
  // An owner keeps its own address as backup. That is a mistake only beside a second owner, which it will not preempt.
  if (status.state == State::backup && status.master && status.master->priority == base::owner_priority &&
      plan.router.priority == base::owner_priority)
    for (const auto &vip : plan.addresses)
      if (address_status(vip, false, view.link_cache).present) status.stray_vip = vip.address.address;
  add_peer_status(status, instance, view.link_cache);
  return status;
}

}  // namespace

std::vector<InstanceStatus> take_instances(const DumpView &view, std::size_t first, std::size_t count) {
  const auto results = view.trackers.results(view.scripts);
  OtherInterfaces others{view.link_cache};
  std::vector<InstanceStatus> all;
  for (auto index = first; index < view.instances.size() && all.size() < count; ++index)
    all.push_back(full_status(view, *view.instances[index], results, others));
  return all;
}

Status take_status(const DumpView &view) {
  Status status;
  for (const auto &instance : view.instances) status.instances.push_back(basic_status(*instance));
  for (const auto &group : view.groups.all()) status.groups[group->plan().name] = group->state();
  for (const auto &script : view.plan.scripts) status.scripts[script.name] = {view.scripts.verdict(script.name)};
  for (const auto &file : view.plan.trackers.files)
    if (const auto number = view.trackers.files().number(file.name)) status.files[file.name] = *number;
  for (const auto &process : view.plan.trackers.processes)
    if (const auto *quorum = view.trackers.processes().quorum(process.name))
      status.processes[process.name] = {quorum->count(), quorum->verdict() == Verdict::good};
  for (const auto &session : view.plan.trackers.sessions)
    status.sessions[session.name] = view.trackers.is_session_up(session.name);
  view.link_cache.for_each_link([&](const netlink::Link &link) {
    status.links[link.name] = {static_cast<std::uint32_t>(link.index.value()), link.address};
  });
  return status;
}

}  // namespace sempervivum::vrrp
