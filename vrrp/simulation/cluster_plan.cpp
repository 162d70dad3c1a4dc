#include "vrrp/simulation/cluster_plan.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "parser/cluster_nodes.hpp"
#include "vrrp/simulation/hearing.hpp"
#include "vrrp/simulation/node.hpp"

namespace sempervivum::simulation {
namespace {

/// A cluster before it is divided.
struct Whole {
  std::vector<std::string> names;
  std::vector<const parser::Config *> configs;
  std::vector<vrrp::Plan> plans;
  std::vector<VirtualRouter> routers{};

  const vrrp::InstancePlan &instance(const Place &place) const { return plans[place.node].instances[place.instance]; }
};

std::size_t place_in(const parser::Config &config, const parser::VrrpInstance &instance) {
  return static_cast<std::size_t>(&instance - config.instances.data());
}

Whole to_whole(const parser::Cluster &cluster) {
  Whole whole;
  for (const auto *node : cluster.nodes) {
    whole.names.push_back(node->name());
    whole.configs.push_back(&node->config());
    whole.plans.push_back(plan_of(node->config()));
  }
  for (const auto &members : cluster.routers) {
    auto &router = whole.routers.emplace_back();
    for (const auto &member : members) {
      const auto node = static_cast<std::size_t>(std::ranges::find(cluster.nodes, member.node) - cluster.nodes.begin());
      router.push_back({node, place_in(member.node->config(), *member.instance)});
    }
    std::ranges::sort(router);
  }
  return whole;
}

Whole lone(const parser::NodeFile &file) {
  Whole whole{.names = {file.name}, .configs = {&file.loaded->config}, .plans = {plan_of(file.loaded->config)}};
  for (std::size_t at = 0; at < whole.plans.front().instances.size(); ++at) whole.routers.push_back({{0, at}});
  return whole;
}

/// Which routers move together, by the first of them: sync groups tie them on any node.
parser::Groups ties(const Whole &whole) {
  parser::Groups ties{whole.routers.size()};
  std::map<Place, std::size_t> router_of;
  for (std::size_t at = 0; at < whole.routers.size(); ++at)
    for (const auto &place : whole.routers[at]) router_of.emplace(place, at);
  for (std::size_t node = 0; node < whole.plans.size(); ++node)
    for (const auto &group : whole.plans[node].groups)
      for (const auto member : group.members) {
        const auto first = router_of.find({node, group.members.front()});
        const auto other = router_of.find({node, member});
        if (first != router_of.end() && other != router_of.end()) ties.join(first->second, other->second);
      }
  return ties;
}

// Whose address is whose.

/// Addresses by which a node knows others: unicast peers and BFD neighbours.
std::vector<base::IpAddress> acquaintances(const Whole &whole, const Place &place) {
  std::vector<base::IpAddress> known;
  for (const auto &peer : whole.instance(place).peers) known.push_back(peer.address);
  for (const auto &session : whole.plans[place.node].trackers.sessions) known.push_back(session.neighbor);
  return known;
}

/// Of no network; later nodes have higher ones.
base::IpAddress made_up(base::Family family, std::size_t node) {
  std::array<std::byte, 16> bytes{};
  const bool ipv4 = family == base::Family::ipv4;
  bytes[0] = ipv4 ? std::byte{240} : std::byte{0xfe};
  bytes[1] = ipv4 ? std::byte{0} : std::byte{0x80};
  bytes[base::address_size(family) - 1] = static_cast<std::byte>(node + 1);
  return {family, bytes};
}

/// What the file says; else an address by which others know a node, and that is nobody else's.
std::map<Place, base::IpAddress> sources(const Whole &whole, const VirtualRouter &router) {
  std::map<Place, base::IpAddress> found;
  std::set<base::IpAddress> taken;
  for (const auto &place : router)
    if (const auto &source = whole.instance(place).source) found.emplace(place, *source), taken.insert(*source);
  for (const auto &place : router) {
    if (found.contains(place)) continue;
    const auto own = acquaintances(whole, place);
    auto source = made_up(whole.instance(place).family, place.node);
    for (const auto &other : router)
      for (const auto &address : other == place ? std::vector<base::IpAddress>{} : acquaintances(whole, other))
        if (source.family() == address.family() && !taken.contains(address) && !taken.contains(source) &&
            std::ranges::find(own, address) == own.end() && source == made_up(source.family(), place.node))
          source = address;
    taken.insert(source);
    found.emplace(place, source);
  }
  return found;
}

// One part of it.

/// The same plan with some of its instances, in their order, and what these need.
vrrp::Plan excerpt(const vrrp::Plan &plan, const std::vector<std::size_t> &instances) {
  vrrp::Plan part;
  part.trackers = plan.trackers;
  part.tells_fifos = plan.tells_fifos;
  part.startup_delay = plan.startup_delay;
  for (const auto at : instances) part.instances.push_back(plan.instances[at]);
  for (const auto &script : plan.scripts)
    if (std::ranges::any_of(part.instances,
                            [&](const auto &one) { return one.tracks(vrrp::TrackKind::script, script.name); }))
      part.scripts.push_back(script);
  for (const auto &group : plan.groups) {
    if (std::ranges::find(instances, group.members.front()) == instances.end()) continue;
    auto &kept = part.groups.emplace_back(group);
    for (auto &member : kept.members)
      member = static_cast<std::size_t>(std::ranges::find(instances, member) - instances.begin());
  }
  return part;
}

const parser::BfdInstance *session_with(const parser::Config &config, const std::vector<base::IpAddress> &addresses) {
  const auto leads_there = [&](const parser::BfdInstance &one) {
    return one.neighbor_ip && std::ranges::find(addresses, *one.neighbor_ip) != addresses.end();
  };
  const auto found = std::ranges::find_if(config.bfd_instances, leads_there);
  return found == config.bfd_instances.end() ? nullptr : &*found;
}

/// RFC 5880, 6.8.4: as many as the other end says, at the slower of both paces. One that is in no file has ours.
Session session(const Whole &whole, const ClusterPlan &plan, std::size_t node, const vrrp::SessionPlan &planned) {
  Session session{.name = planned.name, .node = std::nullopt};
  for (std::size_t other = 0; other < plan.nodes.size(); ++other) {
    const auto &addresses = plan.nodes[other].sources;
    if (other != node && std::ranges::find(addresses, planned.neighbor) != addresses.end()) session.node = other;
  }
  const auto &own = whole.configs[node]->bfd_instances;
  const auto configured = std::ranges::find(own, planned.name, &parser::BfdInstance::name);
  if (configured == own.end()) return session;
  const auto *end = session.node ? session_with(*whole.configs[*session.node], plan.nodes[node].sources) : nullptr;
  const auto &other = end == nullptr ? *configured : *end;
  session.interval = std::max(configured->min_rx, other.min_tx);
  session.detection = session.interval * other.multiplier;
  session.set_up = std::max(configured->idle_tx, other.idle_tx);
  return session;
}

void find_ears(ClusterPlan &plan) {
  const auto speaker = [&](const Place &place) {
    return Speaker{plan.instance(place), plan.nodes[place.node].sources[place.instance]};
  };
  plan.receivers.resize(plan.nodes.size());
  for (std::size_t node = 0; node < plan.nodes.size(); ++node)
    plan.receivers[node].resize(plan.nodes[node].plan.instances.size());
  for (const auto &router : plan.routers)
    for (const auto &from : router)
      for (const auto &to : router)
        if (from != to && hears(speaker(to), speaker(from))) plan.receivers[from.node][from.instance].push_back(to);
}

ClusterPlan part_of(const Whole &whole, const std::vector<VirtualRouter> &routers) {
  ClusterPlan plan;
  std::vector<std::vector<std::size_t>> kept(whole.plans.size());
  std::map<Place, base::IpAddress> all_sources;
  for (const auto &router : routers) {
    all_sources.merge(sources(whole, router));
    for (const auto &place : router) kept[place.node].push_back(place.instance);
  }
  for (std::size_t node = 0; node < whole.plans.size(); ++node) {
    std::ranges::sort(kept[node]);
    auto &one =
        plan.nodes.emplace_back(NodePlan{.name = whole.names[node], .plan = excerpt(whole.plans[node], kept[node])});
    for (const auto instance : kept[node]) one.sources.push_back(all_sources.at({node, instance}));
  }
  for (std::size_t node = 0; node < whole.plans.size(); ++node)
    for (const auto &planned : whole.plans[node].trackers.sessions)
      plan.nodes[node].sessions.push_back(session(whole, plan, node, planned));
  for (auto router : routers) {
    for (auto &place : router)
      place.instance =
          static_cast<std::size_t>(std::ranges::find(kept[place.node], place.instance) - kept[place.node].begin());
    plan.routers.push_back(std::move(router));
  }
  find_ears(plan);
  return plan;
}

std::vector<ClusterPlan> divide(const Whole &whole) {
  std::map<std::size_t, std::vector<VirtualRouter>> parts;
  const auto home = ties(whole);
  for (std::size_t at = 0; at < whole.routers.size(); ++at) parts[home.of(at)].push_back(whole.routers[at]);
  std::vector<ClusterPlan> plans;
  for (const auto &[first, routers] : parts) plans.push_back(part_of(whole, routers));
  return plans;
}

/// Without what makes no difference to who is master when. Who hears whom is compared by itself.
vrrp::InstancePlan essence(const vrrp::InstancePlan &plan) {
  vrrp::InstancePlan kept;
  kept.router = plan.router;
  kept.router.vrid = {};
  kept.fault_without_peer = plan.fault_without_peer && !plan.unicast();
  kept.track_primary = plan.track_primary;
  kept.scripts = plan.scripts;
  kept.interfaces = plan.interfaces;
  kept.files = plan.files;
  kept.processes = plan.processes;
  kept.bfds = plan.bfds;
  kept.fast_takeover = plan.fast_takeover;
  return kept;
}

bool are_alike(const NodePlan &left, const NodePlan &right) {
  const auto same = [](const vrrp::InstancePlan &one, const vrrp::InstancePlan &other) {
    return one.notify.tells_stop() == other.notify.tells_stop() && essence(one) == essence(other);
  };
  const auto same_group = [](const vrrp::GroupPlan &one, const vrrp::GroupPlan &other) {
    return one.members == other.members && one.notify.tells_stop() == other.notify.tells_stop();
  };
  return left.plan.scripts == right.plan.scripts &&
         std::ranges::equal(left.plan.instances, right.plan.instances, same) &&
         std::ranges::equal(left.plan.groups, right.plan.groups, same_group);
}

}  // namespace

std::vector<ClusterPlan> cluster_plans(std::span<const parser::NodeFile> files) {
  if (files.size() == 1) return divide(lone(files.front()));
  std::vector<parser::Node> nodes;
  for (const auto &file : files) nodes.emplace_back(file, 0);
  std::vector<ClusterPlan> plans;
  for (const auto &cluster : parser::find_clusters(nodes))
    for (auto &plan : divide(to_whole(cluster))) plans.push_back(std::move(plan));
  return plans;
}

bool are_alike(const ClusterPlan &left, const ClusterPlan &right) {
  return left.routers == right.routers && left.receivers == right.receivers &&
         std::ranges::equal(left.nodes, right.nodes,
                            [](const NodePlan &one, const NodePlan &other) { return are_alike(one, other); });
}

}  // namespace sempervivum::simulation
