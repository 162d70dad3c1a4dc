// Compares sync groups: instances that fail over together on one node should do so on the others.

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "base/format.hpp"
#include "parser/cluster/nodes.hpp"

namespace sempervivum::parser {

namespace {

/// Virtual routers by their number in the cluster.
using RouterSet = std::set<std::size_t>;

struct GroupRouters {
  const SyncGroup *group = nullptr;
  RouterSet routers;
};

class GroupComparison {
 public:
  GroupComparison(const Cluster &cluster, Diagnostics &diagnostics) : cluster_{cluster}, diagnostics_{diagnostics} {}

  void run() {
    for (auto one = cluster_.nodes.begin(); one != cluster_.nodes.end(); ++one)
      for (auto other = std::next(one); other != cluster_.nodes.end(); ++other) {
        if (!(*one)->is_valid() || !(*other)->is_valid()) continue;
        compare(**one, **other);
        compare(**other, **one);
      }
  }

 private:
  /// Returns the groups of `node`, restricted to the virtual routers that `other` has too.
  std::vector<GroupRouters> groups_of(const Node &node, const Node &other) const {
    std::map<std::string_view, std::size_t> numbers;
    for (std::size_t number = 0; number < cluster_.routers.size(); ++number) {
      const auto &router = cluster_.routers[number];
      const auto own = std::ranges::find(router, &node, &Member::node);
      if (own != router.end() && std::ranges::contains(router, &other, &Member::node))
        numbers.emplace(own->instance->name, number);
    }
    std::vector<GroupRouters> groups;
    for (const auto &group : node.config().sync_groups) {
      GroupRouters place{&group, {}};
      for (const auto &member : group.group)
        if (const auto known = numbers.find(member.name); known != numbers.end()) place.routers.insert(known->second);
      if (place.routers.size() > 1) groups.push_back(std::move(place));
    }
    return groups;
  }

  void compare(const Node &node, const Node &other) {
    const auto theirs = groups_of(other, node);
    std::set<RouterSet> their_sets;
    for (const auto &place : theirs) their_sets.insert(place.routers);
    for (const auto &[group, routers] : groups_of(node, other)) {
      if (their_sets.contains(routers)) continue;
      const auto is_reported = [&](std::size_t router) { return reported_.contains(router); };
      if (std::ranges::any_of(routers, is_reported)) continue;
      reported_.insert_range(routers);
      add(node, *group, other, theirs, routers);
    }
  }

  void add(const Node &node, const SyncGroup &group, const Node &other, const std::vector<GroupRouters> &theirs,
           const RouterSet &routers) {
    auto &finding =
        diagnostics_.add(FindingId::group_differs, node.at(group.span),
                         base::format("vrrp_sync_group {} has different members than on {}: after a failure "
                                      "some of them may be master here and the rest there",
                                      group.name, other.name()),
                         "give all nodes the same groups");
    const auto shares = [&](const GroupRouters &place) {
      return std::ranges::any_of(place.routers, [&](std::size_t router) { return routers.contains(router); });
    };
    const auto like = std::ranges::find_if(theirs, shares);
    if (like != theirs.end())
      finding.related.push_back({other.at(like->group->span), base::format("{}'s group is here", other.name())});
    else if (const auto instance = first_on(other, routers))
      finding.related.push_back(
          {other.at(instance->span), base::format("{} is in no such group on {}", instance->name, other.name())});
  }

  const VrrpInstance *first_on(const Node &node, const RouterSet &routers) const {
    const auto &router = cluster_.routers[*routers.begin()];
    const auto member = std::ranges::find(router, &node, &Member::node);
    return member == router.end() ? nullptr : member->instance;
  }

  const Cluster &cluster_;
  Diagnostics &diagnostics_;
  /// The virtual routers already reported; each gets one finding.
  RouterSet reported_;
};

}  // namespace

void compare_groups(const Cluster &cluster, Diagnostics &diagnostics) { GroupComparison{cluster, diagnostics}.run(); }

}  // namespace sempervivum::parser
