#include "vrrp/engine/flap_detector.hpp"

#include <algorithm>

namespace sempervivum::vrrp {

/// The members of a sync group that only follow another one have no cause of their own.
std::optional<FlapDetector::Cause> FlapDetector::cause_of(const Explain &decision) const {
  const auto failure_if = [](bool failed) { return failed ? std::optional{Cause::failure} : std::nullopt; };
  if ((decision.from == State::master) == (decision.to == State::master)) return std::nullopt;
  switch (decision.why) {
    case Why::faulted:
    case Why::yielded:
    case Why::stalled: return Cause::failure;
    case Why::higher_priority:
    case Why::higher_address: return failure_if(decision.own_priority < masters_best_);
    case Why::preempted: return failure_if(decision.their_priority < masters_best_);
    case Why::master_silent: return failure_if(masters_best_ != base::Priority{0});
    case Why::master_left: return Cause::resignation;
    default: return std::nullopt;
  }
}

void FlapDetector::on_decision(const Explain &decision, bool is_planned, base::Instant now) {
  if (const auto cause = cause_of(decision); cause && !is_planned) {
    std::erase_if(failovers_, [now](const Failover &one) { return now - one.at >= window; });
    if (failovers_.size() == max_failovers) failovers_.erase(failovers_.begin());
    failovers_.push_back({now, *cause});
  }
  // An operator who moves the VIPs from here has probably made the peer resign too.
  if (decision.why == Why::switched_over)
    std::erase_if(failovers_, [](const Failover &one) { return one.cause == Cause::resignation; });
  // A held member of a sync group may never hear the successor. Its failback does not replace a failed master.
  const bool is_cut_off = is_planned && decision.why == Why::awaiting_group;
  if (decision.from != decision.to || is_cut_off) masters_best_ = base::Priority{0};
  if (decision.to == State::master)
    masters_best_ = std::max(masters_best_, decision.own_priority);
  else if (decision.sender && (decision.why == Why::following || decision.from == State::master) &&
           decision.to == State::backup)
    masters_best_ = decision.their_priority;
}

std::optional<std::uint32_t> FlapDetector::flapping(base::Instant now) const {
  std::uint32_t all = 0;
  std::uint32_t failures = 0;
  for (const auto &[at, cause] : failovers_) {
    if (now - at >= window) continue;
    ++all;
    if (cause == Cause::failure) ++failures;
  }
  return failures >= failure_limit || all >= failover_limit ? std::optional{all} : std::nullopt;
}

}  // namespace sempervivum::vrrp
