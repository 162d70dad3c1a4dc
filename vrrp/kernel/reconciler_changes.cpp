// Restores resources when the host changes; see reconciler.hpp.
#include <algorithm>
#include <iterator>
#include <utility>

#include "netlink/sysctl.hpp"
#include "vrrp/kernel/primary_address.hpp"
#include "vrrp/kernel/reconciler.hpp"
#include "vrrp/protocol/messages.hpp"

namespace sempervivum::vrrp {
namespace {

bool has_come_up(const netlink::Change &change) {
  const auto *changed = std::get_if<netlink::LinkChanged>(&change);
  return changed != nullptr && !changed->before.is_up() && changed->after.is_up();
}

/// Returns the address if the change adds a secondary address that is not ours, or else null.
const netlink::Address *overtaken(const netlink::Change &change) {
  const auto *added = std::get_if<netlink::AddressAdded>(&change);
  return added != nullptr && is_foreign_secondary(added->address) ? &added->address : nullptr;
}

/// Returns the descriptions of the tracked resources that are among `removed`.
std::vector<std::string> tracked_among(const Resources &missing, const auto &removed) {
  std::vector<std::string> found;
  const auto add = [&](const auto &planned) {
    if (planned.track && removed.has(planned)) found.push_back(describe(planned));
  };
  std::ranges::for_each(missing.addresses, add);
  std::ranges::for_each(missing.routes, add);
  std::ranges::for_each(missing.rules, add);
  return found;
}

/// Returns whether secondary addresses survive the removal of their primary.
base::SystemResult<bool> promotes_secondaries(const std::string &interface) {
  for (const auto &name : {std::string{"all"}, interface}) {
    const auto value =
        netlink::read_sysctl(netlink::interface_setting(base::Family::ipv4, name, "promote_secondaries"));
    if (netlink::failed_transiently(value)) return base::unexpected(value.error());
    if (value.value_or(0) != 0) return true;
  }
  return false;
}

}  // namespace

void Reconciler::on_netlink_change(const netlink::Change &change) {
  if (!is_about_addresses(change)) ++generation_;
  const auto *removed = std::get_if<netlink::AddressRemoved>(&change);
  const bool is_ours = removed != nullptr && expected_.take(removed->address);
  if (all_owned_.empty()) return;
  if (removed != nullptr) {
    gone_.all.addresses.insert(removed->address.key());
    if (!is_ours) gone_.by_others.addresses.insert(removed->address.key());
    return restore_later_.ask();
  }
  if (!refused_.empty()) schedule_retry(soon);
  const auto *own = overtaken(change);
  const bool names = netlink::changes_names(change);
  const bool up = has_come_up(change);
  if (own != nullptr) gone_.overtaken.insert(own->link);
  gone_.names |= names;
  gone_.everything |= up;
  if (own != nullptr || names || up) restore_later_.ask();
}

void Reconciler::on_netlink_change(const netlink::RouteChange &change) {
  if (const auto *route = std::get_if<netlink::RouteRemoved>(&change)) {
    gone_.all.routes.insert(route->route.key());
    if (!expected_.take(route->route)) gone_.by_others.routes.insert(route->route.key());
  } else if (const auto *rule = std::get_if<netlink::RuleRemoved>(&change)) {
    gone_.all.rules.insert(rule->rule);
    if (!expected_.take(rule->rule)) gone_.by_others.rules.insert(rule->rule);
  } else {
    return;
  }
  restore_later_.ask();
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
  for (const auto link : gone.overtaken) make_host_address_primary(link);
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
    if (!planned.track && owned.leaves_alone(describe(planned), gone.by_others.has(planned) && !gone.explains(planned)))
      continue;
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
  const auto may_put_back = [&](const std::string &what) { return may_restore(owned, what, now); };
  if (!gone.everything && !std::ranges::all_of(tracked_among(missing, gone.by_others), may_put_back))
    return owned.give_up_(now);
  send(owned, {nullptr, share(std::move(missing))}, *owned.owner_,
       gone.everything ? Extent::all_missing : Extent::some);
}

/// Counts and logs an external removal. Returns whether the resource is to be restored now.
bool Reconciler::may_restore(OwnedResources &owned, const std::string &what, base::Instant now) {
  const bool static_resource = owned.kind_ == OwnedResources::Kind::static_resource;
  if (owned.limit(what).removed(now) == Restore::put_back) {
    if (static_resource)
      log_.warning(messages::static_restored, what);
    else
      log_.warning("({}) {} was removed by another process: restoring it", *owned.owner_, what);
    return true;
  }
  const auto window = std::chrono::duration_cast<std::chrono::seconds>(RestoreLimit::window).count();
  if (static_resource)
    log_.warning("Static {} was removed by another process {} times within {} s: delaying its restore by that time",
                 what, RestoreLimit::limit, window);
  else
    log_.warning("({}) {} was removed by another process {} times within {} s: stepping down", *owned.owner_, what,
                 RestoreLimit::limit, window);
  return false;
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

void Reconciler::compare_all() {
  compares_ = true;
  schedule_retry(soon);
}

void Reconciler::repeat() {
  if (follow_error_) follow_routes();
  for (const auto link : std::exchange(still_overtaken_, {})) make_host_address_primary(link);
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

// The host's own addresses.

std::set<netlink::AddressKey> Reconciler::held_on(base::InterfaceIndex link) const {
  std::set<netlink::AddressKey> found;
  for (const auto *owned : all_owned_)
    for (const auto &planned : owned->held().addresses)
      if (planned.address.link == link) found.insert(planned.address.key());
  return found;
}

/// Makes the host's own address primary again, by removing and re-adding our addresses in one request.
void Reconciler::make_host_address_primary(base::InterfaceIndex index) {
  const auto *link = monitor_.link(index);
  const auto networks = networks_with_primary_vip(index, held_on(index), monitor_.link_cache());
  if (link == nullptr || networks.empty()) return;
  const auto promotes = promotes_secondaries(link->name);
  if (!promotes) {
    still_overtaken_.insert(index);
    return retry_.schedule();
  }
  if (!*promotes) return;
  for (auto *owned : all_owned_) {
    Resources moved;
    std::ranges::copy_if(owned->held().addresses, std::back_inserter(moved.addresses), [&](const auto &planned) {
      return planned.address.link == index && networks.contains(network_of(planned.address)) && is_present(planned);
    });
    for (const auto &planned : moved.addresses)
      log_.info("({}) {} re-added, so that the host's own address is primary in that network", *owned->owner_,
                describe(planned));
    const auto both = share(std::move(moved));
    if (both) send(*owned, {both, both}, *owned->owner_);
  }
}

}  // namespace sempervivum::vrrp
