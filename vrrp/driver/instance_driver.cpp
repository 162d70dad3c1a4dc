#include "vrrp/driver/instance_driver.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "base/format.hpp"
#include "vrrp/driver/group_driver.hpp"

namespace sempervivum::vrrp {
namespace {

using base::Instant;

/// A refused successor gets this time to start its scripts for MASTER, so that ours start last. They may move an
/// address of a cloud.
constexpr base::Duration notify_head_start = std::chrono::milliseconds{250};

RouterConfig router_config(const InstancePlan &plan) {
  auto config = plan.router;
  config.unicast_peers = static_cast<std::uint8_t>(std::min<std::size_t>(plan.peers.size(), 255));
  config.tracks_scripts = config.fast_failover && !plan.trackers_of(TrackKind::script).empty();
  return config;
}

std::vector<int> weights_of(const InstancePlan &plan) {
  std::vector<int> weights;
  for (const auto &tracker : plan.trackers)
    if (tracker.weight != 0) weights.push_back(tracker.weight);
  return weights;
}

}  // namespace

std::string to_string(const Refusal &refusal) {
  const auto sender = refusal.successor.sender.to_string();
  if (refusal.missing_vip)
    return base::format("{} does not advertise the VIP {}", sender, refusal.missing_vip->to_string());
  return base::format("the checks of {} seem to fail (priority {})", sender, refusal.successor.priority.value());
}

StopPolicy effective_stop_policy(StopPolicy policy, const Plan &plan) {
  return policy == StopPolicy::unless_notified && plan.has_notify_fifo ? StopPolicy::off : policy;
}

InstanceDriver::InstanceDriver(InstancePlan plan, Effects &scratch)
    : plan_{std::move(plan)}, router_{router_config(plan_), base::IpAddress::any(plan_.family)}, scratch_{scratch} {}

// The buffer is taken out of `scratch_` because an effect may cause another input.
void InstanceDriver::apply(const RouterInput &input, Instant now) {
  if (group_ != nullptr) return group_->apply(member_index_, input, now);
  auto effects = std::exchange(scratch_, {});
  effects.clear();
  dispatch(router_, input, now, effects);
  for (const auto &effect : effects) pass_on(effect, now);
  scratch_ = std::move(effects);
}

void InstanceDriver::pass_on(const Effect &effect, Instant now) {
  if (const auto *decision = std::get_if<Explain>(&effect)) {
    if (decision->why == Why::awaiting_successor) on_resigning();
    track_reset(*decision, now);
  }
  on_effect(effect);
}

/// If the successor's advert has waited in the queue, a timer ends the switchover later, perhaps the timer of another
/// member of the sync group. So the decision itself makes the reset due.
void InstanceDriver::track_reset(const Explain &decision, Instant now) {
  if (is_failback_ && decision.from == State::master && decision.to != State::master) reset_tracker_.on_switchover();
  if (!reset_tracker_.on_decision(decision, plan_.reset_connections)) return;
  if (decision.why == Why::switched_over && decision.sender && !refusal_)
    reset_tracker_.on_master_advert(*decision.sender, now);
  on_reset_changed();
}

std::optional<Instant> InstanceDriver::reset_time() const {
  auto time = reset_tracker_.due();
  if (!time || group_ == nullptr) return time;
  for (const auto *member : group_->members()) {
    if (member->router_.in_switchover()) return std::nullopt;
    time = std::max(time, member->reset_tracker_.due());
  }
  return time;
}

/// The master may have fallen before this node could hear it. Only a lasting doubt needs the answer.
bool InstanceDriver::has_failing_master() const {
  return health_.doubt && is_lasting(health_.doubt->reason) && last_advert_ && seems_to_fail(*last_advert_);
}

input::DeferPreemption InstanceDriver::deferral() const {
  if (!health_.doubt || has_failing_master()) return {};
  const auto reason = health_.doubt->reason;
  return {.defers = true, .unless_master_falls = is_lasting(reason), .waits_longer = reason == DoubtReason::excused};
}

MemberHealth InstanceDriver::member_health() const {
  return {.ready = health_.ready,
          .faulted = !health_.faults.empty(),
          .deferral = deferral(),
          .has_failing_master = has_failing_master(),
          .follows_group = !health_.has_link || plan_.vip_use.without_vip.has_value()};
}

void InstanceDriver::set_initial_health(const Health &health, Instant now) {
  health_ = health;
  apply(input::SetPriority{health.priority}, now);
  apply(deferral(), now);
}

void InstanceDriver::start(Instant now) {
  apply(input::Start{.ready = health_.ready, .faulted = member_health().faulted}, now);
}

// The state has no priority. While results are missing, a master assumes the best and any other router the worst.
void InstanceDriver::resume(const RouterState &memory, const Health &health, Instant now) {
  pending_weights_.keep_priority(memory.state == State::master ? base::owner_priority.value() : 0);
  set_initial_health(pending_weights_.apply(health), now);
  Effects effects;
  router_.resume(memory, now, effects);
  for (const auto &effect : effects) on_effect(effect);
}

void InstanceDriver::run_ungrouped(Instant now) {
  router_.apply(input::SetMayBecomeMaster{true});
  apply(deferral(), now);
  apply(fault_input(), now);
  if (health_.ready) apply(input::SetReady{}, now);
}

void InstanceDriver::reconfigure(InstancePlan plan, Instant now) {
  if (router_.state() != State::init) pending_weights_.keep_priority(health_.unclamped);
  plan_ = std::move(plan);
  on_new_plan();
  apply(input::Reconfigure{router_config(plan_)}, now);
  // The sync group must learn whether the instance has VIPs now.
  if (group_ != nullptr) apply(fault_input(), now);
}

void InstanceDriver::on_advert(const HeardAdvert &advert, Instant now, base::Duration queued_for,
                               const std::optional<base::IpAddress> &missing_vip) {
  on_any_advert(now);
  if (advert.priority == base::resign_priority) return on_resignation(advert, now);
  const RouterInput input = input::Advert{advert, queued_for};
  if (may_be_prompt(advert, now)) return apply(input, now);
  const bool differs = last_advert_ != advert;
  if (differs) peers_.record(advert, weights_of(plan_));
  if (router_.may_refuse_successor(now) && (missing_vip || distrusts_checks(advert)))
    refuse({advert, missing_vip}, now);
  apply_advert(input, advert.sender, now);
  last_advert_ = advert;
  last_advert_at_ = now;
  if (differs && health_.doubt) apply(deferral(), now);
  if (advert.sender != router_.snapshot().own_address && reset_tracker_.on_master_advert(advert.sender, now))
    on_reset_changed();
  if (std::exchange(watches_advert_, false) || differs) on_advert_changed();
}

/// A router that takes back what it has resigned ends a planned move, so the connections are reset as at its beginning.
void InstanceDriver::apply_advert(const RouterInput &input, const base::IpAddress &sender, Instant now) {
  if (!std::ranges::contains(absent_masters_, sender)) return apply(input, now);
  for (auto *member : group_members_of(*this)) member->is_failback_ = true;
  apply(input, now);
  for (auto *member : group_members_of(*this)) member->is_failback_ = false;
  if (router_.state() != State::master) std::erase(absent_masters_, sender);
}

/// With --fast-failover, the successor's first advert can overtake the second copy of a resignation. A third router
/// must not take that copy for the end of the successor, whose answer to it may never come.
void InstanceDriver::on_resignation(const HeardAdvert &advert, Instant now) {
  constexpr std::size_t max_absent_masters = 8;
  std::erase(absent_masters_, advert.sender);
  if (absent_masters_.size() == max_absent_masters) absent_masters_.erase(absent_masters_.begin());
  absent_masters_.push_back(advert.sender);
  const bool is_copy = std::exchange(last_resigned_, advert.sender) == advert.sender;
  const bool follows_successor =
      router_.state() == State::backup && last_advert_ && last_advert_->sender != advert.sender;
  if (!(plan_.router.fast_failover && is_copy && follows_successor)) apply(input::Advert{advert}, now);
}

/// A prompt says nothing about who is master, or about the checks of its sender. A master with that priority shows
/// itself by its second advert.
bool InstanceDriver::may_be_prompt(const HeardAdvert &advert, Instant now) {
  if (advert.priority != prompt_priority) return false;
  const bool is_repeated = std::exchange(prompted_at_, now) > now - advert.interval * 3 / 2;
  return !is_repeated && !router_.in_switchover() && !router_.in_graceful_stop();
}

/// A node whose own checks fail has nothing better to offer, and gives way. So does one that the peer would preempt.
bool InstanceDriver::distrusts_checks(const HeardAdvert &advert) {
  return (advert.priority <= router_.priority() || plan_.router.nopreempt) && seems_to_fail(advert) &&
         std::ranges::all_of(group_members_of(*this), [](const InstanceDriver *it) { return it->health_.sound; });
}

/// The connections are not reset, because the VIPs are to come back.
void InstanceDriver::refuse(const Refusal &refusal, Instant now) {
  for (auto *member : group_members_of(*this)) {
    member->refusal_ = refusal;
    member->reset_tracker_ = {};
    member->on_reset_changed();
  }
  const bool waits = router_.would_unseat(refusal.successor, router_.priority()) && notifies_master();
  // A longer silence would be taken for a stall of this process (guard/lease.hpp).
  const auto delay = waits ? std::min(notify_head_start, plan_.router.advert_interval) : base::Duration{};
  apply(input::RefuseSuccessor{delay}, now);
}

void InstanceDriver::take_back(Instant now) {
  const auto wins = [](const InstanceDriver *member) {
    const auto &router = member->router_;
    const auto &master = member->last_advert_;
    return router.state() == State::backup &&
           (member->member_health().follows_group || (master && router.would_unseat(*master, router.priority())));
  };
  if (refusal_ && std::ranges::all_of(group_members_of(*this), wins)) apply(input::TakeBack{refusal_->successor}, now);
}

std::string InstanceDriver::cause_of(const Explain &decision) const {
  if (decision.why == Why::faulted) return describe(health_.faults);
  if (decision.why == Why::successor_fails && refusal_) return to_string(*refusal_);
  if (decision.why != Why::group_faulted || group_ == nullptr) return {};
  for (const auto *member : group_->members())
    if (const auto &faults = member->health_.faults; !faults.empty())
      return base::format("a fault in its sync group, at {}: {}", member->plan_.name, describe(faults));
  return {};
}

bool InstanceDriver::seems_to_fail(const HeardAdvert &advert) const {
  return peers_.seems_to_fail(advert, health_.priority, weights_of(plan_));
}

bool InstanceDriver::has_failed_since(base::Priority before, const HeardAdvert &advert) const {
  return is_failure_drop(before, advert.priority, health_.priority, weights_of(plan_));
}

void InstanceDriver::on_any_advert(Instant now) {
  link_proven_at_ = now;
  set_link_passes(true, now);
}

void InstanceDriver::set_link_passes(bool passes, Instant now) {
  if (passes == router_.awaits_link()) apply(input::SetLinkPasses{passes}, now);
}

void InstanceDriver::expire(Timer timer, Instant now) { apply(input::Expire{timer}, now); }

input::SetFault InstanceDriver::fault_input() const {
  return {member_health().means_fault(router_.state() == State::fault)};
}

void InstanceDriver::set_health(const Health &evaluated, Instant now) {
  const auto health = pending_weights_.apply(evaluated);
  // A reload moves the router's priority with the configured one, which a weight may have made up for.
  if (health == health_ && health.priority == router_.priority()) return;
  // A failing check may be the reason for the stop, so only a lost link ends the wait for a successor.
  if (router_.in_graceful_stop() && std::ranges::none_of(health.faults, blocks_adverts, &Fault::reason)) return;
  const auto before = std::exchange(health_, health);
  on_new_health(before);
  repeat_lost_resignation(now);
  apply(input::SetPriority{health.priority}, now);
  if (group_ != nullptr) return apply(fault_input(), now);
  apply(deferral(), now);
  const bool has_become_ready = health.ready && !before.ready;
  const bool may_end_fault = has_become_ready && router_.state() == State::fault;
  if (before.faults.empty() != health.faults.empty() || may_end_fault) apply(fault_input(), now);
  if (has_become_ready) apply(input::SetReady{}, now);
}

/// A master that loses its link cannot resign. It does so when it can send again, if its peers are still waiting for
/// its adverts. Later, a resignation would only restart their skew time.
void InstanceDriver::repeat_lost_resignation(Instant now) {
  const auto &faults = health_.faults;
  if (std::ranges::contains(faults, FaultReason::interface_down, &Fault::reason)) has_lost_link_ = true;
  if (std::ranges::any_of(faults, blocks_adverts, &Fault::reason) || !std::exchange(has_lost_link_, false)) return;
  const bool is_awaited = now < router_.earliest_takeover() && last_advert_at_ < router_.last_advertised();
  if (router_.state() == State::fault && is_awaited) on_effect(SendAdvert{base::resign_priority});
}

void InstanceDriver::yield(Instant now) { apply(input::Yield{.returns_soon = true}, now); }

void InstanceDriver::on_neighbour_lost(const base::IpAddress &neighbour, Instant now) {
  if (!plan_.fast_takeover || router_.state() != State::backup) return;
  if (router_.master() && router_.master()->sender == neighbour) apply(input::LoseMaster{}, now);
}

void InstanceDriver::begin_switchover(const Switchover &switchover, Instant now) {
  if (router_.state() == State::master && !router_.in_switchover())
    for (auto *member : group_members_of(*this)) {
      member->refusal_.reset();
      if (member->router_.state() == State::master) member->reset_tracker_.on_switchover();
    }
  if (switchover.forced) refusal_.reset();
  apply(input::BeginSwitchover{switchover}, now);
}

void InstanceDriver::fail_back(Instant now) {
  apply(input::ReleaseHold{}, now);
  if (group_ == nullptr) apply(input::Preempt{}, now);
}

// This at most moves a timer, so it bypasses the sync group.
void InstanceDriver::end_hold(const HeardAdvert &master, Instant now) {
  on_hold_ending(master);
  Effects effects;
  router_.apply(input::ReleaseHold{}, now, effects);
  for (const auto &effect : effects) on_effect(effect);
}

bool InstanceDriver::may_stop_gracefully(StopPolicy policy) const {
  const bool allowed =
      policy == StopPolicy::always || (policy == StopPolicy::unless_notified && !plan_.notify.has_stop_script());
  return allowed && router_.state() == State::master && health_.sound && health_.has_link;
}

void InstanceDriver::shut_down(StopPolicy policy, Instant now) {
  if (!may_stop_gracefully(policy)) return stop(Event::stop, now);
  apply(input::StopGracefully{}, now);
}

void InstanceDriver::stop(Event event, Instant now) { apply(input::Stop{event}, now); }

}  // namespace sempervivum::vrrp
