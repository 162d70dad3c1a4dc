#include "vrrp/simulation/similarity.hpp"

#include <algorithm>
#include <boost/mp11/tuple.hpp>
#include <boost/pfr/tuple_size.hpp>
#include <iterator>
#include <map>
#include <optional>
#include <ranges>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace sempervivum::simulation {
namespace {

using vrrp::InstancePlan;

/// Instances that differ in one of these members are simulated separately.
constexpr std::tuple compared_members{&InstancePlan::router,      &InstancePlan::fault_without_peer,
                                      &InstancePlan::key_problem, &InstancePlan::track_primary,
                                      &InstancePlan::trackers,    &InstancePlan::fast_takeover,
                                      &InstancePlan::await_link};
/// These members do not decide who is master when, or are compared through the cluster's plan or by behaviour_of().
using OtherMembers = decltype(std::tuple{&InstancePlan::name,
                                         &InstancePlan::interface,
                                         &InstancePlan::base_interface,
                                         &InstancePlan::vrf,
                                         &InstancePlan::family,
                                         &InstancePlan::source,
                                         &InstancePlan::track_source,
                                         &InstancePlan::multicast_group,
                                         &InstancePlan::peers,
                                         &InstancePlan::ttl,
                                         &InstancePlan::receive_buffer,
                                         &InstancePlan::check_unicast_source,
                                         &InstancePlan::checksum,
                                         &InstancePlan::old_checksum,
                                         &InstancePlan::auth,
                                         &InstancePlan::auth_data,
                                         &InstancePlan::hmac,
                                         &InstancePlan::skip_check_addresses,
                                         &InstancePlan::addresses,
                                         &InstancePlan::excluded,
                                         &InstancePlan::vip_use,
                                         &InstancePlan::promote_secondaries,
                                         &InstancePlan::extra,
                                         &InstancePlan::routes,
                                         &InstancePlan::rules,
                                         &InstancePlan::dropped_trackers,
                                         &InstancePlan::reset_connections,
                                         &InstancePlan::notify});
static_assert(std::tuple_size_v<decltype(compared_members)> + std::tuple_size_v<OtherMembers> ==
                  boost::pfr::tuple_size_v<InstancePlan>,
              "add the new member of InstancePlan to compared_members or to OtherMembers");

/// The settings of an instance that decide who is master when.
struct Behaviour {
  InstancePlan settings;
  bool notifies_stop = false;
  /// The value of --fast-failover, and whether the instance then knows of more than one peer.
  std::optional<base::Duration> fast_failover{};
  bool has_several_peers = false;
  /// The down and up delay of its interface.
  std::pair<base::Duration, base::Duration> link_delays{};
  /// It has no VIPs, which matters only in a sync group.
  bool follows_group = false;

  bool operator==(const Behaviour &) const = default;
};

Behaviour behaviour_of(const vrrp::Plan &plan, const InstancePlan &instance) {
  Behaviour behaviour{.settings = {}, .notifies_stop = instance.notify.has_stop_script()};
  auto &kept = behaviour.settings;
  const auto keep = [&](auto member) { kept.*member = instance.*member; };
  boost::mp11::tuple_for_each(compared_members, keep);
  kept.router.vrid = {};
  if (instance.unicast()) kept.fault_without_peer = false;
  behaviour.follows_group = !plan.groups.empty() && instance.vip_use.without_vip;
  behaviour.fast_failover = plan.fast_failover;
  behaviour.has_several_peers = plan.fast_failover && instance.peers.size() > 1;
  for (const auto &delay : plan.trackers.delays)
    if (delay.interface == instance.base_interface.view()) behaviour.link_delays = {delay.down, delay.up};
  return behaviour;
}

/// The names of a node's interfaces appear in its events only if it has several.
bool have_same_link_events(const vrrp::Plan &left, const vrrp::Plan &right) {
  const auto left_links = links_of(left);
  const auto right_links = links_of(right);
  return left_links == right_links || (left_links.size() == 1 && right_links.size() == 1);
}

bool are_alike(const NodePlan &left, const NodePlan &right) {
  const auto same_instance = [&](const InstancePlan &one, const InstancePlan &other) {
    return behaviour_of(left.plan, one) == behaviour_of(right.plan, other);
  };
  const auto same_group = [](const vrrp::GroupPlan &one, const vrrp::GroupPlan &other) {
    return one.members == other.members && one.notify.has_stop_script() == other.notify.has_stop_script();
  };
  return left.plan.scripts == right.plan.scripts && left.sessions == right.sessions &&
         std::ranges::equal(left.plan.instances, right.plan.instances, same_instance) &&
         std::ranges::equal(left.plan.groups, right.plan.groups, same_group) &&
         have_same_link_events(left.plan, right.plan);
}

/// One instance of a virtual router, as far as it matters within its cluster.
struct Role {
  std::size_t node = 0;
  std::string interface;
  std::optional<std::size_t> group;
  base::IpAddress source;
  /// The nodes that accept its adverts.
  std::vector<std::size_t> receivers;
  Behaviour behaviour;
  /// How many instances of the virtual router have a lower source address, if that stands in place of `source`.
  std::ptrdiff_t source_rank = 0;

