#include "vrrp/announce/spread_burst.hpp"

#include <utility>

namespace sempervivum::vrrp {
namespace {

/// A process that has stalled for longer may have lost its VIPs to a peer, so it sends no more rounds.
constexpr std::chrono::milliseconds max_round_lag{300};

}  // namespace

SpreadBurst::SpreadBurst(event::Timers &timers, Announcer &announcer, Announcer::Addresses addresses, unsigned rounds)
    : announcer_{announcer}, alarm_{timers, [this](base::Instant now) { send_late_round(now); }} {
  const unsigned late = rounds > late_round_delays.size() ? late_round_delays.size() : 0;
  first_rounds_ = announcer_.announce(addresses, rounds - late);
  if (late == 0) return;
  addresses_ = std::move(addresses);
  alarm_.arm(began_ + late_round_delays.front());
}

void SpreadBurst::send_late_round(base::Instant now) {
  if (now - began_ > late_round_delays[next_] + max_round_lag) return addresses_.reset();
  late_rounds_[next_] = announcer_.announce(addresses_, 1);
  if (++next_ == late_round_delays.size()) return addresses_.reset();
  alarm_.arm(began_ + late_round_delays[next_]);
}

}  // namespace sempervivum::vrrp
