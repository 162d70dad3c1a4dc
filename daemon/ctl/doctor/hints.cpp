#include "daemon/ctl/doctor/hints.hpp"

#include <algorithm>
#include <ranges>

#include "base/format.hpp"
#include "daemon/api/fixed_texts.hpp"
#include "daemon/ctl/doctor/causes.hpp"
#include "daemon/ctl/doctor/stray_traffic.hpp"
#include "parser/findings/cautions.hpp"
#include "vrrp/driver/plan_advert.hpp"

namespace sempervivum::ctl {
namespace {

/// Backups are silent, so a preferred node may never hear a peer either. Its file does not tell whether it is one.
std::optional<DoctorNote> unheard_peer_hint(const vrrp::ExaminedInstance &instance, const Evidence &evidence) {
  const auto &plan = instance.plan;
  const auto *status = status_of(evidence.daemon, plan);
  if (status == nullptr || !status->is_master() || !evidence.with_state_backup.contains(plan.name) ||
      !status->heard.empty() || status->statistics.advert_rcvd > 0 ||
      std::ranges::any_of(evidence.seen.routers, [&](const auto &one) { return vrrp::has_same_vrid(instance, one); }))
    return std::nullopt;
  // The process before a handover may have heard a peer.
  if (status->handed_over) return std::nullopt;
  const auto dropped =
      plan.unicast() ? base::format("IP protocol {}", vrrp::advert_protocol(plan))
                     : "multicast, as clouds do: use unicast_peer; " + parser::caution_text(parser::advert_caution);
  const auto *const ordinary = status->nopreempt ? "was started before its peers" : "has the highest priority";
  return DoctorNote{plan.name,
                    base::format("it has state BACKUP, is master and has never heard a peer, which is normal if it {}; "
                                 "otherwise the peer is down or the network drops {}",
                                 ordinary, dropped),
                    daemon::no_peer_note};
}

std::optional<DoctorNote> routed_vip_hint(const vrrp::ExaminedInstance &instance, const Evidence &evidence) {
  if (instance.plan.router.priority == base::owner_priority) return std::nullopt;
  for (const auto &probe : instance.probes) {
    const auto &vip = probe.address;
    if (vip.is_link_local() || evidence.is_in_own_subnet(vip)) continue;
    return DoctorNote{instance.plan.name,
                      base::format("{} is in no subnet of this host's own addresses; clients that are not in its "
                                   "subnet on {} reach it only by a route",
                                   vip.to_string(), probe.link_name),
                      "vip-outside-subnets", true};
  }
  return std::nullopt;
}

/// A router may want that.
std::optional<DoctorNote> source_vip_hint(const vrrp::ExaminedInstance &instance, const Evidence &evidence) {
  for (const auto &probe : instance.probes) {
    if (!evidence.source_vips.contains(probe.address)) continue;
    const auto *remedy = probe.address.family() == base::Family::ipv4
                             ? "give the VIP the prefix length of the host's own address, or /32"
                             : "write preferred_lft 0 after the VIP";
    return DoctorNote{instance.plan.name,
                      base::format("this host's own connections leave from {}, so a server that admits only the nodes' "
                                   "addresses refuses them, and a failover breaks them; to prevent that, {}",
                                   probe.address.to_string(), remedy),
                      "sends-from-vip"};
  }
  return std::nullopt;
}

/// A host that routes passes the packets on to the master, unless its filter drops them.
std::optional<DoctorNote> forwarded_stray_hint(const vrrp::ExaminedInstance &instance, const Evidence &evidence) {
  for (const auto &traffic : evidence.stray_traffic)
    if (traffic.is_forwarded && is_lasting(traffic, instance))
      return DoctorNote{
          instance.plan.name,
          stray_traffic_text(traffic) + "; this host routes them on, which is normal if it is the sender's gateway",
          stray_traffic_name, true};
  return std::nullopt;
}

}  // namespace

std::vector<DoctorNote> doctor_hints(const Evidence &evidence, std::span<const vrrp::Diagnosis> diagnoses) {
  std::vector<DoctorNote> hints;
  const auto source = evidence.is_from_daemon ? "the configuration that was read from " + evidence.file : evidence.file;
  if (evidence.instances.empty() && evidence.director.services.empty())
    hints.push_back({{}, source + " has no vrrp_instance and no virtual_server", "nothing-configured", true});
  if (evidence.instances.empty() && evidence.daemon.presence == Presence::absent && evidence.seen.daemon_runs)
    hints.push_back({{},
                     "no daemon is visible; unless one runs in a container, nothing checks the real servers",
                     "no-daemon-visible",
                     true});
  const auto unstarted = why_no_vrrp(evidence);
  for (const auto &[instance, diagnosis] : std::views::zip(evidence.instances, diagnoses)) {
    // The finding no-master says it in its help.
    if (unstarted && !diagnosis.has(vrrp::FindingKind::no_master))
      hints.push_back({instance.plan.name, "the daemon does not run it: " + *unstarted, "vrrp-not-started", true});
    if (!diagnosis.examined || std::ranges::any_of(diagnosis.findings, &vrrp::DoctorFinding::is_error)) continue;
    for (const auto &hint : {unheard_peer_hint(instance, evidence), routed_vip_hint(instance, evidence),
                             source_vip_hint(instance, evidence), forwarded_stray_hint(instance, evidence)})
      if (hint) hints.push_back(*hint);
  }
  // One that may explain an outage must not be among those that are left out.
  std::ranges::stable_partition(hints, &DoctorNote::may_explain);
  return condensed(std::move(hints));
}

}  // namespace sempervivum::ctl