  bool operator==(const Role &) const = default;
};

/// Returns the index of each instance's sync group.
std::vector<std::optional<std::size_t>> group_indexes(const vrrp::Plan &plan) {
  std::vector<std::optional<std::size_t>> indexes(plan.instances.size());
  for (std::size_t group = 0; group < plan.groups.size(); ++group)
    for (const auto member : plan.groups[group].members) indexes[member] = group;
  return indexes;
}

/// Returns the roles of each virtual router.
std::vector<std::vector<Role>> roles_of(const ClusterPlan &plan) {
  const auto groups = plan.nodes | std::views::transform([](const auto &node) { return group_indexes(node.plan); }) |
                      std::ranges::to<std::vector>();
  std::vector<std::vector<Role>> all;
  for (const auto &router : plan.routers) {
    auto &roles = all.emplace_back();
    for (const auto &[node, index] : router) {
      const auto &instance = plan.instance({node, index});
      auto receivers =
          plan.receivers[node][index] | std::views::transform(&InstanceRef::node) | std::ranges::to<std::vector>();
      roles.push_back({node, instance.base_interface.text(), groups[node][index], plan.nodes[node].sources[index],
                       std::move(receivers), behaviour_of(plan.nodes[node].plan, instance)});
    }
  }
  return all;
}

/// A node and one of its interfaces.
using Port = std::pair<std::size_t, std::string>;
/// The interfaces by which the instances of a virtual router reach each other.
using Segment = std::vector<Port>;

Segment segment_of(const std::vector<Role> &roles) {
  Segment segment;
  for (const auto &role : roles) segment.emplace_back(role.node, role.interface);
  return segment;
}

/// Removes what names a segment from the roles on it. Of the source addresses only the order and the kind are left,
/// unless BFD sessions refer to them.
void append_anonymous(const ClusterPlan &plan, const VirtualRouter &router, const std::vector<Role> &roles,
                      std::vector<Role> &all) {
  for (std::size_t at = 0; at < roles.size(); ++at) {
    auto &role = all.emplace_back(roles[at]);
    for (auto &tracker : role.behaviour.settings.trackers)
      if (tracker.kind == vrrp::TrackKind::interface && tracker.name == role.interface) tracker.name.clear();
    role.interface.clear();
    const auto &instance = plan.instance(router[at]);
    if (!plan.nodes[role.node].sessions.empty() || (!instance.source && !instance.unicast())) continue;
    role.source_rank = std::ranges::count_if(roles, [&](const Role &other) { return other.source < role.source; });
    role.source = {};
  }
}

}  // namespace

bool are_alike(const ClusterPlan &left, const ClusterPlan &right) {
  return left.routers == right.routers && left.receivers == right.receivers &&
         std::ranges::equal(left.nodes, right.nodes,
                            [](const NodePlan &one, const NodePlan &other) { return are_alike(one, other); });
}

ClusterPlan without_duplicates(const ClusterPlan &plan) {
  const auto roles = roles_of(plan);
  std::vector<VirtualRouter> kept;
  for (auto one = roles.begin(); one != roles.end(); ++one)
    if (!std::ranges::contains(roles.begin(), one, *one))
      kept.push_back(plan.routers[static_cast<std::size_t>(one - roles.begin())]);
  return with_routers(plan, kept);
}

ClusterPlan without_similar_links(const ClusterPlan &plan) {
  // The first segment's instances are those that are shown, and the third has others before it.
  constexpr std::size_t segments_per_part = 3;
  const auto roles = roles_of(plan);
  std::map<Segment, std::vector<Role>> parts;
  std::map<Port, std::set<Segment>> users;
  for (std::size_t at = 0; at < roles.size(); ++at) {
    const auto segment = segment_of(roles[at]);
    append_anonymous(plan, plan.routers[at], roles[at], parts[segment]);
    for (const auto &role : roles[at]) {
      users[{role.node, role.interface}].insert(segment);
      for (const auto &tracker : role.behaviour.settings.trackers_of(vrrp::TrackKind::interface))
        users[{role.node, tracker.name}].insert(segment);
    }
  }
  std::vector<Segment> simulated;
  std::map<Port, std::string> omitted;
  std::vector<VirtualRouter> kept;
  for (std::size_t at = 0; at < roles.size(); ++at) {
    const auto segment = segment_of(roles[at]);
    const bool is_private = std::ranges::all_of(segment, [&](const Port &port) { return users[port].size() == 1; });
    std::vector<Segment> alike;
    std::ranges::copy_if(simulated, std::back_inserter(alike),
                         [&](const Segment &one) { return parts[one] == parts[segment]; });
    const bool is_known = std::ranges::contains(alike, segment);
    if (is_private && !is_known && alike.size() == segments_per_part) {
      for (const auto &[port, kept_port] : std::views::zip(segment, alike.back())) omitted[port] = kept_port.second;
      continue;
    }
    if (is_private && !is_known) simulated.push_back(segment);
    kept.push_back(plan.routers[at]);
  }
  auto reduced = with_routers(plan, kept);
  for (const auto &[port, name] : omitted) reduced.nodes[port.first].omitted_links.emplace(port.second, name);
  return reduced;
}

}  // namespace sempervivum::simulation
