// Compares the VIPs and priorities of the nodes, and finds instances that only one node has.

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/format.hpp"
#include "parser/cluster/nodes.hpp"

namespace sempervivum::parser {

namespace {

using AddressSet = std::set<base::IpAddress>;

AddressSet address_set(const VrrpInstance &instance) {
  AddressSet set;
  for (const auto *address : all_addresses(instance)) set.insert(address->prefix.address);
  return set;
}

AddressSet advertised_set(const VrrpInstance &instance) {
  AddressSet set;
  for (const auto &address : instance.virtual_ipaddress) set.insert(address.prefix.address);
  return set;
}

/// Whether one of these VIPs makes the instance track another interface than its own.
bool tracks_interface(const VrrpInstance &instance, const AddressSet &vips) {
  return std::ranges::any_of(all_addresses(instance), [&](const VirtualAddress *one) {
    return vips.contains(one->prefix.address) && one->dev && one->dev != instance.interface && !one->no_track;
  });
}

AddressSet without(const AddressSet &all, const AddressSet &others) {
  AddressSet rest;
  std::ranges::set_difference(all, others, std::inserter(rest, rest.end()));
  return rest;
}

/// Returns the VIPs of `instance` that no instance on `node` has.
AddressSet missing_on(const Node &node, const VrrpInstance &instance) {
  AddressSet missing;
  for (const auto *address : all_addresses(instance))
    if (!node.instance_with_address(address->prefix.address)) missing.insert(address->prefix.address);
  return missing;
}

/// "10.0.0.1, 10.0.0.2 and 7 more"
std::string list_of(const AddressSet &addresses) {
  constexpr std::size_t shown = 3;
  std::string text;
  std::size_t count = 0;
  for (const auto &address : addresses) {
    if (count == shown) return text + base::format(" and {} more", addresses.size() - shown);
    text += (count++ > 0 ? ", " : "") + address.to_string();
  }
  return text;
}

/// Returns whether each instance takes the other for another cluster with the same VRID.
bool are_strangers(const Member &one, const Member &other) {
  const auto ignores = [](const VrrpInstance &listener, const VrrpInstance &speaker) {
    const auto advertised = advertised_set(speaker);
    return listener.unicast_peer.empty() && !advertised.empty() &&
           without(advertised, address_set(listener)) == advertised;
  };
  return ignores(*one.instance, *other.instance) && ignores(*other.instance, *one.instance);
}

/// Returns the line that configures the address.
SourceSpan span_of_address(const Member &member, const base::IpAddress &address) {
  for (const auto *one : all_addresses(*member.instance))
    if (one->prefix.address == address) return member.node->at(one->span);
  return member.at("virtual_ipaddress");
}

/// The whole line is needed, because it has the prefix length and the interface.
std::string copy_advice(const AddressSet &set, const Member &owner, const Member &lacking) {
  const auto excluded = without(set, advertised_set(*owner.instance)).size();
  const std::string_view list = excluded == 0            ? "`virtual_ipaddress`"
                                : excluded == set.size() ? "`virtual_ipaddress_excluded`"
                                                         : "the same lists";
  return base::format("copy the {} of {} to {} on {}, or remove {} on {}", set.size() > 1 ? "lines" : "line",
                      list_of(set), list, lacking.name(), set.size() > 1 ? "them" : "it", owner.name());
}

class AddressComparison {
 public:
  AddressComparison(const VirtualRouter &router, Diagnostics &diagnostics)
      : router_{router}, diagnostics_{diagnostics} {}

  void run() {
    if (!is_already_reported("virtual_ipaddress") && !is_already_reported("virtual_ipaddress_excluded")) addresses();
    if (!is_already_reported("priority")) priorities();
  }

 private:
  bool is_already_reported(std::string_view keyword) const {
    return std::ranges::any_of(router_, [=](const Member &member) { return member.is_already_reported(keyword); });
  }

  Finding &add(FindingId id, SourceSpan place, const Member &member, std::string_view message, std::string help) {
    return diagnostics_.add(id, place, base::format("({}) {}", member.instance->name, message), std::move(help));
  }

  void addresses() {
    const auto set_of = [](const Member &member) { return address_set(*member.instance); };
    const auto &other = most_common(router_, set_of);
    for (const auto &member : router_)
      if (set_of(member) != set_of(other))
        sets(member, other);
      else if (advertised_set(*member.instance) != advertised_set(*other.instance))
        excluded(member, other);
  }

