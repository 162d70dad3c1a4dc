// The engine's reactions to the announcements of other hosts, and to their absence.
#include <algorithm>
#include <utility>

#include "vrrp/engine/engine.hpp"

namespace sempervivum::vrrp {
namespace {

/// After a successor's announcement, wait this long for its advert, which identifies it in the log.
constexpr auto advert_grace = std::chrono::milliseconds{20};
/// A router that becomes master announces its VIPs within this time of its first advert.
constexpr auto announcement_window = std::chrono::milliseconds{250};

/// Returns whether the instance took over from a silent master and has now lost to a better one.
bool may_end_split_brain(const Instance &instance) {
  const auto &last = instance.last_decision();
  const bool lost = last && (last->why == Why::higher_priority || last->why == Why::higher_address);
  return lost && instance.mastered_by() == Why::master_silent && instance.router().state() == State::backup;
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

void Engine::note_announcement(base::InterfaceIndex link, const base::IpAddress &address,
                               const base::HardwareAddress &sender) {
  const bool may_be_echo = announcer_.echoes().on_received(sender, base::Clock::now());
  owners_.note_announcement(link, address);
  const auto *interface = monitor_.link(link);
  if (interface == nullptr || !own_.is_planned(address)) return;
  announced_at_ = base::Clock::now();
  examiner_.note_announcement(address, sender, may_be_echo);
  if (!stopped_ || ending_) return;
  if (announced_.empty()) end_of_holds_.arm(announced_at_ + advert_grace);
  announced_.emplace(interface->name, address);
}

// A firewall may drop the adverts of the successor. Its announcement then is the only sign of the failover.
void Engine::end_announced_holds(base::Instant now) {
  const auto announced = std::exchange(announced_, {});
  for (const auto &instance : instances_) {
    if (!instance->router().in_graceful_stop()) continue;
    const auto &plan = instance->plan();
    const auto vip = std::ranges::find_if(plan.addresses, [&](const PlannedAddress &one) {
      const bool is_on_vmac = one.interface == plan.interface;
      return announced.contains({one.interface.text(), one.address.address}) ||
             (is_on_vmac && announced.contains({plan.base_interface.text(), one.address.address}));
    });
    if (vip == plan.addresses.end()) continue;
    log_.warning("({}) another host has announced {}, but its adverts do not arrive", plan.name,
                 vip->address.address.to_string());
    instance->stop(Event::stop, now);
  }
}

void Engine::note_state(std::string_view instance, State state) {
  if (options_.follower) options_.follower(instance, state);
  lease_.on_change();
  if (early_runner_) early_runner_->note_state();
  examiner_.note_state(instance, state);
  if (state != State::backup) return;
  const auto now = base::Clock::now();
  if (new_backups_.empty()) prompt_.arm(now + announcement_window);
  new_backups_.insert_or_assign(std::string{instance}, now);
}

// When a partition heals, the winner may never hear the loser, and then the clients keep the loser's MAC address.
// A winner that has announced nothing was master all along. One more advert of the loser makes it announce its VIPs.
void Engine::prompt_silent_winners(base::Instant now) {
  const auto is_due = [now](const auto &entry) { return entry.second + announcement_window <= now; };
  for (const auto &instance : instances_) {
    const auto &plan = instance->plan();
    const auto entry = new_backups_.find(plan.name);
    if (entry == new_backups_.end() || !is_due(*entry) || announced_at_ > entry->second - announcement_window) continue;
    if (!listener_.listens(plan.family) || !may_end_split_brain(*instance) || !prompt_would_help(plan)) continue;
    log_.info("({}) the master has not announced the VIPs: sending one advert to make it do so", plan.name);
    instance->prompt_master();
  }
  std::erase_if(new_backups_, is_due);
  if (!new_backups_.empty()) prompt_.arm(now + announcement_window);
}

}  // namespace sempervivum::vrrp
