/// A cache of the routes and rules of one protocol that reports changes. Pure.
///
/// It takes messages as `LinkCache` does. A routing daemon may have a million routes in a table; each costs one
/// comparison, because only the few of `protocol` are parsed.
///
/// The kernel removes IPv4 routes without a notification when a link is set down or deleted, when an interface loses
/// its last IPv4 address, and (before Linux 6.5) when their preferred source is removed. infer_removals() infers these
/// removals from the changes of links and addresses. When a route is replaced, the kernel reports only the new one. An
/// inference may be wrong; restoring the route then fails harmlessly with EEXIST. A removal may be reported twice. For
/// IPv6 the kernel sends notifications, unless net.ipv6.route.skip_notify_on_dev_down is set.
#pragma once

#include <cstdint>
#include <map>
#include <variant>
#include <vector>

#include "netlink/link_cache.hpp"
#include "netlink/route.hpp"
#include "netlink/rule.hpp"

namespace sempervivum::netlink {

struct RouteAdded {
  Route route;
};
/// A change of metrics or weights, or of the hops of an IPv6 route, which are added and removed one by one.
struct RouteChanged {
  Route before;
  Route after;
};
struct RouteRemoved {
  enum class Cause : std::uint8_t {
    /// The kernel has reported the removal, or a dump lacks the route.
    deleted,
    /// Another route with the same key has taken its place.
    replaced,
    /// It has disappeared with a link or an address; see infer_removals().
    dropped,
  };

  Route route;
  Cause cause = Cause::deleted;
};
struct RuleAdded {
  Rule rule;
};
struct RuleRemoved {
  Rule rule;
};

using RouteChange = std::variant<RouteAdded, RouteChanged, RouteRemoved, RuleAdded, RuleRemoved>;
/// In the order in which they happened.
using RouteChanges = std::vector<RouteChange>;

class RouteCache {
 public:
  explicit RouteCache(std::uint8_t protocol = keepalived_protocol) : protocol_{protocol} {}

  /// Applies `message` and appends the resulting changes. Messages about neither routes nor rules are ignored.
  void apply(const Message &message, RouteChanges &changes);

  /// Removes and reports the routes that were lost with a link or address. `link_cache` must already have the change.
  void infer_removals(const Change &change, const LinkCache &link_cache, RouteChanges &changes);

  /// See the functions of the same name in `LinkCache`.
  void begin_dump() { ++dump_; }
  void end_dump(RouteChanges &changes);

  /// Returns the route for which is_same_route() holds, or nullptr. The pointer is valid until the next change.
  const Route *find(const Route &wanted) const;
  bool has(const Rule &rule) const { return rules_.contains(rule); }

  std::size_t route_count() const { return routes_.size(); }
  std::size_t rule_count() const { return rules_.size(); }
  /// The number of malformed messages.
  std::uint64_t unreadable() const { return unreadable_; }

 private:
  struct Known {
    Route route;
    std::uint32_t dump = 0;
  };
  using Routes = std::multimap<RouteKey, Known>;

  void apply_route(const Message &message, RouteChanges &changes);
  void apply_rule(const Message &message, RouteChanges &changes);
  Routes::iterator find_same(const Route &route);
  Routes::iterator find_overlap(const Route &route);
  void set(Route route, RouteChanges &changes);
  void update(Known &known, Route route, RouteChanges &changes) const;
  void remove(const Route &route, RouteChanges &changes);
  void remove_others(const Route &route, RouteChanges &changes);
  template <class Condition>
  void remove_if(RouteChanges &changes, RouteRemoved::Cause cause, Condition &&condition);
  void remove_routes_over(base::InterfaceIndex link, const LinkCache &link_cache, RouteChanges &changes);
  void on_address_removed(const Address &address, const LinkCache &link_cache, RouteChanges &changes);

  std::uint8_t protocol_;
  Routes routes_;
  std::map<Rule, std::uint32_t> rules_;  // with the number of the latest dump during or after which each was seen
  std::uint32_t dump_ = 0;
  std::uint64_t unreadable_ = 0;
};

}  // namespace sempervivum::netlink