  void sets(const Member &member, const Member &other) {
    const auto missing = missing_on(*member.node, *other.instance);
    const auto more = missing_on(*other.node, *member.instance);
    if (missing.empty() && more.empty()) return;  // another instance on that node has them
    const auto gone = [](const AddressSet &set, const Member &owner, const Member &lacking) {
      return base::format("{} only on {}: no node has {} while {} is master",
                          list_of(set) + (set.size() > 1 ? " are" : " is"), owner.name(),
                          set.size() > 1 ? "them" : "it", lacking.name());
    };
    const bool both = !missing.empty() && !more.empty();
    const auto message =
        are_strangers(member, other) && both
            ? base::format(
                  "{} has {} and {} has {}: they share no VIP, so each ignores the other's adverts and "
                  "becomes master",
                  other.name(), list_of(missing), member.name(), list_of(more))
        : both            ? gone(missing, other, member) + "; " + gone(more, member, other)
        : missing.empty() ? gone(more, member, other)
                          : gone(missing, other, member);
    const auto place = more.empty() ? member.at("virtual_ipaddress") : span_of_address(member, *more.begin());
    const auto there = missing.empty() ? other.at("virtual_ipaddress") : span_of_address(other, *missing.begin());
    const auto advice = both              ? "give all nodes the same virtual addresses"
                        : missing.empty() ? copy_advice(more, member, other)
                                          : copy_advice(missing, other, member);
    auto &finding = add(FindingId::addresses_differ, place, member, message, advice);
    finding.related.push_back({there, base::format("{}'s are here", other.name())});
    finding.cautions =
        Cautions{.checks = tracks_interface(*member.instance, more) || tracks_interface(*other.instance, missing)};
  }

  void excluded(const Member &member, const Member &other) {
    const auto more = without(advertised_set(*member.instance), advertised_set(*other.instance));
    const auto fewer = without(advertised_set(*other.instance), advertised_set(*member.instance));
    const auto &[holder, lacking] = more.empty() ? std::pair{&other, &member} : std::pair{&member, &other};
    const auto &set = more.empty() ? fewer : more;
    add(FindingId::addresses_differ, span_of_address(member, *set.begin()), member,
        base::format("{} in virtual_ipaddress on {}, in virtual_ipaddress_excluded on {}: keepalived before 2.3.3 "
                     "rejects such adverts, and both will be master (split brain)",
                     list_of(set) + (set.size() > 1 ? " are" : " is"), holder->name(), lacking->name()),
        "put each address into the same list on all nodes")
        .related.push_back({span_of_address(other, *set.begin()), base::format("{}'s is here", other.name())});
  }

  /// Equal priorities are accepted if all nodes have nopreempt: they express that no node is preferred.
  void priorities() {
    const auto preempts = [](const Member &member) { return !member.instance->nopreempt; };
    if (std::ranges::none_of(router_, preempts)) return;
    for (auto member = router_.begin(); member != router_.end(); ++member)
      for (auto other = std::next(member); other != router_.end(); ++other)
        if (priority_of(*member) == priority_of(*other)) return report_equal_priorities(*other, *member);
  }

  /// Includes the positive weights of checks, unless track_script has an error.
  int priority_of(const Member &member) const {
    const auto priorities = member.priorities();
    return is_already_reported("track_script") ? priorities.base() : priorities.highest();
  }

  /// The distance must be less than each weight, or the failure of a check would cause no failover.
  static std::string priority_advice(const Member &member) {
    const auto priorities = member.priorities();
    constexpr int limit = 254;
    if (priorities.highest() == limit && priorities.base() < limit)
      return "weights raise a priority to at most 254; lower the priorities of all nodes by the sum of the weights";
    int distance = 10;
    for (const auto &tracked : priorities.tracked())
      if (tracked.loss() > 0) distance = std::clamp(tracked.loss() - 1, 1, distance);
    const bool lowers = priorities.base() > distance;
    // With nopreempt a weight would move no VIP.
    const bool has_weight = std::ranges::any_of(priorities.tracked(), [](const auto &one) { return one.loss() > 0; });
    return base::format(
        "if a node that returns must not take the VIPs back, as a former primary of a database, {}; otherwise give one "
        "node a {} priority, such as {}",
        has_weight ? "keep the priorities equal" : "write nopreempt and state BACKUP on all nodes",
        lowers ? "lower" : "higher", priorities.base() + (lowers ? -distance : distance));
  }

