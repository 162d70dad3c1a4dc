#include "vrrp/simulation/cluster_plan.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <ranges>
#include <set>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "parser/cluster/nodes.hpp"
#include "vrrp/driver/advert_acceptance.hpp"
#include "vrrp/simulation/node.hpp"

namespace sempervivum::simulation {
namespace {

/// The bfd_instance blocks of one node.
struct Sessions {
  explicit Sessions(const parser::Config &config) {
    for (const auto &session : config.bfd_instances) {
      by_name.emplace(session.name, &session);
      if (session.neighbor_ip) by_neighbour.emplace(*session.neighbor_ip, &session);
    }
  }

  std::map<std::string_view, const parser::BfdInstance *> by_name;
  std::map<base::IpAddress, const parser::BfdInstance *> by_neighbour;
};

/// A cluster before it is divided.
struct UndividedCluster {
  std::vector<std::string> names;
  std::vector<Sessions> sessions;
  std::vector<vrrp::Plan> plans;
  std::vector<VirtualRouter> routers{};
};

std::size_t index_in(const parser::Config &config, const parser::VrrpInstance &instance) {
  return static_cast<std::size_t>(&instance - config.instances.data());
}

UndividedCluster undivided_cluster(const parser::Cluster &cluster) {
  UndividedCluster whole;
  for (const auto *node : cluster.nodes) {
    whole.names.push_back(node->name());
    whole.sessions.emplace_back(node->config());
    whole.plans.push_back(plan_of(node->config()));
  }
  for (const auto &members : cluster.routers) {
    auto &router = whole.routers.emplace_back();
    for (const auto &member : members) {
      const auto node = static_cast<std::size_t>(std::ranges::find(cluster.nodes, member.node) - cluster.nodes.begin());
      router.push_back({node, index_in(member.node->config(), *member.instance)});
    }
    std::ranges::sort(router);
  }
  return whole;
}

UndividedCluster single_node_cluster(const parser::NodeFile &file) {
  UndividedCluster whole{
      .names = {file.name}, .sessions = {Sessions{file.loaded->config}}, .plans = {plan_of(file.loaded->config)}};
  for (std::size_t at = 0; at < whole.plans.front().instances.size(); ++at) whole.routers.push_back({{0, at}});
  return whole;
}

/// Groups the virtual routers that a sync group on any node ties together.
parser::DisjointSets ties(const UndividedCluster &whole) {
  parser::DisjointSets ties{whole.routers.size()};
  std::map<InstanceRef, std::size_t> router_of;
  for (std::size_t at = 0; at < whole.routers.size(); ++at)
    for (const auto &ref : whole.routers[at]) router_of.emplace(ref, at);
  for (std::size_t node = 0; node < whole.plans.size(); ++node)
    for (const auto &group : whole.plans[node].groups)
      for (const auto member : group.members) {
        const auto first = router_of.find({node, group.members.front()});
        const auto other = router_of.find({node, member});
        if (first != router_of.end() && other != router_of.end()) ties.join(first->second, other->second);
      }
  return ties;
}

// Source addresses.

/// Returns the addresses by which an instance knows other nodes: its unicast peers and its node's BFD neighbours.
std::vector<base::IpAddress> known_addresses(const ClusterPlan &plan, const InstanceRef &ref) {
  std::vector<base::IpAddress> known;
  for (const auto &peer : plan.instance(ref).peers) known.push_back(peer.address);
  for (const auto &session : plan.nodes[ref.node].plan.trackers.sessions) known.push_back(session.neighbor);
  return known;
}

/// Returns an address that belongs to no network. A higher `rank` gives a higher address.
base::IpAddress placeholder(base::Family family, std::size_t rank) {
  std::array<std::byte, 16> bytes{};
  const bool ipv4 = family == base::Family::ipv4;
  bytes[0] = ipv4 ? std::byte{240} : std::byte{0xfe};
  bytes[1] = ipv4 ? std::byte{0} : std::byte{0x80};
  bytes[base::address_size(family) - 1] = static_cast<std::byte>(rank + 1);
  return {family, bytes};
}

/// Returns an address that another node knows and this one does not, or a placeholder if there is none.
base::IpAddress guess_source(const ClusterPlan &plan, const VirtualRouter &router, const InstanceRef &ref,
                             std::set<base::IpAddress> excluded) {
  const auto family = plan.instance(ref).family;
  excluded.insert_range(known_addresses(plan, ref));
  for (const auto &other : router)
    for (const auto &address : known_addresses(plan, other))
      if (address.family() == family && !excluded.contains(address)) return address;
  return placeholder(family, ref.node);
}

void assign_sources(ClusterPlan &plan, const VirtualRouter &router) {
  std::set<base::IpAddress> taken;
  for (const auto &ref : router)
    if (const auto &source = plan.instance(ref).source) taken.insert(*source);
  for (const auto &ref : router) {
    const auto &configured = plan.instance(ref).source;
    const auto source = configured ? *configured : guess_source(plan, router, ref, taken);
    taken.insert(source);
    plan.nodes[ref.node].sources[ref.instance] = source;
  }
}

// BFD sessions.

const parser::BfdInstance *session_with(const Sessions &sessions, const std::vector<base::IpAddress> &addresses) {
  for (const auto &address : addresses)
    if (const auto found = sessions.by_neighbour.find(address); found != sessions.by_neighbour.end())
      return found->second;
  return nullptr;
}

/// The detection time is the neighbour's multiplier times the slower of both intervals (RFC 5880, 6.8.4). A neighbour
/// that is in no file is assumed to have our settings.
Session session(const UndividedCluster &whole, const ClusterPlan &plan, std::size_t node,
                const vrrp::SessionPlan &planned) {
  Session session{.name = planned.name, .node = std::nullopt};
  for (std::size_t other = 0; other < plan.nodes.size(); ++other) {
    const auto &addresses = plan.nodes[other].sources;
    if (other != node && std::ranges::contains(addresses, planned.neighbor)) session.node = other;
  }
  const auto found = whole.sessions[node].by_name.find(planned.name);
  if (found == whole.sessions[node].by_name.end()) return session;
  const auto &own = *found->second;
  const auto *end = session.node ? session_with(whole.sessions[*session.node], plan.nodes[node].sources) : nullptr;
  const auto &other = end == nullptr ? own : *end;
  session.interval = std::max(own.min_rx, other.min_tx);
  session.detection = session.interval * other.multiplier;
  session.set_up = std::max(own.idle_tx, other.idle_tx);
  return session;
}

// Parts of a cluster.

void find_receivers(ClusterPlan &plan) {
  const auto speaker = [&](const InstanceRef &ref) {
    return vrrp::AdvertEndpoint{plan.instance(ref), plan.nodes[ref.node].sources[ref.instance]};
  };
  plan.receivers.resize(plan.nodes.size());
  for (auto [receivers, node] : std::views::zip(plan.receivers, plan.nodes))
    receivers.resize(node.plan.instances.size());
  for (const auto &router : plan.routers)
    for (const auto &from : router)
      for (const auto &to : router)
        if (from != to && accepts_adverts_of(speaker(to), speaker(from)) && !is_foreign_to(speaker(to), speaker(from)))
          plan.receivers[from.node][from.instance].push_back(to);
}

// Excerpts.

template <class Tracker>
std::map<std::string_view, std::size_t> index_by_name(const std::vector<Tracker> &trackers) {
  std::map<std::string_view, std::size_t> indexes;
  for (std::size_t index = 0; index < trackers.size(); ++index) indexes.emplace(trackers[index].name, index);
  return indexes;
}

/// Returns the trackers of that kind that some instance of `part` uses, in their order.
template <class Tracker>
std::vector<Tracker> used_trackers(const std::vector<Tracker> &trackers,
                                   const std::map<std::string_view, std::size_t> &indexes, const vrrp::Plan &part,
                                   vrrp::TrackKind kind) {
  std::set<std::size_t> used;
  for (const auto &instance : part.instances)
    for (const auto &track : instance.trackers_of(kind))
      if (const auto found = indexes.find(track.name); found != indexes.end()) used.insert(found->second);
  return used | std::views::transform([&](std::size_t index) { return trackers[index]; }) |
         std::ranges::to<std::vector>();
}

vrrp::GroupPlan group_excerpt(const vrrp::GroupPlan &group, std::span<const std::size_t> instances) {
  auto kept = group;
  kept.members.clear();
  for (const auto member : group.members)
    if (const auto found = std::ranges::lower_bound(instances, member); found != instances.end() && *found == member)
      kept.members.push_back(static_cast<std::size_t>(found - instances.begin()));
  return kept;
}

/// Cuts the plan of some instances out of a node's plan, in time that does not depend on the size of the rest.
class PlanIndex {
 public:
  /// `plan` must outlive the index.
  explicit PlanIndex(const vrrp::Plan &plan)
      : plan_{&plan},
        scripts_{index_by_name(plan.scripts)},
        processes_{index_by_name(plan.trackers.processes)},
        sessions_{index_by_name(plan.trackers.sessions)} {
    for (std::size_t group = 0; group < plan.groups.size(); ++group)
      for (const auto member : plan.groups[group].members) groups_.emplace(member, group);
  }

