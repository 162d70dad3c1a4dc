#include "netlink/link_cache.hpp"

#include <linux/netlink.h>
#include <linux/rtnetlink.h>

#include <algorithm>
#include <utility>

namespace sempervivum::netlink {
namespace {

// Lifetimes count down continuously, so a different lifetime is not a change.
bool same_but_for_lifetimes(const Address &left, Address right) {
  right.preferred = left.preferred;
  right.valid = left.valid;
  return left == right;
}

}  // namespace

const Address *changed_address(const netlink::Change &change) {
  if (const auto *added = std::get_if<netlink::AddressAdded>(&change)) return &added->address;
  if (const auto *removed = std::get_if<netlink::AddressRemoved>(&change)) return &removed->address;
  const auto *changed = std::get_if<netlink::AddressChanged>(&change);
  return changed == nullptr ? nullptr : &changed->after;
}

bool changes_names(const Change &change) {
  const auto *changed = std::get_if<LinkChanged>(&change);
  if (changed != nullptr) return changed->before.name != changed->after.name;
  return std::holds_alternative<LinkAdded>(change) || std::holds_alternative<LinkRemoved>(change);
}

void LinkCache::apply(const Message &message, Changes &changes) {
  dumped_ = (message.flags & NLM_F_MULTI) != 0;
  const auto update = [&](const auto &parsed, bool gone) {
    if (!parsed) {
      if (parsed.error() != ParseError::wrong_type) ++unreadable_;
    } else if (gone) {
      remove(*parsed, changes);
    } else {
      set(*parsed, changes);
    }
  };
  switch (message.type) {
    case RTM_NEWLINK:
    case RTM_DELLINK: return update(parse_link(message), message.type == RTM_DELLINK);
    case RTM_NEWADDR:
    case RTM_DELADDR: return update(parse_address(message), message.type == RTM_DELADDR);
    default: return;
  }
}

void LinkCache::set(Link link, Changes &changes) {
  const auto [at, added] = links_.try_emplace(link.index, Known<Link>{link, dump_});
  if (added) return changes.push_back(LinkAdded{std::move(link)});
  at->second.dump = dump_;
  if (at->second.value == link) return;
  changes.push_back(LinkChanged{std::exchange(at->second.value, link), link});
}

void LinkCache::set(Address address, Changes &changes) {
  const auto order = ++order_;
  const auto [at, added] = addresses_.try_emplace(address.key(), Known<Address>{address, dump_, order});
  if (added) return changes.push_back(AddressAdded{address});
  at->second.dump = dump_;
  // A dump lists IPv6 addresses newest first, so only IPv4 addresses take their order from it.
  if (dumped_ && address.address.family() == base::Family::ipv4) at->second.order = order;
  auto before = std::exchange(at->second.value, address);
  if (same_but_for_lifetimes(before, address)) return;
  changes.push_back(AddressChanged{before, address});
}

void LinkCache::remove(const Link &link, Changes &changes) {
  const auto at = links_.find(link.index);
  if (at == links_.end()) return;
  remove_addresses(link.index, changes);
  changes.push_back(LinkRemoved{std::move(at->second.value)});
  links_.erase(at);
}

void LinkCache::remove(const Address &address, Changes &changes) {
  const auto at = addresses_.find(address.key());
  if (at == addresses_.end()) {
    // The kernel reports a new IPv6 address from a work queue, and not at all if it is removed before that runs.
    // Whoever added it must still learn that it is gone.
    if (address.address.family() == base::Family::ipv6) changes.push_back(AddressRemoved{address});
    return;
  }
  changes.push_back(AddressRemoved{at->second.value});
  addresses_.erase(at);
}

void LinkCache::remove_addresses(base::InterfaceIndex link, Changes &changes) {
  auto at = addresses_.lower_bound(first_key(link));
  while (at != addresses_.end() && at->first.link == link) {
    changes.push_back(AddressRemoved{at->second.value});
    at = addresses_.erase(at);
  }
}

void LinkCache::begin_dump() { ++dump_; }

void LinkCache::end_dump(Changes &changes) {
  for (auto at = addresses_.begin(); at != addresses_.end();) {
    if (at->second.dump == dump_) {
      ++at;
      continue;
    }
    changes.push_back(AddressRemoved{at->second.value});
    at = addresses_.erase(at);
  }
  std::vector<Link> gone;
  for (const auto &[index, known] : links_)
    if (known.dump != dump_) gone.push_back(known.value);
  for (const auto &link : gone) remove(link, changes);
}

const Link *LinkCache::link(base::InterfaceIndex index) const {
  const auto at = links_.find(index);
  return at == links_.end() ? nullptr : &at->second.value;
}

const Link *LinkCache::link(std::string_view name) const {
  const auto at = std::ranges::find_if(links_, [name](const auto &entry) { return entry.second.value.name == name; });
  return at == links_.end() ? nullptr : &at->second.value;
}

base::InterfaceIndex LinkCache::vrf_of(const Link &member) const {
  const auto *master = link(member.master);
  return master != nullptr && master->kind == "vrf" ? master->index : base::InterfaceIndex{};
}

bool LinkCache::can_send(base::InterfaceIndex link, const base::IpAddress &address) const {
  for (auto at = addresses_.lower_bound({link, address, 0, {}}); at != addresses_.end(); ++at) {
    if (at->first.link != link || at->first.address != address) break;
    if (at->second.value.is_usable()) return true;
  }
  return false;
}

const Link *LinkCache::link_below(const Link &upper) const {
  const bool is_virtual = upper.kind == Macvlan::name || upper.kind == Ipvlan::name;
  return is_virtual && upper.lower != upper.index ? link(upper.lower) : nullptr;
}

const Address *LinkCache::address(const AddressKey &key) const {
  const auto at = addresses_.find(key);
  return at == addresses_.end() ? nullptr : &at->second.value;
}

}  // namespace sempervivum::netlink
