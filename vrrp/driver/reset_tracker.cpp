#include "vrrp/driver/reset_tracker.hpp"

#include <utility>

namespace sempervivum::vrrp {

ResetTracker::Phase ResetTracker::phase_after(const Explain &decision, ResetConnections mode) const {
  const bool was_master = decision.from == State::master;
  if (decision.to == State::master) {
    const bool switchover_failed = decision.why == Why::no_other_master || decision.why == Why::stalled_alone;
    return was_master && !switchover_failed ? phase_ : Phase::idle;
  }
  // A daemon that stops does not wait for a successor once it has released the VIPs.
  if (decision.to == State::init && decision.why != Why::stopped_for_successor)
    return is_pending() ? phase_ : Phase::idle;
  if (!was_master) return phase_;
  const bool wanted =
      mode == ResetConnections::always || (mode == ResetConnections::automatic && phase_ == Phase::switching_over);
  return wanted ? Phase::released : Phase::idle;
}

bool ResetTracker::on_decision(const Explain &decision, ResetConnections mode) {
  if (decision.from == State::master) connections_ = {};
  const auto before = std::exchange(phase_, phase_after(decision, mode));
  return phase_ != before;
}

bool ResetTracker::on_master_advert(const base::IpAddress &master, base::Instant now) {
  if (phase_ != Phase::released) return false;
  phase_ = Phase::due;
  successor_ = master;
  due_ = now + delay;
  return true;
}

void ResetTracker::finish(const EndedConnections &connections) {
  if (!is_running()) return;
  phase_ = Phase::idle;
  connections_ = connections;
}

}  // namespace sempervivum::vrrp
