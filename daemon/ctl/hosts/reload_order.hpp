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
    /// A node has become CRITICAL with a file that a healthy node has yet to get, as after a stop of this command.
    critical_node,
    /// The dry run foretells a fault of a master, and no other node could take over its VIPs.
    last_holder,
  };
  Kind kind = Kind::mixed_edit;
  std::size_t node = 0;
  /// The name of the check, the failure that is foretold, the unnamed address, or the text of the critical problem.
  std::string subject{};

  bool operator==(const ReloadRisk &) const = default;
};

/// While all instances are in FAULT on all nodes, an edit of both kinds can lose no VIP, and is probably the repair.
std::optional<ReloadRisk> find_risk(std::span<const PlannedReload> nodes);

/// Returns the instances that this node masters and no other node could take over, if its edit changes a tracker.
std::vector<std::string> instances_without_backup(std::span<const PlannedReload> nodes, std::size_t node);

/// Returns whether the node's file differs from what it runs.
bool has_edit(const PlannedReload &node);

/// Returns the checks to watch after a step: its own changed checks, and those that the later steps will change. An
/// earlier run of the command may have given them to this step's nodes already.
daemon::ChangedChecks checks_to_watch(std::span<const PlannedReload> nodes, const ReloadOrder &order, std::size_t step);

/// Returns the time after which a node that misses the changed adverts has become master; 0 if none change.
base::Duration longest_down_interval(std::span<const PlannedReload> nodes);

}  // namespace sempervivum::ctl
