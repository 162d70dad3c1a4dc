/// Decides for how long after a change of state a closed port may be the work of a notification (--fast-failover).
///
/// Many notify scripts restart the service. If that ran the track scripts, each new master would fail and hand the VIP
/// on. So closed ports are ignored while notify scripts run, and for five seconds after them and after each change of
/// state. A script or the reader of a FIFO may also restart the service later, in the background. Once a restart has
/// been seen within a minute of a change, the whole minute is ignored, until ten minutes pass without a change.
///
/// Pure: the caller supplies the time.
#pragma once

#include <algorithm>
#include <chrono>

#include "base/clock.hpp"

namespace sempervivum::vrrp {

class SettlingTime {
 public:
  static constexpr std::chrono::seconds default_time{5};
  static constexpr std::chrono::minutes extended{1};
  static constexpr std::chrono::minutes recent_period{10};

  void on_change(base::Instant now) {
    if (now >= changed_at_ + recent_period) is_extended_ = false;
    changed_at_ = now;
  }

  /// Returns whether a port that closes now could be a late effect of the last change.
  bool is_recent(base::Instant now) const { return now < changed_at_ + extended; }
  /// A port that had closed while is_recent() is open again.
  void on_late_restart() { is_extended_ = true; }

  /// `notified_until` is the last time at which a notify script was running.
  bool is_settling(base::Instant notified_until, base::Instant now) const {
    return now < std::max(changed_at_, notified_until) + default_time || (is_extended_ && is_recent(now));
  }

 private:
  base::Instant changed_at_ = base::Instant::min();
  bool is_extended_ = false;
};

}  // namespace sempervivum::vrrp
