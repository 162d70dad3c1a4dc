#include "daemon/ctl/doctor/adverts.hpp"

#include <algorithm>
#include <set>

#include "daemon/ctl/doctor/causes.hpp"
#include "vrrp/examination/observation.hpp"

namespace sempervivum::ctl {
namespace {

std::vector<base::IpAddress> sources_of(const vrrp::ExaminedInstance &instance, const vrrp::InstanceStatus *status) {
  std::vector<base::IpAddress> all;
  const auto add = [&all](const base::IpAddress &address) {
    if (!std::ranges::contains(all, address)) all.push_back(address);
  };
  if (status != nullptr && status->source) add(*status->source);
  if (instance.plan.source && instance.has_source) add(*instance.plan.source);
  if (instance.first_address) add(*instance.first_address);
  for (const auto &address : instance.own_addresses) add(address);
  return all;
}

std::vector<base::IpAddress> heard_senders(const vrrp::ExaminedInstance &instance, const AdvertReport &report,
                                           const vrrp::InstanceStatus *status, const vrrp::Observation &seen) {
  std::set<base::IpAddress> senders;
  for (const auto &router : seen.routers) {
    const bool has_our_vip = std::ranges::find_first_of(router.addresses, report.vips) != router.addresses.end();
    if (vrrp::concerns(instance, router) && !router.impostor && (router.vrid == report.vrid || has_our_vip))
      senders.insert(router.arrival.source);
  }
  // Adverts that arrive through a tunnel are seen only after the packet filter.
  for (const auto &[link, sender, vrid] : seen.delivered)
    if (link == instance.link && vrid == report.vrid && sender.family() == instance.plan.family) senders.insert(sender);
  // The master's interval may be longer than the examination.
  if (status != nullptr && status->state == vrrp::State::backup && status->master)
    senders.insert(status->master->address);
  return {senders.begin(), senders.end()};
}

std::optional<bool> is_vip_answered(const vrrp::ExaminedInstance &instance, const vrrp::Observation &seen) {
  std::optional<bool> answered;
  for (const auto &probe : instance.probes)
    if (!seen.unprobed.contains({probe.link, probe.address}))
      answered =
          answered.value_or(false) || std::ranges::contains(seen.holders, probe.address, &vrrp::AddressHolder::address);
  return answered;
}

}  // namespace

AdvertReport advert_report(const vrrp::ExaminedInstance &instance, bool is_examined, const Evidence &evidence) {
  const auto &plan = instance.plan;
  const auto *status = status_of(evidence.daemon, plan);
  AdvertReport report{.name = plan.name,
                      .interface = instance.link_name,
                      .vrid = plan.router.vrid,
                      .has_vip = instance.has_vip,
                      .examined = is_examined,
                      .sources = sources_of(instance, status),
                      .interval = base::in_seconds(plan.router.advert_interval),
                      .sent = vrrp::sent_adverts(instance, evidence.seen),
                      .vip_answered = is_vip_answered(instance, evidence.seen),
                      .has_source = instance.has_source};
  if (status != nullptr) report.state = status->state;
  report.in_maintenance = status != nullptr && status->is_in_maintenance();
  for (const auto *list : {&plan.addresses, &plan.excluded})
    for (const auto &vip : *list) report.vips.push_back(vip.address.address);
  for (const auto &peer : plan.peers) report.destinations.push_back(peer.address);
  if (!plan.unicast()) report.destinations.push_back(plan.multicast_group);
  report.heard = heard_senders(instance, report, status, evidence.seen);
  return report;
}

}  // namespace sempervivum::ctl