  void report_equal_priorities(const Member &member, const Member &other) {
    const int priority = priority_of(member);
    add(FindingId::priorities_equal, member.at("priority"), member,
        base::format("priority {}, as on {}: when both start at once, both become master, until the one with the lower "
                     "IP address becomes backup",
                     priority, other.name()),
        priority_advice(member))
        .related.push_back({other.at("priority"), base::format("{}'s is here", other.name())});
  }

  const VirtualRouter &router_;
  Diagnostics &diagnostics_;
};

/// Reports instances that no other node has.
class MissingInstances {
 public:
  MissingInstances(const Cluster &cluster, Diagnostics &diagnostics) : cluster_{cluster}, diagnostics_{diagnostics} {}

  void run() {
    for (const auto &router : cluster_.routers)
      if (router.size() == 1) unpaired_[router.front().instance->name].push_back(&router);
    for (const auto &router : cluster_.routers)
      if (router.size() == 1 && others_are_valid(router.front())) check(router.front());
  }

 private:
  /// A file with errors may lack an instance because of them.
  bool others_are_valid(const Member &member) const {
    return std::ranges::all_of(cluster_.nodes,
                               [&](const Node *node) { return node == member.node || node->is_valid(); });
  }

  /// Two unpaired instances with the same name are reported as one mistake.
  void check(const Member &member) {
    const auto &same_name = unpaired_[member.instance->name];
    const auto elsewhere =
        std::ranges::find_if(same_name, [&](const auto *router) { return router->front().node != member.node; });
    const bool found = elsewhere != same_name.end();
    const auto *like_named = found ? *elsewhere : nullptr;
    if (is_elsewhere(member) || (found && like_named->front().node < member.node)) return;
    auto &finding = diagnostics_.add(FindingId::instance_missing, member.node->at(member.instance->span),
                                     base::format("({}) only {} has this instance: no node takes over {}",
                                                  member.instance->name, member.name(), address_of(*member.instance)),
                                     "put it into the other nodes' files, with a priority of their own");
    if (found)
      finding.related.push_back({like_named->front().node->at(like_named->front().instance->span),
                                 base::format("{} on {} has a different virtual_router_id and different addresses",
                                              member.instance->name, like_named->front().name())});
    else if (const auto *other = another_node(member); !other->config().instances.empty())
      finding.related.push_back({other->at(other->config().instances.front().span),
                                 base::format("{} has other instances only", other->name())});
  }

  /// Reports a VIP of the instance that belongs to a different virtual router on another node, and returns whether it
  /// did.
  bool is_elsewhere(const Member &member) {
    for (const auto *address : all_addresses(*member.instance))
      for (const auto *node : cluster_.nodes) {
        const bool same_everywhere = address->prefix.address.is_link_local();
        const auto *other =
            node == member.node || same_everywhere ? nullptr : node->instance_with_address(address->prefix.address);
        if (!other) continue;
        diagnostics_
            .add(FindingId::vrid_differs, member.at("virtual_router_id"),
                 base::format("({}) {} belongs to another virtual router on {}, {}: both nodes may have it at once",
                              member.instance->name, address->prefix.address.to_string(), node->name(), other->name),
                 "give each address to one virtual router, the same on all nodes")
            .related.push_back(
                {node->at(other->span, "virtual_router_id"), base::format("{}'s is here", node->name())});
        return true;
      }
    return false;
  }

  const Node *another_node(const Member &member) const {
    return cluster_.nodes.front() == member.node ? cluster_.nodes.back() : cluster_.nodes.front();
  }

  const Cluster &cluster_;
  Diagnostics &diagnostics_;
  /// The virtual routers that only one node has, by name.
  std::map<std::string_view, std::vector<const VirtualRouter *>> unpaired_;
};

}  // namespace

void compare_addresses(const Cluster &cluster, Diagnostics &diagnostics) {
  for (const auto &router : cluster.routers)
    if (router.size() > 1) AddressComparison{router, diagnostics}.run();
  MissingInstances{cluster, diagnostics}.run();
}

}  // namespace sempervivum::parser
