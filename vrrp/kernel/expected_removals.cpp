#include "vrrp/kernel/expected_removals.hpp"

#include <algorithm>

namespace sempervivum::vrrp {
namespace {

template <class Key>
bool erase_one(std::multiset<Key> &keys, const Key &key) {
  const auto at = keys.find(key);
  if (at == keys.end()) return false;
  keys.erase(at);
  return true;
}

bool is_in_network_of(const netlink::Address &address, const netlink::AddressKey &other) {
  return other.link == address.link && other.prefix_length == address.prefix_length &&
         base::same_prefix(other.address, address.address, address.prefix_length);
}

}  // namespace

void ExpectedRemovals::expect(const Resources &removed) {
  for (const auto &planned : removed.addresses) addresses_.insert(planned.address.key());
  for (const auto &planned : removed.routes) routes_.insert(planned.route.key());
  for (const auto &planned : removed.rules) rules_.insert(planned.rule);
}

void ExpectedRemovals::cancel(const Resources &refused) {
  for (const auto &planned : refused.addresses) erase_one(addresses_, planned.address.key());
  for (const auto &planned : refused.routes) take(planned.route);
  for (const auto &planned : refused.rules) take(planned.rule);
}

bool ExpectedRemovals::take(const netlink::Address &address) {
  if (erase_one(addresses_, address.key())) return true;
  if (address.address.family() != base::Family::ipv4) return false;
  return std::ranges::any_of(addresses_, [&](const auto &other) { return is_in_network_of(address, other); });
}

bool ExpectedRemovals::take(const netlink::Route &route) { return erase_one(routes_, route.key()); }

bool ExpectedRemovals::take(const netlink::Rule &rule) { return erase_one(rules_, rule); }

}  // namespace sempervivum::vrrp