  /// Returns a plan with only these instances, their sync groups and their trackers. `instances` are ascending
  /// indexes. An instance with `fast_takeover` depends on every BFD session, whether it tracks it or not.
  vrrp::Plan excerpt(std::span<const std::size_t> instances) const {
    using vrrp::InstancePlan;
    using vrrp::TrackKind;
    const auto &trackers = plan_->trackers;
    vrrp::Plan part;
    part.has_notify_fifo = plan_->has_notify_fifo;
    part.notifies = plan_->notifies;
    part.startup_delay = plan_->startup_delay;
    part.fast_failover = plan_->fast_failover;
    part.trackers.delays = trackers.delays;
    std::set<std::size_t> groups;
    for (const auto index : instances) {
      part.instances.push_back(plan_->instances[index]);
      if (const auto group = groups_.find(index); group != groups_.end()) groups.insert(group->second);
    }
    for (const auto group : groups) part.groups.push_back(group_excerpt(plan_->groups[group], instances));
    part.scripts = used_trackers(plan_->scripts, scripts_, part, TrackKind::script);
    part.trackers.processes = used_trackers(trackers.processes, processes_, part, TrackKind::process);
    if (std::ranges::any_of(part.instances, [](const InstancePlan &instance) { return instance.fast_takeover; }))
      part.trackers.sessions = trackers.sessions;
    else
      part.trackers.sessions = used_trackers(trackers.sessions, sessions_, part, TrackKind::bfd);
    return part;
  }

