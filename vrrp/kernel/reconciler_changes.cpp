// Restores resources when the host changes; see reconciler.hpp.

#include <algorithm>
#include <utility>

#include "base/format.hpp"
#include "vrrp/kernel/primary_address.hpp"
#include "vrrp/kernel/reconciler.hpp"
#include "vrrp/plan/messages.hpp"

namespace sempervivum::vrrp {
namespace {

bool has_come_up(const netlink::Change &change) {
  const auto *changed = std::get_if<netlink::LinkChanged>(&change);
  return changed != nullptr && !changed->before.is_up() && changed->after.is_up();
}

struct RemovedResource {
  ResourceKey key;
  std::string text;
};

/// Returns the tracked resources that are among `removed`.
std::vector<RemovedResource> tracked_among(const Resources &missing, const auto &removed) {
  std::vector<RemovedResource> found;
  const auto add = [&](const auto &planned) {
    if (planned.track && removed.has(planned)) found.push_back({resource_key(planned), describe(planned)});
  };
  std::ranges::for_each(missing.addresses, add);
  std::ranges::for_each(missing.routes, add);
  std::ranges::for_each(missing.rules, add);
  return found;
}

}  // namespace

void Reconciler::on_netlink_change(const netlink::Change &change) {
  if (!is_about_addresses(change)) ++generation_;
  const auto *removed = std::get_if<netlink::AddressRemoved>(&change);
  const bool is_ours = removed != nullptr && expected_.take(removed->address);
  if (all_owned_.empty()) return;
  if (!is_ours) follow_host_addresses(change);
  if (removed != nullptr) {
    gone_.all.addresses.insert(removed->address.key());
    if (!is_ours) gone_.by_others.addresses.insert(removed->address.key());
    return restore_later_.ask();
  }
  if (!refused_.empty()) schedule_retry(soon);
  const bool names = netlink::changes_names(change);
  const bool up = has_come_up(change);
  gone_.names |= names;
  gone_.everything |= up;
  if (names || up) restore_later_.ask();
}

void Reconciler::on_netlink_change(const netlink::RouteChange &change) {
  if (const auto *route = std::get_if<netlink::RouteRemoved>(&change)) {
    gone_.all.routes.insert(route->route.key());
    using enum netlink::RouteRemoved::Cause;
    const bool is_ours = expected_.take(route->route);
    if (!is_ours && route->cause == deleted) gone_.by_others.routes.insert(route->route.key());
    if (!is_ours && route->cause == replaced) gone_.replaced.routes.insert(route->route.key());
  } else if (const auto *rule = std::get_if<netlink::RuleRemoved>(&change)) {
    gone_.all.rules.insert(rule->rule);
    if (!expected_.take(rule->rule)) gone_.by_others.rules.insert(rule->rule);
  } else {
    return;
  }
  restore_later_.ask();
}

void Reconciler::follow_host_addresses(const netlink::Change &change) {
  const auto *address = netlink::changed_address(change);
  if (address == nullptr || address->address.family() != base::Family::ipv4 || is_marked_virtual(*address)) return;
  const std::pair network{address->link, network_of(*address)};
  if (std::holds_alternative<netlink::AddressRemoved>(change) && !holds(address->key()))
    host_addresses_lost_[network] = base::Clock::now();
  if (std::holds_alternative<netlink::AddressAdded>(change) && host_addresses_lost_.erase(network) != 0 && compares_)
    schedule_retry(soon);
}

bool Reconciler::awaits_host_address(const PlannedAddress &planned) const {
  return host_addresses_lost_.contains({planned.address.link, network_of(planned.address)});
}

// The kernel drops an IPv4 route with its source address.
void Reconciler::record_dropped_routes(const KernelChanges &gone) {
  std::set<base::IpAddress> sources;
  for (const auto &key : gone.all.addresses)
    if (key.address.family() == base::Family::ipv4) sources.insert(key.address);
  if (sources.empty()) return;
  for (const auto *owned : all_owned_)
    for (const auto &planned : owned->held().routes)
      if (planned.route.preferred_source && sources.contains(*planned.route.preferred_source))
        dropped_routes_.insert(planned.route.key());
}

// This runs after all notifications of a turn, because only they together show whether a resource was deleted or its
// interface went down.
void Reconciler::restore_all() {
  const auto now = base::Clock::now();
  auto gone = std::exchange(gone_, {});
  std::erase_if(host_addresses_lost_, [now](const auto &entry) { return now - entry.second > election_time; });
  record_dropped_routes(gone);
  for (const auto &route : gone.all.routes)
    if (dropped_routes_.erase(route) != 0) gone.by_others.routes.erase(route);
  const bool follow = gone.names && !changes_;
  gone_.names = gone.names && changes_;
  for (auto *owned : std::vector(all_owned_.begin(), all_owned_.end())) {
    if (follow && all_owned_.contains(owned)) owned->follow_names();
    if (!all_owned_.contains(owned) || !owned->restoring_) continue;
    auto lost = missing(*owned, gone);
    if (!lost.empty()) restore(*owned, std::move(lost), gone, now);
  }
}

bool Reconciler::KernelChanges::explains(const PlannedRoute &planned) const {
  return std::ranges::any_of(all.addresses, [&](const netlink::AddressKey &address) {
    const auto is_over = [&](const netlink::NextHop &hop) { return hop.link == address.link; };
    return address.address == planned.route.preferred_source || std::ranges::any_of(planned.route.hops, is_over);
  });
}

template <class Planned>
void Reconciler::gather(OwnedResources &owned, const std::vector<Planned> &held, const KernelChanges &gone,
                        std::vector<Planned> &missing) const {
  for (const auto &planned : held) {
    const bool has_gone = gone.all.has(planned);
    if ((!has_gone && !gone.everything) || is_present(planned) || !can_exist(planned)) continue;
    const bool is_given_up = !planned.track && gone.by_others.has(planned) && !gone.explains(planned);
    if (!owned.leaves_alone(resource_key(planned), is_given_up || gone.replaced.has(planned)))
      missing.push_back(planned);
  }
}

/// Returns the resources of `owned` that must be restored.
Resources Reconciler::missing(OwnedResources &owned, const KernelChanges &gone) const {
  Resources lost;
  gather(owned, owned.held().addresses, gone, lost.addresses);
  gather(owned, owned.held().routes, gone, lost.routes);
  gather(owned, owned.held().rules, gone, lost.rules);
  return lost;
}

void Reconciler::restore(OwnedResources &owned, Resources missing, const KernelChanges &gone, base::Instant now) {
  auto removed = tracked_among(missing, gone.by_others);
  if (!removed.empty() && owned.is_notified_ && owned.is_notified_()) {
    report_removal(owned, removed.front().text +
                              " was removed by another process: stepping down, so that MASTER is notified again");
    return owned.give_up_(now);
  }
  // The election of keepalived would set the untracked resources too, including those removed while it lasts.
  const bool spares_election = !removed.empty() && owned.kind_ == OwnedResources::Kind::resource;
  if (spares_election && owned.restore_all_until(now + election_time)) compare_all(election_time);
  if (gone.everything) return send(owned, {nullptr, share(std::move(missing))}, *owned.owner_, Extent::all_missing);
  const auto repeated =
      std::erase_if(removed, [&](const auto &one) { return owned.limit(one.key).continues_last(now); });
  if (!std::ranges::all_of(removed, [&](const auto &one) { return may_restore(owned, one.key, one.text, now); }))
    return owned.give_up_(now);
  const auto must_wait = [this](const PlannedAddress &planned) { return awaits_host_address(planned); };
  if (owned.kind_ == OwnedResources::Kind::resource && std::ranges::any_of(missing.addresses, must_wait))
    return compare_all(election_time);
  // A flush fails unless one of its rounds finds nothing, so what it removes again is restored after a pause.
  if (repeated > 0) return compare_all();
  send(owned, {nullptr, share(std::move(missing))}, *owned.owner_);
}

/// Counts and logs an external removal. Returns whether the resource is to be restored now.
bool Reconciler::may_restore(OwnedResources &owned, const ResourceKey &key, const std::string &what,
                             base::Instant now) {
  const bool static_resource = owned.kind_ == OwnedResources::Kind::static_resource;
  if (owned.limit(key).removed(now) == Restore::put_back) {
    if (static_resource)
      log_.warning(messages::static_restored, what);
    else
      report_removal(owned, what + " was removed by another process: restoring it");
    return true;
  }
  const auto window = std::chrono::duration_cast<std::chrono::seconds>(RestoreLimit::window).count();
  if (static_resource)
    log_.warning("Static {} was removed by another process {} times within {} s: delaying its restore by that time",
                 what, RestoreLimit::limit, window);
  else
    report_removal(owned, base::format("{} was removed by another process {} times within {} s: stepping down", what,
                                       RestoreLimit::limit, window));
  return false;
}

void Reconciler::report_removal(const OwnedResources &owned, const std::string &text) const {
  log_.warning("({}) {}", *owned.owner_, text);
  if (on_removal_) on_removal_(*owned.owner_, text);
}

void Reconciler::begin_change() { changes_ = true; }

void Reconciler::end_change() {
  changes_ = false;
  if (gone_.names) restore_later_.ask();
}

// Retries.

void Reconciler::compare() {
  for (auto *owned : all_owned_)
    if (owned->absent_) owned->absent_->left_alone.clear();
  compare_all();
}

void Reconciler::compare_all(base::Duration pause) {
  compares_ = true;
  schedule_retry(pause);
}

void Reconciler::repeat() {
  if (follow_error_) follow_routes();
  repeat_removals();
  end_retries_if_done();
}

void Reconciler::end_retries_if_done() {
  if (!retry_.is_pending() && sent_removals_.empty()) retry_.reset();
}

void Reconciler::schedule_retry(base::Duration pause) {
  const auto due = base::Clock::now() + pause;
  if (retry_at_ && *retry_at_ <= due) return;
  retry_at_ = due;
  retry_timer_.expires_at(due);
  retry_timer_.async_wait(lifeline_.guard([this](const boost::system::error_code &cancelled) {
    if (!cancelled) retry();
  }));
}

// A retry waits for the kernel's pending replies, because until then a requested resource would seem to be missing.
void Reconciler::retry() {
  retry_at_.reset();
  if (!socket_.idle() || (follows_routes_ && !monitor_.knows_routes())) return schedule_retry(soon);
  const auto &due = std::exchange(compares_, false) ? all_owned_ : refused_;
  for (auto *owned : std::vector(due.begin(), due.end()))
    if (all_owned_.contains(owned)) owned->complete();
}

}  // namespace sempervivum::vrrp
