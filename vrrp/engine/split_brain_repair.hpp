/// Leads the clients back to the winner after a split brain or a stall.
///
/// When a partition heals, the winner may never receive an advert of the loser, and then the clients keep the loser's
/// MAC address. A winner that has announced nothing was master all along. The loser then sends one more advert, which
/// makes the winner announce its VIPs. This prompt has the lowest priority, so that it unseats nobody.
///
/// The winner's announcements may also have been lost because its link to the clients was silent, as when a sync group
/// follows another member. So a former master prompts too if it hears the new one only late, and has seen none of its
/// announcements. So does an instance that a reload has put in the place of a master.
///
/// A master that gives up its VIPs after a stall always prompts its successor, because its kernel may have answered
/// ARP requests after the successor's announcements.
///
/// Thread: the protocol thread only.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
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

  void on_master_left(const Instance &instance);
  /// Sends the prompt that is due after a stall, if any. Returns false if it has to wait for the link or the successor.
  bool prompt_after_stall(Instance &instance, base::Instant now) const;
  /// Another host has announced one of our VIPs.
  void on_announcement(const base::IpAddress &vip, base::Instant now) { announced_at_[vip] = now; }

 private:
  /// An instance has left MASTER.
  struct Departure {
    base::Instant at;
    /// The instance has stopped. A reload may start another one with its name.
    bool has_stopped = false;
    /// When a master was first heard afterwards.
    std::optional<base::Instant> heard_at{};
  };
  using PromptedGroups = std::set<const GroupDriver *>;

  void schedule_pass(base::Instant at);
  void prompt_winners(base::Instant now);
  [[nodiscard]] bool repair(Instance &instance, Departure &departure, PromptedGroups &prompted,
                            base::Instant now) const;
  bool was_announced(const InstancePlan &plan, base::Instant since) const;
  void prompt(Instance &instance, std::string_view reason) const;

  Dependencies dependencies_;
  std::map<base::IpAddress, base::Instant> announced_at_;
  std::map<std::string, Departure, std::less<>> departures_;
  base::Instant next_pass_ = base::Instant::max();
  event::Alarm prompt_;
};

}  // namespace sempervivum::vrrp
