#include "vrrp/announce/spread_burst.hpp"

#include <algorithm>
#include <utility>

#include "vrrp/plan/virtual_link_plan.hpp"

namespace sempervivum::vrrp {
namespace {

/// A process that has stalled for longer may have lost its VIPs to a peer, so it repeats no announcement.
constexpr std::chrono::milliseconds max_round_lag{300};

}  // namespace

SpreadBurst::SpreadBurst(event::Timers &timers, Announcer &announcer, Announcer::Addresses addresses, unsigned rounds)
    : announcer_{announcer}, alarm_{timers, [this](base::Instant now) { send_late_round(now); }} {
  if (rounds > late_round_delays.size())
    late_count_ = late_round_delays.size();
  else if (rounds > 0 && std::ranges::all_of(*addresses, is_virtual_mac, &Announcement::hardware))
    late_count_ = 1;
  has_announced_ = rounds > late_count_;
  first_rounds_ = announcer_.announce(addresses, rounds - static_cast<unsigned>(late_count_));
  if (late_count_ == 0) return;
  addresses_ = std::move(addresses);
  alarm_.arm(began_ + late_round_delays.front());
}

void SpreadBurst::send_late_round(base::Instant now) {
  if (has_announced_ && now - began_ > late_round_delays[next_] + max_round_lag) return addresses_.reset();
  late_rounds_[next_] = announcer_.announce(addresses_, 1);
  if (++next_ == late_count_) return addresses_.reset();
  alarm_.arm(began_ + late_round_delays[next_]);
}

}  // namespace sempervivum::vrrp
