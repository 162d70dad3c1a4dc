#include "vrrp/plan/own_addresses.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace sempervivum::vrrp {
namespace {

using netlink::Address;
using netlink::AddressFlag;
using std::ranges::binary_search;

bool is_of_kind(const Address &address, base::Family family) {
  if (address.address.family() != family || !address.is_usable()) return false;
  return family == base::Family::ipv4 || address.address.is_link_local();
}

/// For an IPv6 address the same flag means temporary.
bool is_secondary(const Address &address) {
  return address.address.family() == base::Family::ipv4 && address.has(AddressFlag::secondary);
}

void put_into(std::vector<base::IpAddress> &target, const std::vector<PlannedAddress> &planned) {
  for (const auto &one : planned) target.push_back(one.address.address);
}

}  // namespace

void OwnAddresses::set_plan(const Plan &plan) {
  virtual_.clear();
  owned_.clear();
  configured_.clear();
  for (const auto &instance : plan.instances) {
    auto &target = instance.router.priority == base::owner_priority ? owned_ : virtual_;
    put_into(target, instance.addresses);
    put_into(target, instance.excluded);
    if (instance.source) configured_.insert(*instance.source);
  }
  static_.clear();
  add_static(plan);
  std::ranges::sort(virtual_);
  std::ranges::sort(owned_);
  link_cache_.for_each_link([this](const netlink::Link &link) {
    for (const auto family : {base::Family::ipv4, base::Family::ipv6}) outdated_.insert({link.index, family});
    link_cache_.for_each_address(link.index, [this](const Address &address) { marks_ |= address.protocol != 0; });
  });
}

void OwnAddresses::add_static(const Plan &plan) {
  for (const auto &group : plan.static_resources)
    for (const auto &planned : group.resources.addresses) static_.insert(planned.address.address);
}

void OwnAddresses::on_netlink_change(const netlink::Change &change) {
  const auto *address = changed_address(change);
  marks_ |= address != nullptr && address->protocol != 0;
  if (address != nullptr && !is_virtual(*address)) outdated_.insert({address->link, address->address.family()});
}

bool OwnAddresses::update() {
  bool moved = false;
  for (const auto &key : std::exchange(outdated_, {})) {
    const auto *found = primary(key);
    const auto before = source(key.first, key.second);
    if (found == nullptr ? !before : before == found->address) continue;
    moved = true;
    sources_.erase(key);
    if (found != nullptr) sources_.emplace(key, found->address);
    remember_former(key, before);
  }
  return moved;
}

void OwnAddresses::remember_former(const LinkAndFamily &key, const std::optional<base::IpAddress> &before) {
  if (!sources_.contains(key))
    former_sources_.erase(key);
  else if (before && !link_cache_.can_send(key.first, *before))
    former_sources_.try_emplace(key, *before);
}

bool OwnAddresses::is_virtual(const Address &address) const {
  if (is_static(address)) return false;
  return address.protocol == netlink::keepalived_protocol || (!marks_ && binary_search(virtual_, address.address));
}

bool OwnAddresses::is_static(const Address &address) const {
  return static_.contains(address.address) && !is_vip(address.address);
}

bool OwnAddresses::is_planned(const base::IpAddress &address) const {
  return is_vip(address) || static_.contains(address);
}

bool OwnAddresses::is_vip(const base::IpAddress &address) const {
  return binary_search(virtual_, address) || binary_search(owned_, address);
}

bool OwnAddresses::matters(const Address &address) const {
  return !is_virtual(address) || configured_.contains(address.address);
}

std::optional<base::IpAddress> OwnAddresses::source(base::InterfaceIndex link, base::Family family) const {
  const auto at = sources_.find({link, family});
  return at == sources_.end() ? std::nullopt : std::optional{at->second};
}

// An own address that was removed and added again may be secondary to a VIP in its network.
const Address *OwnAddresses::primary(const LinkAndFamily &key) const {
  const auto link = key.first;
  const auto family = key.second;
  const auto is_shared = [this](const Address &address) {
    return (!marks_ && binary_search(owned_, address.address)) || binary_search(virtual_, address.address);
  };
  const auto first = [&](const auto &is_wanted) {
    return link_cache_.first_address(link, [&](const Address &address) {
      return is_of_kind(address, family) && !is_virtual(address) && is_wanted(address);
    });
  };
  const auto is_plain = [&](const Address &address) { return !is_shared(address) && !is_static(address); };
  const auto is_first_choice = [&](const Address &address) { return is_plain(address) && !is_secondary(address); };
  if (const auto former = former_sources_.find(key); former != former_sources_.end()) {
    const auto is_former = [&](const Address &address) {
      return address.address == former->second && is_plain(address);
    };
    if (const auto *found = first(is_former)) return found;
  }
  if (const auto *found = first(is_first_choice)) return found;
  if (const auto *found = first(is_plain)) return found;
  if (const auto *found = first(is_shared)) return found;
  return first([this](const Address &address) { return is_static(address); });
}

}  // namespace sempervivum::vrrp
