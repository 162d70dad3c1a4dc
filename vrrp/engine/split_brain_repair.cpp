#include "vrrp/engine/split_brain_repair.hpp"

#include <algorithm>
#include <chrono>

namespace sempervivum::vrrp {
namespace {

/// A router that becomes master announces its VIPs within this time of its first advert.
constexpr auto announcement_window = std::chrono::milliseconds{250};

/// After a stall, the prompt waits this long for the link and for an advert of the successor.
constexpr auto max_prompt_delay = std::chrono::minutes{1};

/// Returns whether the instance has lost to a better master. However it became master, that one may have been a master
/// for some time too.
bool may_end_split_brain(const Instance &instance) {
  const auto &last = instance.history().last_decision();
  const bool lost = last && (last->why == Why::higher_priority || last->why == Why::higher_address);
  return lost && instance.router().state() == State::backup;
}

/// Returns whether clients depend on an announcement of the winner, and an advert of ours would cause one.
/// The adverts of a VMAC already lead the switches to the winner.
bool prompt_would_help(const InstancePlan &plan) {
  if (plan.router.announce.lower_priority_repeat == 0) return false;
  const auto needs_announcement = [&](const PlannedAddress &vip) {
    return !plan.key().virtual_link || vip.interface != plan.interface;
  };
  return std::ranges::any_of(plan.resources().addresses, needs_announcement);
}

/// Without a master, a prompt would only restart the timers of the backups.
bool hears_master(const Instance &instance, base::Instant now) {
  const auto &advert = instance.last_advert();
  return advert && now - instance.last_advert_at() < advert->interval * 3 / 2 &&
         instance.router().snapshot().knows_peer;
}

}  // namespace

SplitBrainRepair::SplitBrainRepair(const Dependencies &dependencies)
    : dependencies_{dependencies}, prompt_{dependencies.timers, [this](base::Instant now) { prompt_winners(now); }} {}

void SplitBrainRepair::on_state_change(std::string_view instance, State state) {
  if (state != State::backup && state != State::fault) return;
  const auto now = base::Clock::now();
  if (entered_at_.empty()) prompt_.arm(now + announcement_window);
  entered_at_.insert_or_assign(std::string{instance}, now);
}

bool SplitBrainRepair::has_lost_to_silent_winner(const Instance &instance, base::Instant lost_at) const {
  const auto &plan = instance.plan();
  return may_end_split_brain(instance) && !plan.router.higher_priority_send_advert &&
         dependencies_.listener.listens(plan.family) && announced_at_ <= lost_at - announcement_window;
}

void SplitBrainRepair::prompt(Instance &instance, std::string_view reason) const {
  const auto &router = instance.router();
  const auto &master = instance.last_advert();
  // Weights can lower the priority of a master to that of a prompt.
  if (!prompt_would_help(instance.plan()) || (master && router.would_unseat(*master, prompt_priority))) return;
  dependencies_.log.info("({}) {}: sending one advert to make the master announce the VIPs", instance.plan().name,
                         reason);
  instance.prompt_master();
}

bool SplitBrainRepair::prompt_after_stall(Instance &instance, base::Instant now) const {
  const auto woke_at = instance.history().woke_at();
  if (!woke_at || now > *woke_at + max_prompt_delay) return true;
  const bool can_send = std::ranges::none_of(instance.health().faults, blocks_adverts, &Fault::reason);
  if (!can_send || !hears_master(instance, now)) return false;
  prompt(instance, "clients may have been answered during the stall");
  return true;
}

void SplitBrainRepair::prompt_winners(base::Instant now) {
  const auto is_due = [now](const auto &entry) { return entry.second + announcement_window <= now; };
  for (const auto &instance : dependencies_.instances) {
    const auto entry = entered_at_.find(instance->plan().name);
    if (entry == entered_at_.end() || !is_due(*entry)) continue;
    if (!instance->history().woke_at() && has_lost_to_silent_winner(*instance, entry->second))
      prompt(*instance, "a split brain may have ended");
    if (!prompt_after_stall(*instance, now)) entry->second = now;
  }
  std::erase_if(entered_at_, is_due);
  if (!entered_at_.empty()) prompt_.arm(now + announcement_window);
}

}  // namespace sempervivum::vrrp
