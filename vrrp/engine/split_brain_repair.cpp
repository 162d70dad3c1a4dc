#include "vrrp/engine/split_brain_repair.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace sempervivum::vrrp {
namespace {

/// A router that becomes master announces its VIPs within this time of its first advert.
constexpr auto announcement_window = std::chrono::milliseconds{250};

/// After a stall, the prompt waits this long for the link and for an advert of the successor.
constexpr auto max_prompt_delay = std::chrono::minutes{1};

/// A former master that has heard no other for that long may be a lone node, which should stay idle.
constexpr auto pass_interval_when_alone = std::chrono::seconds{2};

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

bool can_send(const Instance &instance) {
  return std::ranges::none_of(instance.health().faults, blocks_adverts, &Fault::reason);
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

void SplitBrainRepair::on_master_left(const Instance &instance) {
  const auto now = base::Clock::now();
  schedule_pass(now + announcement_window);
  departures_.insert_or_assign(instance.plan().name, Departure{now, instance.router().state() == State::init});
}

void SplitBrainRepair::schedule_pass(base::Instant at) {
  if (at < next_pass_) prompt_.arm(next_pass_ = at);
}

bool SplitBrainRepair::was_announced(const InstancePlan &plan, base::Instant since) const {
  return std::ranges::any_of(plan.resources().addresses, [&](const PlannedAddress &vip) {
    const auto found = announced_at_.find(vip.address.address);
    return found != announced_at_.end() && found->second > since;
  });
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
  if (!can_send(instance) || !hears_master(instance, now)) return false;
  prompt(instance, "clients may have been answered during the stall");
  return true;
}

/// Returns false if it is too early to tell whether the clients know the new master.
bool SplitBrainRepair::repair(Instance &instance, Departure &departure, PromptedGroups &prompted,
                              base::Instant now) const {
  const auto &plan = instance.plan();
  const auto &router = instance.router();
  if (now < departure.heard_at.value_or(departure.at) + announcement_window) return false;
  if (instance.history().woke_at()) return prompt_after_stall(instance, now);
  if (router.state() == State::master || !router.started() || !can_send(instance) || !prompt_would_help(plan))
    return true;
  if (!dependencies_.listener.listens(plan.family) || was_announced(plan, departure.at - announcement_window))
    return true;
  if (!departure.heard_at && may_end_split_brain(instance)) {
    if (!plan.router.higher_priority_send_advert) prompt(instance, "a split brain may have ended");
    return true;
  }
  if (!hears_master(instance, now) || instance.last_advert_at() < departure.at) return false;
  if (!departure.heard_at) {
    departure.heard_at = now;
    return !departure.has_stopped && now <= departure.at + router.master_down_interval() + announcement_window;
  }
  // One prompt makes the master announce the VIPs of its whole group.
  if (instance.group() != nullptr && !prompted.insert(instance.group()).second) return false;
  prompt(instance, "clients may have missed the change of master");
  return true;
}

void SplitBrainRepair::prompt_winners(base::Instant now) {
  auto before = std::exchange(departures_, {});
  PromptedGroups prompted;
  for (const auto &instance : dependencies_.instances) {
    auto entry = before.extract(instance->plan().name);
    if (!entry.empty() && !repair(*instance, entry.mapped(), prompted, now)) departures_.insert(std::move(entry));
  }
  next_pass_ = base::Instant::max();
  for (const auto &[name, departure] : departures_) {
    const bool is_alone = !departure.heard_at && now > departure.at + max_prompt_delay;
    schedule_pass(now + (is_alone ? base::Duration{pass_interval_when_alone} : announcement_window));
  }
  if (!departures_.empty()) return;
  std::erase_if(announced_at_, [now](const auto &entry) { return entry.second < now - announcement_window; });
}

}  // namespace sempervivum::vrrp
