/// Finds virtual routers that behave identically, so that only one of them has to be simulated.
#pragma once

#include "vrrp/simulation/cluster_plan.hpp"

namespace sempervivum::simulation {

/// Returns whether both clusters behave identically: they differ only in instance names, VIPs, VRIDs and interfaces.
bool are_alike(const ClusterPlan &left, const ClusterPlan &right);

/// Returns the cluster with only the first of those sync group members that differ only in name, VIPs and VRID.
ClusterPlan without_duplicates(const ClusterPlan &plan);

/// Returns the cluster with the virtual routers of only a few of those interfaces that play the same part. The others
/// become NodePlan::omitted_links. An interface that the instances of another one track is always kept.
ClusterPlan without_similar_links(const ClusterPlan &plan);

}  // namespace sempervivum::simulation
