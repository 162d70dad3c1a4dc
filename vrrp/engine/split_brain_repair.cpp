#include "vrrp/engine/split_brain_repair.hpp"

#include <algorithm>
#include <chrono>

namespace sempervivum::vrrp {
namespace {

/// A router that becomes master announces its VIPs within this time of its first advert.
constexpr auto announcement_window = std::chrono::milliseconds{250};

/// After a stall, the prompt is given up if it is later than this plus a master down interval.
constexpr auto max_prompt_delay = std::chrono::seconds{5};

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
  if (plan.router.announce.lower_priority_repeat == 0) return false;
  const auto needs_announcement = [&](const PlannedAddress &vip) {
    return !plan.key().virtual_link || vip.interface != plan.interface;
  };
  return std::ranges::any_of(plan.resources().addresses, needs_announcement);
}

/// Returns whether a master has advertised since that time, and has not resigned.
bool hears_master(const Instance &instance, base::Instant since) {
  return instance.last_advert() && instance.last_advert_at() >= since && instance.router().snapshot().knows_peer;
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
  if (!router.started() || !prompt_would_help(instance.plan()) ||
      (master && router.would_unseat(*master, prompt_priority)))
    return;
  dependencies_.log.info("({}) {}: sending one advert to make the master announce the VIPs", instance.plan().name,
                         reason);
  instance.prompt_master();
}

void SplitBrainRepair::prompt_winners(base::Instant now) {
  const auto is_due = [now](const auto &entry) { return entry.second + announcement_window <= now; };
  for (const auto &instance : dependencies_.instances) {
    const auto entry = entered_at_.find(instance->plan().name);
    if (entry == entered_at_.end() || !is_due(*entry)) continue;
    const auto woke_at = instance->woke_at();
    if (!woke_at || now > *woke_at + max_prompt_delay + instance->router().master_down_interval()) {
      if (has_lost_to_silent_winner(*instance, entry->second)) prompt(*instance, "a split brain may have ended");
    } else if (hears_master(*instance, *woke_at - announcement_window)) {
      prompt(*instance, "clients may have been answered during the stall");
    } else {
      // No advert had queued, so the successor's next one is awaited.
      entry->second = now;
    }
  }
  std::erase_if(entered_at_, is_due);
  if (!entered_at_.empty()) prompt_.arm(now + announcement_window);
}

}  // namespace sempervivum::vrrp
