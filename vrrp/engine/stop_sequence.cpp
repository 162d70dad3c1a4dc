#include "vrrp/engine/stop_sequence.hpp"

#include <algorithm>
#include <chrono>

namespace sempervivum::vrrp {
namespace {

/// After a successor's announcement, wait this long for its advert, which identifies it in the log.
constexpr auto advert_grace = std::chrono::milliseconds{20};

}  // namespace

StopSequence::StopSequence(const Dependencies &dependencies, bool keep_addresses)
    : dependencies_{dependencies},
      keep_addresses_{keep_addresses},
      release_alarm_{dependencies.timers, [this](base::Instant now) { release_announced(now); }} {}

bool StopSequence::would_await_successor(StopPolicy policy) const {
  const auto may_wait = [policy](const auto &instance) { return instance->may_stop_gracefully(policy); };
  return !keep_addresses_ && std::ranges::any_of(dependencies_.instances, may_wait);
}

void StopSequence::begin(StopPolicy policy, std::function<void()> done) {
  done_ = std::move(done);
  if (keep_addresses_)
    leave_all();
  else
    shut_down_all(policy, base::Clock::now());
  clean_up_if_all_stopped();
}

void StopSequence::leave_all() {
  for (const auto &instance : dependencies_.instances)
    if (instance->group() == nullptr) instance->leave();
  for (const auto &group : dependencies_.groups.all()) {
    for (const auto member : group->plan().members) dependencies_.instances[member]->leave();
    group->leave();
  }
}

void StopSequence::shut_down_all(StopPolicy policy, base::Instant now) {
  for (const auto &instance : dependencies_.instances)
    if (instance->group() == nullptr) instance->shut_down(policy, now);
  for (const auto &group : dependencies_.groups.all()) group->shut_down(policy, now);
}

void StopSequence::on_announcement(const std::string &interface, const base::IpAddress &vip, base::Instant now) {
  if (!done_ || is_cleaning_up_) return;
  if (announced_.empty()) release_alarm_.arm(now + advert_grace);
  announced_.emplace(interface, vip);
}

// A firewall may drop the adverts of the successor. Its announcement then is the only sign of the failover.
void StopSequence::release_announced(base::Instant now) {
  const auto announced = std::exchange(announced_, {});
  for (const auto &instance : dependencies_.instances) {
    if (!instance->router().in_graceful_stop()) continue;
    const auto &plan = instance->plan();
    const auto vip = std::ranges::find_if(plan.addresses, [&](const PlannedAddress &one) {
      const bool is_on_vmac = one.interface == plan.interface;
      return announced.contains({one.interface.text(), one.address.address}) ||
             (is_on_vmac && announced.contains({plan.base_interface.text(), one.address.address}));
    });
    if (vip == plan.addresses.end()) continue;
    dependencies_.log.warning("({}) another host has announced {}, but its adverts do not arrive", plan.name,
                              vip->address.address.to_string());
    instance->stop(Event::stop, now);
  }
}

void StopSequence::clean_up_if_all_stopped() {
  const auto awaits_successor = [](const auto &instance) { return instance->router().in_graceful_stop(); };
  if (!done_ || is_cleaning_up_ || std::ranges::any_of(dependencies_.instances, awaits_successor)) return;
  is_cleaning_up_ = true;
  // The resets may need the static addresses and routes.
  dependencies_.resetter.when_idle(
      lifeline_.guard([this] { dependencies_.deferred_effects.then(lifeline_.guard([this] { release_host(); })); }));
}

// Only the parent's timeout limits the netlink requests, so that no VIP is left behind however many there are.
void StopSequence::release_host() {
  const auto await_scripts = [this] { dependencies_.notify_scripts.when_settled(std::exchange(done_, nullptr)); };
  dependencies_.host_setup.release(keep_addresses_, lifeline_.guard(await_scripts));
}

}  // namespace sempervivum::vrrp