 private:
  using Indexes = std::map<std::string_view, std::size_t>;

  const vrrp::Plan *plan_;
  Indexes scripts_;
  Indexes processes_;
  Indexes sessions_;
  /// The index of each instance's sync group, if it has one.
  std::map<std::size_t, std::size_t> groups_;
};

/// Returns a cluster of these virtual routers alone. Names, sources, sessions and receivers are left to the caller.
ClusterPlan excerpt(std::span<const PlanIndex> nodes, const std::vector<VirtualRouter> &routers) {
  ClusterPlan plan;
  std::vector<std::vector<std::size_t>> kept(nodes.size());
  for (const auto &router : routers)
    for (const auto &ref : router) kept[ref.node].push_back(ref.instance);
  for (std::size_t node = 0; node < nodes.size(); ++node) {
    std::ranges::sort(kept[node]);
    plan.nodes.push_back({.name = {}, .plan = nodes[node].excerpt(kept[node])});
    plan.nodes.back().sources.resize(kept[node].size());
  }
  plan.routers = routers;
  for (auto &router : plan.routers)
    for (auto &[node, instance] : router)
      instance = static_cast<std::size_t>(std::ranges::lower_bound(kept[node], instance) - kept[node].begin());
  return plan;
}

ClusterPlan part_of(const UndividedCluster &whole, std::span<const PlanIndex> nodes,
                    const std::vector<VirtualRouter> &routers) {
  auto plan = excerpt(nodes, routers);
  // The first virtual router is the one that is shown.
  std::ranges::stable_partition(plan.routers, [&plan](const VirtualRouter &one) { return plan.has_vips(one); });
  for (const auto &router : plan.routers) assign_sources(plan, router);
  for (std::size_t node = 0; node < nodes.size(); ++node) {
    plan.nodes[node].name = whole.names[node];
    for (const auto &planned : plan.nodes[node].plan.trackers.sessions) {
      auto one = session(whole, plan, node, planned);
      const auto is_tracking = [&](const auto &instance) { return instance.tracks(vrrp::TrackKind::bfd, one.name); };
      if (one.node || std::ranges::any_of(plan.nodes[node].plan.instances, is_tracking))
        plan.nodes[node].sessions.push_back(std::move(one));
    }
  }
  find_receivers(plan);
  return plan;
}

std::vector<ClusterPlan> divide(const UndividedCluster &whole) {
  std::map<std::size_t, std::vector<VirtualRouter>> parts;
  const auto home = ties(whole);
  for (std::size_t at = 0; at < whole.routers.size(); ++at) parts[home.of(at)].push_back(whole.routers[at]);
  const std::vector<PlanIndex> nodes(whole.plans.begin(), whole.plans.end());
  const auto plan_part = [&](const auto &routers) { return part_of(whole, nodes, routers); };
  return parts | std::views::values | std::views::transform(plan_part) | std::ranges::to<std::vector>();
}

}  // namespace

bool ClusterPlan::has_vips(const VirtualRouter &router) const {
  return std::ranges::any_of(router, [this](const InstanceRef &ref) { return !instance(ref).vip_use.without_vip; });
}

std::vector<ClusterPlan> cluster_plans(std::span<const parser::NodeFile> files) {
  if (files.size() == 1) return divide(single_node_cluster(files.front()));
  std::vector<parser::Node> nodes;
  for (const auto &file : files) nodes.emplace_back(file, 0);
  std::vector<ClusterPlan> plans;
  for (const auto &cluster : parser::find_clusters(nodes))
    plans.append_range(divide(undivided_cluster(cluster)) | std::views::as_rvalue);
  return plans;
}

ClusterPlan with_routers(const ClusterPlan &plan, const std::vector<VirtualRouter> &routers) {
  std::vector<PlanIndex> nodes;
  nodes.reserve(plan.nodes.size());
  for (const auto &node : plan.nodes) nodes.emplace_back(node.plan);
  auto part = excerpt(nodes, routers);
  for (std::size_t node = 0; node < nodes.size(); ++node) {
    part.nodes[node].name = plan.nodes[node].name;
    part.nodes[node].sessions = plan.nodes[node].sessions;
  }
  for (const auto &[router, renumbered] : std::views::zip(routers, part.routers))
    for (const auto &[from, to] : std::views::zip(router, renumbered))
      part.nodes[to.node].sources[to.instance] = plan.nodes[from.node].sources[from.instance];
  find_receivers(part);
  return part;
}

ClusterPlan with_highest_address(ClusterPlan plan, std::size_t node) {
  for (auto &source : plan.nodes[node].sources)
    if (source == placeholder(source.family(), node)) source = placeholder(source.family(), plan.nodes.size());
  return plan;
}

std::set<std::string> links_of(const vrrp::Plan &plan) {
  std::set<std::string> links;
  for (const auto &instance : plan.instances) links.insert(instance.base_interface.text());
  return links;
}

}  // namespace sempervivum::simulation
