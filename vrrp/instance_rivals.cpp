// Detects and reports a second master (split brain).
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "vrrp/instance.hpp"

namespace sempervivum::vrrp {

void Instance::note_refused(RejectReason reason, const Arrival &arrival, bool is_foreign) {
  if (reason != RejectReason::own_packet) note_advert(arrival.at);
  if (router().state() == State::master && may_be_a_master(reason) && !is_foreign)
    note_second_master(arrival.source, describe(reason).words, arrival.at);
}

void Instance::note_rival(const Explain &decision) {
  if (!decision.sender) return;
  const auto now = base::Clock::now();
  if (decision.why == Why::preempted) incidents_.made().rivals.note_preempted(*decision.sender, now);
  // In a sync group the sender is that of another member's advert, and may be on another network.
  if (decision.why == Why::successor_fails) incidents_.made().rivals.note_preempted(std::nullopt, now);
  const bool stays_master = decision.why == Why::kept_lower_priority || decision.why == Why::kept_lower_address;
  if (stays_master && !incidents_.made().rivals.has_crossed(*decision.sender, now))
    note_second_master(*decision.sender, fmt::format("priority {}", decision.their_priority.value()), now);
}

void Instance::note_second_master(const base::IpAddress &sender, std::string_view how, base::Instant now) {
  ++counters_.second_master_adverts;
  if (incidents_.made().rivals.appears(now, router().master_down_interval()))
    report_split_brain(sender.to_string(), how);
}

void Instance::report_split_brain(const std::string &rival, std::string_view how) {
  services_.log.warning("({}) split brain: {} is master as well ({}), our priority is {}", plan().name, rival, how,
                        router().priority().value());
  count_second_master(fmt::format("{} is master as well ({})", rival, how));
}

void Instance::count_second_master(std::string text) {
  ++counters_.second_masters;
  services_.observer.note({Remark::Kind::second_master, plan().name, std::move(text)});
  carry_out(Notify{Event::second_master});
}

void Instance::note_findings(std::vector<DoctorFinding> findings) {
  if (findings.empty() && !incidents_) return;
  const auto before = std::exchange(incidents_.made().findings, std::move(findings));
  for (const auto &finding : incidents_->findings) {
    // The health check reports a second master for an hour, so it needs the time of each detection.
    if (finding.is_error) incidents_->rivals.appears(base::Clock::now(), {});
    const auto known = std::ranges::find_if(
        before, [&](const DoctorFinding &one) { return one.kind == finding.kind && one.other == finding.other; });
    if (known != before.end() && (known->is_error || !finding.is_error)) continue;
    if (!finding.split_brain.empty()) {
      report_split_brain(finding.other, finding.split_brain);
      continue;
    }
    if (known == before.end()) services_.log.warning("({}) {}", plan().name, finding.text);
    if (finding.is_error) count_second_master(finding.text);
  }
}

}  // namespace sempervivum::vrrp
