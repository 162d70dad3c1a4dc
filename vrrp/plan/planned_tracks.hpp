/// Combines the trackers of an instance with those of its sync group, and decides which weights apply.
///
/// The priority of an address owner never changes. In a sync group, different priorities would split the members, so
/// weights need sync_group_tracking_weight; only the weight of an interface applies without it. Where a weight is not
/// allowed, a file with the default weight is tracked with weight 0, so that a non-zero value is a fault. Any other
/// weighted tracker is ignored.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "parser/model/model.hpp"
#include "vrrp/plan/track_kind.hpp"

namespace sempervivum::vrrp {

/// One line of a track_ block.
struct TrackRule {
  TrackKind kind = TrackKind::script;
  std::string name;
  /// The range is -253..253 (bfd, script, interface, process) or -254..254 (file). With 0 a failure is a fault.
  int weight = 0;
  bool reverse = false;
  /// No weight is configured, so a file has the default of 1. Only effective_tracks() uses it.
  bool default_weight = false;

  bool operator==(const TrackRule &) const = default;
};

/// The conditions that decide whether weights are allowed.
struct TrackScope {
  bool in_group = false;
  /// sync_group_tracking_weight of the group.
  bool group_weights = false;
  /// The instance has priority 255.
  bool owner = false;
  /// A member of the group has priority 255.
  bool group_has_owner = false;
};

/// A rule that was changed or left out, for one log line.
struct TrackRemark {
  TrackRule rule;
  /// The rule is left out. Otherwise it is tracked with weight 0.
  bool ignored = false;

  bool operator==(const TrackRemark &) const = default;
};

struct EffectiveTracks {
  std::vector<TrackRule> rules;
  std::vector<TrackRemark> remarks;
};

/// Returns the instance's rules in their order, then the group's. An object that both track gets one rule, with the
/// group's weight unless the instance's is 0.
EffectiveTracks effective_tracks(std::span<const TrackRule> own, std::span<const TrackRule> group,
                                 const TrackScope &scope);

/// Maps instances to sync groups. An instance belongs to the first group that names it.
class GroupMembership {
 public:
  explicit GroupMembership(const parser::Config &config);

  /// Returns null if the instance is in no group.
  const parser::SyncGroup *of(const parser::VrrpInstance &instance) const;
  /// Indices into the configuration's instances, in the order of the group's list.
  const std::vector<std::size_t> &members(const parser::SyncGroup &group) const;
  /// Returns whether a member has priority 255.
  bool has_owner(const parser::SyncGroup &group) const;

 private:
  struct Members {
    std::vector<std::size_t> members;
    bool has_owner = false;
  };
  std::map<std::string_view, const parser::SyncGroup *> membership_;
  std::map<const parser::SyncGroup *, Members> members_;
};

struct PlannedTracks {
  std::vector<TrackRule> rules;
  /// Log messages, in keepalived's wording, for the rules that were changed or left out.
  std::vector<std::string> remarks;
  /// The names of the trackers that were left out.
  std::vector<std::string> dropped;
};

/// A weight on the tracking line overrides that of the tracked object. The instance's own interface is left out,
/// because it is tracked anyway unless dont_track_primary is set.
PlannedTracks planned_tracks(const parser::Config &config, const GroupMembership &membership,
                             const parser::VrrpInstance &instance);

}  // namespace sempervivum::vrrp
