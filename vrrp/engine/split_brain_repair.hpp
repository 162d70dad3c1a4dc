/// Leads the clients back to the winner after a split brain.
///
/// When a partition heals, the winner may never receive an advert of the loser, and then the clients keep the loser's
/// MAC address. A winner that has announced nothing was master all along. The loser then sends one more advert, which
/// makes the winner announce its VIPs.
///
/// Thread: the protocol thread only.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/log.hpp"
#include "event/timers.hpp"
#include "vrrp/announce/announcement_listener.hpp"
#include "vrrp/engine/instance.hpp"

namespace sempervivum::vrrp {

class SplitBrainRepair {
 public:
  /// All members must outlive the SplitBrainRepair.
  struct Dependencies {
    base::Log log;
    event::Timers &timers;
    const std::vector<std::unique_ptr<Instance>> &instances;
    const AnnouncementListener &listener;
  };

  explicit SplitBrainRepair(const Dependencies &dependencies);

  void on_state_change(std::string_view instance, State state);
  /// Another host has announced one of our VIPs.
  void on_announcement(base::Instant now) { announced_at_ = now; }

 private:
  void prompt_silent_winners(base::Instant now);

  Dependencies dependencies_;
  base::Instant announced_at_ = base::Instant::min();
  /// The instances that have just become backup, and when they did.
  std::map<std::string, base::Instant, std::less<>> new_backups_;
  event::Alarm prompt_;
};

}  // namespace sempervivum::vrrp
