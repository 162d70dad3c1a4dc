/// Decides in which order the nodes of a cluster are reloaded, and whether that order protects the VIPs. Pure.
///
/// An edit can harm in two ways. If it changes the adverts, nodes with different files are both master, so all must
/// change together. If it changes a check, the check may fail everywhere, so one node must try it first.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/describe.hpp"
#include "daemon/ctl/control/reload_outcome.hpp"

namespace sempervivum::ctl {

/// The names are JSON values.
BOOST_DEFINE_FIXED_ENUM_CLASS(ReloadMode, std::uint8_t, one_by_one, together)

struct ReloadOrder {
  ReloadMode mode = ReloadMode::one_by_one;
  /// Each step has the indices of the nodes that are reloaded at the same time.
  std::vector<std::vector<std::size_t>> steps{};

  bool operator==(const ReloadOrder &) const = default;
};

/// One by one, the node that is master of the fewest instances comes first. Among equals, a node that runs its file
/// already comes first, and then the one with the lowest priorities, so that the next master keeps its file longest.
ReloadOrder choose_order(std::span<const PlannedReload> nodes);

/// A reason why no order protects the VIPs.
struct ReloadRisk {
  enum class Kind : std::uint8_t {
    /// The edit changes the adverts, and also a check.
    mixed_edit,
    /// The edit changes the adverts, and the dry run foretells a fault or a lost quorum.
    would_fail,
    /// The edit changes the adverts of an instance whose master or unicast peer is none of the nodes.
    unnamed_node,
    /// The dry run foretells a fault of a master, and no other node could take over its VIPs.
    last_holder,
  };
  Kind kind = Kind::mixed_edit;
  std::size_t node = 0;
  /// The name of the check, the failure that is foretold, or the unnamed address.
  std::string subject{};

  bool operator==(const ReloadRisk &) const = default;
};

/// While all instances are in FAULT on all nodes, an edit of both kinds can lose no VIP, and is probably the repair.
std::optional<ReloadRisk> find_risk(std::span<const PlannedReload> nodes);

/// Returns the unicast peers that the edit removes, and that are none of the nodes. One that still runs would become a
/// second master.
std::vector<base::IpAddress> retired_peers(std::span<const PlannedReload> nodes);

/// Returns whether the node's file differs from what it runs.
bool has_edit(const PlannedReload &node);

/// Returns the checks that the edit changes on any node. A node that has been reloaded by itself may run them already.
daemon::ChangedChecks changed_checks(std::span<const PlannedReload> nodes);

/// Returns the time within which a node that misses the changed adverts is found to be a second master; 0 if no adverts
/// change.
base::Duration second_master_watch_time(std::span<const PlannedReload> nodes);

/// Returns the seconds for which VIPs are away because their instances begin anew on all nodes; nothing if none do.
std::optional<double> election_time(std::span<const PlannedReload> nodes);

}  // namespace sempervivum::ctl
