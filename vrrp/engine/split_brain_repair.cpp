#include "vrrp/engine/split_brain_repair.hpp"

#include <algorithm>
#include <chrono>

namespace sempervivum::vrrp {
namespace {

/// A router that becomes master announces its VIPs within this time of its first advert.
constexpr auto announcement_window = std::chrono::milliseconds{250};

/// Returns whether the instance has lost to a better master. However it became master, that one may have been a master
/// for some time too.
bool may_end_split_brain(const Instance &instance) {
  const auto &last = instance.last_decision();
  const bool lost = last && (last->why == Why::higher_priority || last->why == Why::higher_address);
  return lost && instance.router().state() == State::backup;
}

/// Returns whether clients depend on an announcement of the winner, and an advert of ours would cause one.
/// The adverts of a VMAC already lead the switches to the winner.
bool prompt_would_help(const InstancePlan &plan) {
  if (plan.router.higher_priority_send_advert || plan.router.announce.lower_priority_repeat == 0) return false;
  const auto needs_announcement = [&](const PlannedAddress &vip) {
    return !plan.key().virtual_link || vip.interface != plan.interface;
  };
  return std::ranges::any_of(plan.resources().addresses, needs_announcement);
}

}  // namespace

SplitBrainRepair::SplitBrainRepair(const Dependencies &dependencies)
    : dependencies_{dependencies},
      prompt_{dependencies.timers, [this](base::Instant now) { prompt_silent_winners(now); }} {}

void SplitBrainRepair::on_state_change(std::string_view instance, State state) {
  if (state != State::backup) return;
  const auto now = base::Clock::now();
  if (new_backups_.empty()) prompt_.arm(now + announcement_window);
  new_backups_.insert_or_assign(std::string{instance}, now);
}

void SplitBrainRepair::prompt_silent_winners(base::Instant now) {
  const auto is_due = [now](const auto &entry) { return entry.second + announcement_window <= now; };
  for (const auto &instance : dependencies_.instances) {
    const auto &plan = instance->plan();
    const auto entry = new_backups_.find(plan.name);
    if (entry == new_backups_.end() || !is_due(*entry) || announced_at_ > entry->second - announcement_window) continue;
    if (!dependencies_.listener.listens(plan.family) || !may_end_split_brain(*instance) || !prompt_would_help(plan))
      continue;
    dependencies_.log.info("({}) the master has not announced the VIPs: sending one advert to make it do so",
                           plan.name);
    instance->prompt_master();
  }
  std::erase_if(new_backups_, is_due);
  if (!new_backups_.empty()) prompt_.arm(now + announcement_window);
}

}  // namespace sempervivum::vrrp
