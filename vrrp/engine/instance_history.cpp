#include "vrrp/engine/instance_history.hpp"

#include <algorithm>
#include <utility>

#include "base/format.hpp"
#include "vrrp/driver/instance_driver.hpp"

namespace sempervivum::vrrp {
namespace {

using Alert = InstanceHistory::Alert;

bool may_recur_quickly(const Explain &decision) {
  return is_near_miss(decision.why) && decision.stall < std::chrono::seconds{1};
}

bool stays_master(const Explain &decision) {
  return decision.why == Why::kept_lower_priority || decision.why == Why::kept_lower_address;
}

bool ignores_adverts(const Router &router) {
  return router.state() == State::master && router.priority() == base::owner_priority &&
         router.config().owner_ignore_adverts && !router.in_switchover() && !router.in_graceful_stop();
}

/// Returns whether a master gives up its VIPs after a stall in which a peer could take over.
bool ends_stall(const Router &router, const Explain &decision, base::Instant at) {
  if (decision.from != State::master || decision.to == State::master || decision.why == Why::released_by_force)
    return false;
  const bool has_resigned = decision.why == Why::switched_over || decision.why == Why::stopped_for_successor;
  const auto planned_silence = has_resigned ? router.succession_time() : base::Duration{};
  return decision.why == Why::stalled || at >= router.earliest_takeover() + planned_silence;
}

}  // namespace

// Decisions.

void InstanceHistory::on_decision(const Explain &decision, base::Instant at) {
  if (ends_stall(router_, decision, at)) incidents_.made().woke_at = at;
  if (incidents_ && decision.to == State::master) incidents_->woke_at.reset();
  if (ignores_adverts(router_) && decision.why != Why::priority_changed)
    incidents_.made().rivals.on_preempted(std::nullopt, at);
}

void InstanceHistory::on_prompt_sent() {
  if (incidents_) incidents_->woke_at.reset();
}

InstanceHistory::Conclusions InstanceHistory::on_performed(const Explain &decision, const Circumstances &circumstances,
                                                           base::Instant now) {
  flaps_.on_decision(decision, circumstances.in_maintenance || router_.is_held_backup(), now);
  count(decision, now);
  record(decision, now);
  Conclusions conclusions;
  if (!is_prompt_of_predecessor(decision, circumstances.last_advert, now))
    conclusions.alert = check_for_rival(decision, now);
  if (may_recur_quickly(decision)) conclusions.is_logged = incidents_.made().near_lines.admit(now).has_value();
  return conclusions;
}

void InstanceHistory::count(const Explain &decision, base::Instant now) {
  if (decision.why == Why::near_failover) {
    ++counters_.near_failovers;
    incidents_.made().near_failover_at = now;
  }
  if (decision.from == decision.to) return;
  ++counters_.transitions;
  if (decision.to == State::master) ++counters_.became_master;
  if (decision.from == State::master) ++counters_.released_master;
  if (incidents_) incidents_->findings.clear();
}

void InstanceHistory::record(const Explain &decision, base::Instant now) {
  if (decision.why != Why::priority_changed && !is_near_miss(decision.why)) last_decision_ = decision;
  if (decision.to != State::master || decision.from == State::master) return;
  mastered_at_ = now;
  mastered_by_ = decision.why;
  if (decision.why == Why::master_left) mastered_by_ = Why::master_resigned;
  if (decision.why == Why::successor_fails) mastered_by_ = Why::preempted;
}

// The detection of a second master (split brain).

/// Returns whether the advert is a prompt of the master that this one has replaced because it was silent. That master
/// has stalled, or had left before this router could hear it.
bool InstanceHistory::is_prompt_of_predecessor(const Explain &decision, const std::optional<HeardAdvert> &before,
                                               base::Instant now) const {
  if (decision.their_priority != prompt_priority || mastered_by_ != Why::master_silent) return false;
  if (!before) return now < mastered_at_ + router_.master_down_interval();
  return before->sender == decision.sender && before->priority != prompt_priority;
}

Alert InstanceHistory::check_for_rival(const Explain &decision, base::Instant now) {
  if (!decision.sender) return {};
  if (decision.why == Why::preempted) incidents_.made().rivals.on_preempted(decision.sender, now);
  // In a sync group the sender is that of another member's advert, and may be on another network.
  if (decision.why == Why::successor_fails) incidents_.made().rivals.on_preempted(std::nullopt, now);
  return stays_master(decision) ? on_rival_advert(*decision.sender, decision.their_priority, now) : Alert{};
}

// An advert that the router ignores causes no decision, from which check_for_rival() would learn of it.
Alert InstanceHistory::on_advert(const HeardAdvert &advert, base::Instant now) {
  if (!ignores_adverts(router_) || advert.priority == base::resign_priority) return {};
  return on_rival_advert(advert.sender, advert.priority, now);
}

Alert InstanceHistory::on_rejected_master(const base::IpAddress &sender, const Rejection &rejection,
                                          base::Instant now) {
  return router_.state() == State::master ? on_second_master_advert(sender, rejection.text(), now) : Alert{};
}

Alert InstanceHistory::on_rival_advert(const base::IpAddress &sender, base::Priority priority, base::Instant now) {
  if (incidents_.made().rivals.has_crossed(sender, now)) return {};
  return on_second_master_advert(sender, base::format("priority {}", priority.value()), now);
}

Alert InstanceHistory::on_second_master_advert(const base::IpAddress &sender, std::string_view how, base::Instant now) {
  ++counters_.second_master_adverts;
  incidents_.made().rival = sender;
  if (!incidents_->rivals.appears(now, router_.master_down_interval())) return {};
  return count_split_brain(sender.to_string(), how);
}

Alert InstanceHistory::count_split_brain(const std::string &rival, std::string_view how) {
  ++counters_.second_masters;
  const auto text = base::format("{} is master as well ({})", rival, how);
  return {.warning = base::format("split brain: {}, our priority is {}", text, router_.priority().value()),
          .second_master = text};
}

// The findings of an examination.

std::vector<Alert> InstanceHistory::set_findings(std::vector<DoctorFinding> findings, base::Instant now) {
  if (findings.empty() && !incidents_) return {};
  const auto before = std::exchange(incidents_.made().findings, std::move(findings));
  std::vector<Alert> alerts;
  for (const auto &finding : incidents_->findings) {
    // The health check reports a second master for an hour, so it needs the time of each detection.
    if (finding.is_error) incidents_->rivals.appears(now, {});
    const auto known = std::ranges::find_if(
        before, [&](const DoctorFinding &one) { return one.kind == finding.kind && one.other == finding.other; });
    const bool is_new = known == before.end();
    if (is_new || (finding.is_error && !known->is_error)) alerts.push_back(count_finding(finding, is_new));
  }
  return alerts;
}

Alert InstanceHistory::count_finding(const DoctorFinding &finding, bool is_new) {
  if (!finding.split_brain.empty()) return count_split_brain(finding.other, finding.split_brain);
  Alert alert;
  if (is_new) alert.warning = finding.text;
  if (finding.is_error) {
    ++counters_.second_masters;
    alert.second_master = finding.text;
  }
  return alert;
}

}  // namespace sempervivum::vrrp
