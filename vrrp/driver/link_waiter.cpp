#include "vrrp/driver/link_waiter.hpp"

#include <algorithm>
#include <array>

#include "base/format.hpp"

namespace sempervivum::vrrp {
namespace {

constexpr std::array probed_families{base::Family::ipv4, base::Family::ipv6};
constexpr std::size_t max_probe_targets = 3;
constexpr unsigned ticks_per_second = 4;
constexpr auto probe_tick = std::chrono::milliseconds{1000} / ticks_per_second;
/// After these ticks without an answer there is one probe per second.
constexpr unsigned fast_ticks = 5 * ticks_per_second;
constexpr std::chrono::seconds silence_timeout{1};
/// RFC 4861 section 7.2.2 allows one solicitation of a neighbour in this time.
constexpr std::chrono::seconds solicitation_interval{1};
constexpr auto ipv6_silence_timeout = solicitation_interval + 2 * probe_tick;

/// `gap` is the time since the last answer. Several neighbours answer one probe at about the same time.
bool is_answer_to_next_probe(base::Duration gap, base::Family family) {
  const base::Duration interval = family == base::Family::ipv6 ? base::Duration{solicitation_interval} : probe_tick;
  return gap > interval / 2 && gap < interval * 3 / 2;
}

}  // namespace

void LinkWaiter::begin(InstanceDriver &instance, base::Instant at) {
  const auto &plan = instance.plan();
  if (!plan.awaits_link()) return;
  auto &link = links_[{plan.base_interface.text(), plan.family}];
  if (std::ranges::contains(link.waits, &instance, &Wait::instance)) return;
  link.waits.push_back({.instance = &instance, .began = at});
  link.next_tick = at;
}

void LinkWaiter::end(const std::string &interface, base::Instant now) {
  for (const auto family : probed_families)
    if (const auto link = links_.extract({interface, family}))
      for (const auto &wait : link.mapped().waits) wait.instance->set_link_passes(true, now);
}

void LinkWaiter::forget(const InstanceDriver &instance) {
  const auto link = links_.find({instance.plan().base_interface.text(), instance.plan().family});
  if (link == links_.end()) return;
  std::erase_if(link->second.waits, [&](const Wait &wait) { return wait.instance == &instance; });
}

// An advertisement proves that the link passes packets only if it comes from a neighbour that we have probed. Any other
// one may come from the blocked port of a Linux bridge itself.
void LinkWaiter::on_neighbour(const std::string &interface, const base::IpAddress &neighbour, base::Instant now) {
  for (const auto family : probed_families) {
    const auto found = links_.find({interface, family});
    if (found == links_.end()) continue;
    auto &link = found->second;
    if (!std::ranges::contains(link.targets, neighbour)) {
      if (neighbour.family() == base::Family::ipv4) on_traffic(found->first, link, now);
      continue;
    }
    if (link.answered_at && is_answer_to_next_probe(now - *link.answered_at, family)) link.counts_silence = true;
    link.answered_at = now;
    link.unanswered_ticks = 0;
    if (!std::exchange(link.passes, true)) update(link, now);
  }
}

void LinkWaiter::on_solicitation(const std::string &interface, base::Instant now) {
  const auto found = links_.find({interface, base::Family::ipv6});
  if (found != links_.end()) on_traffic(found->first, found->second, now);
}

void LinkWaiter::on_traffic(const Key &key, Link &link, base::Instant now) const {
  if (link.passes || callbacks_.has_guests(key.first)) return;
  link.passes = true;
  update(link, now);
}

std::optional<base::Instant> LinkWaiter::deadline() const {
  std::optional<base::Instant> earliest;
  for (const auto &[key, link] : links_) earliest = std::min(link.next_tick, earliest.value_or(link.next_tick));
  return earliest;
}

void LinkWaiter::expire(base::Instant now) {
  for (auto &[key, link] : links_)
    if (link.next_tick <= now) tick(key, link, now);
  std::erase_if(links_, [](const auto &entry) { return entry.second.waits.empty(); });
}

void LinkWaiter::tick(const Key &key, Link &link, base::Instant now) {
  const auto &[interface, family] = key;
  const bool is_ipv6 = family == base::Family::ipv6;
  link.next_tick = now + probe_tick;
  if (link.answered_at && now - *link.answered_at >= (is_ipv6 ? ipv6_silence_timeout : silence_timeout)) {
    link.answered_at.reset();
    if (std::exchange(link.counts_silence, false)) link.passes = false;
  }
  const bool probes = link.unanswered_ticks < fast_ticks || link.unanswered_ticks % ticks_per_second == 0;
  ++link.unanswered_ticks;
  // A network manager may add the routes a moment after the carrier has come.
  if (probes && link.targets.empty()) find_targets(link);
  update(link, now);
  const bool is_due = is_ipv6 ? link.probed_at <= now - solicitation_interval : probes;
  if (!is_due || link.waits.empty() || link.targets.empty()) return;
  link.probed_at = now;
  for (const auto &target : link.targets) callbacks_.probe(interface, target);
}

void LinkWaiter::find_targets(Link &link) const {
  auto &targets = link.targets;
  for (const auto &wait : link.waits)
    for (const auto &target : callbacks_.targets(wait.instance->plan())) {
      if (targets.size() == max_probe_targets) return;
      if (!std::ranges::contains(targets, target)) targets.push_back(target);
    }
}

void LinkWaiter::update(Link &link, base::Instant now) const {
  const auto has_heard_advert = [](const Wait &wait) { return wait.instance->link_proven_at() >= wait.began; };
  if (std::ranges::any_of(link.waits, has_heard_advert)) link.passes = true;
  std::vector<Wait> remaining;
  for (auto &wait : link.waits)
    if (update(wait, link, now)) remaining.push_back(wait);
  link.waits = std::move(remaining);
}

/// Returns whether the wait goes on.
bool LinkWaiter::update(Wait &wait, const Link &link, base::Instant now) const {
  auto &instance = *wait.instance;
  const auto &plan = instance.plan();
  const auto interface = plan.base_interface.view();
  const bool passes = link.passes;
  const bool timed_out = now - wait.began >= max_wait;
  const bool is_over = instance.link_proven_at() >= wait.began || timed_out || !plan.awaits_link() ||
                       !instance.router().started() || instance.router().state() == State::master;
  const bool holds = !is_over && !passes && !link.targets.empty();
  instance.set_link_passes(!holds, now);
  if (holds) {
    if (!wait.held_at) wait.held_at = now;
    if (now - *wait.held_at >= silence_timeout && !std::exchange(wait.reported, true))
      callbacks_.report(
          plan.name, base::format("{} has a carrier, but receives nothing and {} does not answer: waiting up to {} s",
                                  interface, link.targets.front().to_string(), max_wait.count()));
    return true;
  }
  if (wait.reported && passes)
    callbacks_.report(plan.name, base::format("{} passes packets after {:.1f} s: listening for a master", interface,
                                              base::in_seconds(now - wait.began)));
  if (wait.reported && !passes && timed_out)
    callbacks_.report(plan.name, base::format("timeout: nothing received on {} for {} s, continuing anyway", interface,
                                              max_wait.count()));
  wait.held_at.reset();
  wait.reported = false;
  return !is_over;
}

}  // namespace sempervivum::vrrp
