/// The static model of a cluster, built from its files: the instances of each node, and which accept whose adverts.
///
///     const auto plans = cluster_plans(nodes);  // parser::NodeFile, loaded without the host's facts
///     Cluster cluster{plans.front()};
///
/// Independent virtual routers get separate plans; only sync groups tie them together.
///
/// The daemon's own codec determines the receivers: an advert of each instance is encoded, and checked as each peer
/// would check it. So mismatched files cause a split brain in the simulation too.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "parser/cluster/cluster.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::simulation {

/// A BFD session that instances track.
struct Session {
  std::string name;
  /// The node at the other end; empty for a host outside the cluster, which is always up.
  std::optional<std::size_t> node;
  /// The detection time, and the interval between two packets.
  base::Duration detection{0};
  base::Duration interval{0};
  /// The time that the session needs to come up again.
  base::Duration set_up{0};

  bool operator==(const Session &) const = default;
};

struct NodePlan {
  std::string name;
  vrrp::Plan plan;
  /// The source address of each instance's adverts; guessed if no file configures it.
  std::vector<base::IpAddress> sources{};
  std::vector<Session> sessions{};
  /// The interfaces that are not simulated, each with the one that plays the same part (similarity.hpp).
  std::map<std::string, std::string> omitted_links{};
};

/// An instance on a node.
struct InstanceRef {
  std::size_t node = 0;
  std::size_t instance = 0;

  auto operator<=>(const InstanceRef &) const = default;
};

/// The instances of a virtual router, at most one on each node, in the order of the nodes.
using VirtualRouter = std::vector<InstanceRef>;

struct ClusterPlan {
  std::vector<NodePlan> nodes;
  std::vector<VirtualRouter> routers;
  /// The instances that accept the adverts, by sending node and instance.
  std::vector<std::vector<std::vector<InstanceRef>>> receivers;

  /// Returns whether the virtual router has a VIP on any node.
  bool has_vips(const VirtualRouter &router) const;
  const vrrp::InstancePlan &instance(const InstanceRef &ref) const {
    return nodes[ref.node].plan.instances[ref.instance];
  }
};

/// A single file makes a cluster of one node.
std::vector<ClusterPlan> cluster_plans(std::span<const parser::NodeFile> files);

/// Returns the cluster with only these of its virtual routers.
ClusterPlan with_routers(const ClusterPlan &plan, const std::vector<VirtualRouter> &routers);

/// Returns the cluster in which `node` has the highest of the source addresses that no file states.
ClusterPlan with_highest_address(ClusterPlan plan, std::size_t node);

/// Returns the interfaces on which a node sends adverts.
std::set<std::string> links_of(const vrrp::Plan &plan);

}  // namespace sempervivum::simulation
