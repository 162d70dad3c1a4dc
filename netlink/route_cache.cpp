#include "netlink/route_cache.hpp"

#include <linux/netlink.h>
#include <linux/rtnetlink.h>

#include <algorithm>
#include <utility>

namespace sempervivum::netlink {
namespace {

bool is_ipv4(const Route &route) { return route.family() == base::Family::ipv4; }

// The lifetime counts down continuously, so a different lifetime is not a change.
bool same_but_for_lifetime(const Route &left, Route right) {
  right.expires = left.expires;
  return left == right;
}

bool uses_link(const Route &route, base::InterfaceIndex link) {
  return std::ranges::contains(route.hops, link, &NextHop::link);
}

bool has_hop(const Route &route, const NextHop &hop) {
  return std::ranges::any_of(route.hops,
                             [&hop](const NextHop &own) { return own.gateway == hop.gateway && own.link == hop.link; });
}

bool is_up(const LinkCache &link_cache, base::InterfaceIndex index) {
  const auto *link = link_cache.link(index);
  return link != nullptr && link->has(LinkFlag::up);
}

bool has_ipv4(const LinkCache &link_cache, base::InterfaceIndex link) {
  bool found = false;
  link_cache.for_each_address(
      link, [&found](const Address &address) { found |= address.address.family() == base::Family::ipv4; });
  return found;
}

// The kernel removes an IPv4 route when all its hops are dead, or when the link of any hop is deleted.
bool is_lost(const Route &route, base::InterfaceIndex link, const LinkCache &link_cache) {
  if (!is_ipv4(route) || !uses_link(route, link)) return false;
  if (link_cache.link(link) == nullptr) return true;
  return std::ranges::all_of(
      route.hops, [&](const NextHop &hop) { return !is_up(link_cache, hop.link) || !has_ipv4(link_cache, hop.link); });
}

bool is_local(const base::IpAddress &wanted, const LinkCache &link_cache) {
  bool found = false;
  link_cache.for_each_link([&](const Link &link) {
    link_cache.for_each_address(link.index, [&](const Address &address) { found |= address.address == wanted; });
  });
  return found;
}

bool is_replacement(const Message &message) {
  return message.type == RTM_NEWROUTE && (message.flags & NLM_F_REPLACE) != 0 && (message.flags & NLM_F_MULTI) == 0;
}

}  // namespace

void RouteCache::apply(const Message &message, RouteChanges &changes) {
  switch (message.type) {
    case RTM_NEWROUTE:
    case RTM_DELROUTE: return apply_route(message, changes);
    case RTM_NEWRULE:
    case RTM_DELRULE: return apply_rule(message, changes);
    default: return;
  }
}

void RouteCache::apply_route(const Message &message, RouteChanges &changes) {
  Bytes front = message.payload;
  const auto header = take<rtmsg>(front);
  const bool replaces = is_replacement(message);
  if (header && header->rtm_protocol != protocol_ && !replaces) return;
  auto route = parse_route(message);
  if (!route) {
    if (route.error() != ParseError::wrong_type) ++unreadable_;
    return;
  }
  if (replaces) remove_others(*route, changes);
  if (route->protocol != protocol_) return;
  if (message.type == RTM_NEWROUTE) return set(std::move(*route), changes);
  remove(*route, changes);
}

void RouteCache::apply_rule(const Message &message, RouteChanges &changes) {
  auto rule = parse_rule(message);
  if (!rule && rule.error() != ParseError::wrong_type) ++unreadable_;
  if (!rule || rule->protocol != protocol_) return;
  if (message.type == RTM_DELRULE) {
    if (rules_.erase(*rule) != 0) changes.emplace_back(RuleRemoved{std::move(*rule)});
    return;
  }
  const auto [at, added] = rules_.insert_or_assign(*rule, dump_);
  if (added) changes.emplace_back(RuleAdded{std::move(*rule)});
}

RouteCache::Routes::iterator RouteCache::find_same(const Route &route) {
  const auto [first, last] = routes_.equal_range(route.key());
  const auto at =
      std::find_if(first, last, [&](const auto &entry) { return is_same_route(entry.second.route, route); });
  return at == last ? routes_.end() : at;
}

// IPv6 routes with the same key form one multipath route. The kernel reports the whole route when a hop is added, but
// only the hop when one is removed.
RouteCache::Routes::iterator RouteCache::find_overlap(const Route &route) {
  if (is_ipv4(route)) return routes_.end();
  const auto [first, last] = routes_.equal_range(route.key());
  const auto at = std::find_if(first, last, [&route](const auto &entry) {
    return std::ranges::any_of(route.hops, [&](const NextHop &hop) { return has_hop(entry.second.route, hop); });
  });
  return at == last ? routes_.end() : at;
}

void RouteCache::update(Known &known, Route route, RouteChanges &changes) const {
  known.dump = dump_;
  auto before = std::exchange(known.route, std::move(route));
  if (!same_but_for_lifetime(before, known.route)) changes.emplace_back(RouteChanged{std::move(before), known.route});
}

void RouteCache::set(Route route, RouteChanges &changes) {
  auto at = find_same(route);
  if (at == routes_.end()) at = find_overlap(route);
  if (at != routes_.end()) return update(at->second, std::move(route), changes);
  routes_.emplace(route.key(), Known{route, dump_});
  changes.emplace_back(RouteAdded{std::move(route)});
}

void RouteCache::remove(const Route &route, RouteChanges &changes) {
  if (const auto same = find_same(route); same != routes_.end()) {
    changes.emplace_back(RouteRemoved{std::move(same->second.route)});
    routes_.erase(same);
    return;
  }
  const auto at = find_overlap(route);
  if (at == routes_.end()) {
    changes.emplace_back(RouteRemoved{route});
    return;
  }
  auto rest = at->second.route;
  std::erase_if(rest.hops, [&route](const NextHop &hop) { return has_hop(route, hop); });
  update(at->second, std::move(rest), changes);
}

template <class Condition>
void RouteCache::remove_if(RouteChanges &changes, RouteRemoved::Cause cause, Condition &&condition) {
  std::erase_if(routes_, [&](auto &entry) {
    if (!condition(entry.second)) return false;
    changes.emplace_back(RouteRemoved{std::move(entry.second.route), cause});
    return true;
  });
}

void RouteCache::remove_others(const Route &route, RouteChanges &changes) {
  const bool ours = route.protocol == protocol_;
  remove_if(changes, RouteRemoved::Cause::replaced, [&, key = route.key()](const Known &known) {
    return known.route.key() == key && !(ours && is_same_route(known.route, route));
  });
}

void RouteCache::remove_routes_over(base::InterfaceIndex link, const LinkCache &link_cache, RouteChanges &changes) {
  remove_if(changes, RouteRemoved::Cause::dropped,
            [&](const Known &known) { return is_lost(known.route, link, link_cache); });
}

void RouteCache::on_address_removed(const Address &address, const LinkCache &link_cache, RouteChanges &changes) {
  if (address.address.family() != base::Family::ipv4) return;
  if (!has_ipv4(link_cache, address.link)) remove_routes_over(address.link, link_cache, changes);
  if (is_local(address.address, link_cache)) return;
  remove_if(changes, RouteRemoved::Cause::dropped,
            [&](const Known &known) { return known.route.preferred_source == address.address; });
}

void RouteCache::infer_removals(const Change &change, const LinkCache &link_cache, RouteChanges &changes) {
  if (routes_.empty()) return;
  if (const auto *removed = std::get_if<LinkRemoved>(&change))
    return remove_routes_over(removed->link.index, link_cache, changes);
  if (const auto *removed = std::get_if<AddressRemoved>(&change))
    return on_address_removed(removed->address, link_cache, changes);
  const auto *changed = std::get_if<LinkChanged>(&change);
  if (changed != nullptr && changed->before.has(LinkFlag::up) && !changed->after.has(LinkFlag::up))
    remove_routes_over(changed->after.index, link_cache, changes);
}

void RouteCache::end_dump(RouteChanges &changes) {
  remove_if(changes, RouteRemoved::Cause::deleted, [this](const Known &known) { return known.dump != dump_; });
  std::erase_if(rules_, [&](const auto &entry) {
    if (entry.second == dump_) return false;
    changes.emplace_back(RuleRemoved{entry.first});
    return true;
  });
}

const Route *RouteCache::find(const Route &wanted) const {
  const auto [first, last] = routes_.equal_range(wanted.key());
  const auto at =
      std::find_if(first, last, [&wanted](const auto &entry) { return is_same_route(entry.second.route, wanted); });
  return at == last ? nullptr : &at->second.route;
}

}  // namespace sempervivum::netlink
