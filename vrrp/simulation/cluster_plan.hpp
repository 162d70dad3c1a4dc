/// What of a cluster's files stays the same however often it is simulated: who runs what, and who hears whom.
///
///     const auto plans = cluster_plans(nodes);  // parser::NodeFile, loaded without the host's facts
///     Cluster cluster{plans.front()};
///
/// Virtual routers that do not touch each other are plans of their own: those of different sync groups.
///
/// Who hears whom is found with the daemon's own codec: an advert of each instance is encoded, and whoever
/// would use it hears the instance. So files that do not match make two masters here as well.
#pragma once

#include <cstddef>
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
  /// Whose end it tells; none: it leads out of the cluster, to one that is always there.
  std::optional<std::size_t> node;
  /// From the last packet until it is noticed that none comes, and between two packets.
  base::Duration detection{0};
  base::Duration interval{0};
  /// Until a session is up again.
  base::Duration set_up{0};

  bool operator==(const Session &) const = default;
};

struct NodePlan {
  std::string name;
  vrrp::Plan plan;
  /// Where the adverts of each instance come from; made up where no file says it.
  std::vector<base::IpAddress> sources{};
  std::vector<Session> sessions{};
};

/// An instance on a node.
struct Place {
  std::size_t node = 0;
  std::size_t instance = 0;

  auto operator<=>(const Place &) const = default;
};

/// Its instances, at most one on each node, in the order of the nodes.
using VirtualRouter = std::vector<Place>;

struct ClusterPlan {
  std::vector<NodePlan> nodes;
  std::vector<VirtualRouter> routers;
  /// By node and instance: who hears its adverts.
  std::vector<std::vector<std::vector<Place>>> receivers;

  const vrrp::InstancePlan &instance(const Place &place) const {
    return nodes[place.node].plan.instances[place.instance];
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
