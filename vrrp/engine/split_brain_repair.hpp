/// Leads the clients back to the winner after a split brain or a stall.
///
/// When a partition heals, the winner may never receive an advert of the loser, and then the clients keep the loser's
/// MAC address. A winner that has announced nothing was master all along. The loser then sends one more advert, which
/// makes the winner announce its VIPs. This prompt has the lowest priority, so that it unseats nobody.
///
/// A master that gives up its VIPs after a stall always prompts its successor, because its kernel may have answered
/// ARP requests after the successor's announcements.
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
  /// Sends the prompt that is due after a stall, if any. Returns false if it has to wait for the link or the successor.
  bool prompt_after_stall(Instance &instance, base::Instant now) const;
  /// Another host has announced one of our VIPs.
  void on_announcement(base::Instant now) { announced_at_ = now; }

 private:
  void prompt_winners(base::Instant now);
  bool has_lost_to_silent_winner(const Instance &instance, base::Instant lost_at) const;
  void prompt(Instance &instance, std::string_view reason) const;

  Dependencies dependencies_;
  base::Instant announced_at_ = base::Instant::min();
  /// The instances that have just entered BACKUP or FAULT, and when they did.
  std::map<std::string, base::Instant, std::less<>> entered_at_;
  event::Alarm prompt_;
};

}  // namespace sempervivum::vrrp
