#include "vrrp/track/instance_health.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include "vrrp/track/file_number.hpp"
#include "vrrp/track/interface_facts.hpp"

namespace sempervivum::vrrp {
namespace {

bool is_up(const netlink::Link *link, const TrackerResults &results) { return link != nullptr && results.is_up(*link); }

Track script_track(const TrackRule &rule, const TrackerResults &results) {
  Track track{rule.kind, rule.name, rule.weight, rule.reverse, results.script(rule.name)};
  const bool is_inherited = results.is_inherited(rule.name);
  if (is_inherited) track.doubt = DoubtReason::no_result;
  const auto trouble = results.trouble(rule.name);
  if (trouble == ScriptTrouble::cannot_run) track.doubt = DoubtReason::cannot_run;
  if (trouble == ScriptTrouble::never_worked || trouble == ScriptTrouble::never_found) {
    track.doubt = DoubtReason::excused;
    track.is_void = true;
    if (rule.reverse) track.verdict = Verdict::bad;
  }
  if (results.is_running && (!has_result(track.verdict) || (is_inherited && is_fault(track))))
    track.verdict = Verdict::unknown;
  return track;
}

/// Beside a script that works, one that was never found is most likely a line that someone has left in the file.
void overlook_left_over_scripts(std::vector<Track> &tracks, const TrackerResults &results) {
  const auto works = [](const Track &one) {
    return one.kind == TrackKind::script && !one.doubt && has_result(one.verdict);
  };
  if (std::ranges::none_of(tracks, works)) return;
  for (auto &track : tracks)
    if (track.is_void && results.trouble(std::string{track.subject}) == ScriptTrouble::never_found) track.doubt.reset();
}

bool lacks_source(const InstancePlan &plan, const Host &host) {
  if (!plan.needs_source() || host.source_counts_as_present || has_configured_source(plan, host.link_cache))
    return false;
  return plan.track_source || !host.sends_from_anywhere(plan.family);
}

/// Returns the faults that come neither from trackers nor from the state of the interface.
FaultSet other_faults(const InstancePlan &plan, const Binding &binding, const Host &host,
                      const OtherFaultCauses &troubles) {
  FaultSet faults;
  if (troubles.maintenance != nullptr) faults.push_back({FaultReason::maintenance, troubles.maintenance->by});
  if (plan.fault_without_peer && !plan.unicast()) faults.push_back({FaultReason::no_unicast_peer, ""});
  if (plan.key_problem) faults.push_back({FaultReason::no_key, *plan.key_problem});
  if (binding.bound && binding.link == nullptr) return faults;
  if (lacks_source(plan, host)) faults.push_back({FaultReason::source_not_here, plan.source->to_string()});
  if (!troubles.socket.empty()) faults.push_back({FaultReason::no_socket, std::string{troubles.socket}});
  if (binding.bound && !plan.unicast() && !binding.link->has(netlink::LinkFlag::multicast))
    faults.push_back({FaultReason::no_multicast, binding.link->name});
  return faults;
}

/// An instance without an interface follows the routing table. Only the link with its source address counts, if any.
InterfaceFacts interface_facts(const InstancePlan &plan, const Binding &binding, const TrackerResults &results) {
  const bool free = !binding.bound && binding.link == nullptr;
  const auto &configured = plan.interface.empty() ? plan.vrf : plan.interface;
  return {.name = binding.link == nullptr ? std::string_view{configured} : binding.link->name,
          .exists = free || binding.link != nullptr,
          .up = free || is_up(binding.link, results),
          .has_source_address = binding.source.has_value(),
          .tracked = plan.track_primary};
}

}  // namespace

std::vector<Track> tracks(const InstancePlan &plan, const netlink::LinkCache &link_cache,
                          const TrackerResults &results) {
  return tracks(plan, [&](const std::string &name) { return is_up(link_cache.link(name), results); }, results);
}

std::vector<Track> tracks(const InstancePlan &plan, const std::function<bool(const std::string &)> &is_link_up,
                          const TrackerResults &results) {
  std::vector<Track> tracks;
  for (const auto &rule : plan.trackers) {
    const auto &name = rule.name;
    const auto add = [&](Verdict verdict) { tracks.push_back({rule.kind, name, rule.weight, rule.reverse, verdict}); };
    switch (rule.kind) {
      case TrackKind::script: tracks.push_back(script_track(rule, results)); break;
      case TrackKind::interface: add(is_link_up(name) ? Verdict::good : Verdict::bad); break;
      case TrackKind::file:
        if (const auto number = results.file(name))
          tracks.push_back(file_track(name, rule.weight, rule.reverse, *number));
        break;
      case TrackKind::process: add(results.process(name)); break;
      case TrackKind::bfd: add(results.bfd(name)); break;
    }
  }
  overlook_left_over_scripts(tracks, results);
  return tracks;
}

Health evaluate_health(const InstancePlan &plan, const Host &host, const TrackerResults &results,
                       const OtherFaultCauses &troubles) {
  const auto binding = find_binding(plan, host.link_cache, host.own);
  const auto tracked = tracks(plan, host.link_cache, results);
  const auto others = other_faults(plan, binding, host, troubles);
  return evaluate({
      .base_priority = plan.router.priority,
      .interface = interface_facts(plan, binding, results),
      .tracks = tracked,
      .others = others,
  });
}

}  // namespace sempervivum::vrrp
