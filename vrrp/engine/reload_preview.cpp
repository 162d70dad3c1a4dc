#include "vrrp/engine/reload_preview.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <ranges>
#include <set>

#include "base/format.hpp"
#include "vrrp/driver/advert_acceptance.hpp"
#include "vrrp/notify/notice.hpp"
#include "vrrp/plan/plan_diff.hpp"

namespace sempervivum::vrrp {
namespace {

std::set<std::string> addresses_of(const InstancePlan *instance) {
  std::set<std::string> all;
  if (instance == nullptr) return all;
  const auto add = [&all](const PlannedAddress &one) {
    all.insert(base::format("{}/{}", one.address.address.to_string(), one.address.prefix_length));
  };
  for (const auto &one : instance->addresses) add(one);
  for (const auto &one : instance->excluded) add(one);
  return all;
}

std::vector<std::string> without(const std::set<std::string> &all, const std::set<std::string> &others) {
  std::vector<std::string> rest;
  std::ranges::set_difference(all, others, std::back_inserter(rest));
  return rest;
}

/// Returns whether `after` and a peer at `address` that is configured like `before` accept each other's adverts.
bool exchanges_adverts(const InstancePlan &before, const InstancePlan &after, const base::IpAddress &address) {
  const auto old_source = before.source.value_or(after.source.value_or(base::IpAddress::any(before.family)));
  const auto new_source = after.source.value_or(old_source);
  auto peer = before;
  if (peer.unicast()) {
    peer.peers.resize(1);
    peer.peers.front().address = old_source;
  }
  return accepts_adverts_of({peer, address}, {after, new_source}) &&
         accepts_adverts_of({after, new_source}, {peer, address}) && accepts_trailers_of(before, after) &&
         accepts_trailers_of(after, before);
}

/// With vmac_xmit_base an instance listens below its VMAC, which takes the frames that a peer sends from the virtual
/// MAC.
bool listens_below_vmac_of(const InstancePlan &listener, const InstancePlan &speaker) {
  return speaker.interface != speaker.base_interface && listener.interface == listener.base_interface &&
         std::ranges::contains(listener.addresses, speaker.interface, &PlannedAddress::interface);
}

void compare_peers(const IsOwnAddress &is_own, InstanceChange &change) {
  const auto &before = *change.predecessor();
  const auto &after = *change.after;
  // Nodes that share one list of peers each find their own address in it.
  for (const auto &peer : before.peers)
    if (peer.address != before.source && !is_own(peer.address) && !exchanges_adverts(before, after, peer.address))
      change.lost_peers.push_back(peer.address.to_string());
  const auto any_peer = *base::IpAddress::parse(before.family == base::Family::ipv4 ? "240.0.0.1" : "fe80::ffff");
  if (before.unicast() ? !change.lost_peers.empty() : !exchanges_adverts(before, after, any_peer))
    change.keeps_peers = false;
  else if (before.base_interface != after.base_interface || before.vrf != after.vrf ||
           listens_below_vmac_of(before, after) || listens_below_vmac_of(after, before))
    change.keeps_peers.reset();
}

/// Returns the name and the VIPs of an instance, by any of which a replacement is recognised.
std::set<std::string> marks_of(const InstancePlan &instance) {
  auto marks = addresses_of(&instance);
  marks.insert(instance.name);
  return marks;
}

InstanceChange change_of(InstanceChange::Kind kind, const InstancePlan *before, const InstancePlan *after) {
  const auto old = addresses_of(before);
  const auto fresh = addresses_of(after);
  InstanceChange change{kind, before, after, without(fresh, old), without(old, fresh)};
  if (after == nullptr) change.scripts = scripts_at(Event::deleted, *before);
  if (before == nullptr) change.scripts = scripts_at(Event::backup, *after);
  return change;
}

}  // namespace

std::vector<std::string> scripts_at(Event event, const InstancePlan &instance) {
  const Notice notice{{Subject::Kind::instance, instance.name}, event, instance.router.priority};
  return notify_commands(notice, instance.notify) | std::views::transform(&base::Command::path) |
         std::ranges::to<std::vector>();
}

std::vector<InstanceChange> preview_reload(const Plan &before, const Plan &after, const IsOwnAddress &is_own) {
  using enum InstanceChange::Kind;
  const auto difference = diff(identities_of(before.instances), identities_of(after.instances));
  std::vector<InstanceChange> changes;
  std::map<std::string, const InstancePlan *> removed_marks;
  for (const auto at : difference.removed) {
    changes.push_back(change_of(removed, &before.instances[at], nullptr));
    for (const auto &mark : marks_of(before.instances[at])) removed_marks.emplace(mark, &before.instances[at]);
  }
  for (const auto &[old, fresh] : difference.kept)
    if (before.instances[old] != after.instances[fresh])
      changes.push_back(change_of(changed, &before.instances[old], &after.instances[fresh]));
  for (const auto at : difference.added) {
    auto &change = changes.emplace_back(change_of(added, nullptr, &after.instances[at]));
    for (const auto &mark : marks_of(*change.after))
      if (const auto found = removed_marks.find(mark); found != removed_marks.end()) change.replaces = found->second;
  }
  for (auto &change : changes)
    if (change.predecessor() != nullptr && change.after != nullptr) compare_peers(is_own, change);
  return changes;
}

}  // namespace sempervivum::vrrp
