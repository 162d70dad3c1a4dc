/// Which trackers an instance ends up with: its own and its sync group's, as far
/// as weights are allowed.
///
/// An owner's priority never changes, and in a sync group different priorities of
/// the members would tear them apart: there weights need sync_group_tracking_weight.
/// An interface's counts in a group all the same. Of the other weighted trackers a file
/// whose weight is only the default stays with weight 0, where its number is a fault;
/// everything else is ignored.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "parser/model/model.hpp"

namespace sempervivum::vrrp {

enum class TrackKind : std::uint8_t { interface, script, file, process, bfd };
inline constexpr std::size_t track_kind_count = 5;

/// One line of a track_ block.
struct TrackRule {
  TrackKind kind = TrackKind::script;
  std::string name;
  /// -253..253 (bfd, script, interface, process), -254..254 (file); 0: bad is a fault.
  int weight = 0;
  bool reverse = false;
  /// The weight was not written: a file's is 1 then.
  bool default_weight = false;

  bool operator==(const TrackRule &) const = default;
};

/// What decides about weights.
struct TrackScope {
  bool in_group = false;
  /// sync_group_tracking_weight of the group.
  bool group_weights = false;
  /// The instance has priority 255.
  bool owner = false;
  /// Any member of the group has.
  bool group_has_owner = false;
};

/// A rule that was changed or left out, for one log line.
struct TrackRemark {
  TrackRule rule;
  /// Left out; otherwise tracked with weight 0.
  bool ignored = false;

  bool operator==(const TrackRemark &) const = default;
};

struct EffectiveTracks {
  std::vector<TrackRule> rules;
  std::vector<TrackRemark> remarks;
};

/// The instance's rules in their order, then the group's. Where both track one
/// object there is one rule, with the group's weight unless the instance's is 0.
EffectiveTracks effective_tracks(std::span<const TrackRule> own, std::span<const TrackRule> group,
                                 const TrackScope &scope);

/// Who is in which sync group: an instance is in the first one that names it.
class GroupMembership {
 public:
  explicit GroupMembership(const parser::Config &config);

  /// Null if it is in none.
  const parser::SyncGroup *of(const parser::VrrpInstance &instance) const;
  /// Indices into the configuration's instances, in the order of the group's list.
  const std::vector<std::size_t> &members(const parser::SyncGroup &group) const;
  /// Whether a member has priority 255.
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
  /// What was changed or left out, in keepalived's words.
  std::vector<std::string> remarks;
  /// The names of the trackers that were left out.
  std::vector<std::string> dropped;
};

/// A line's own weight outweighs its object's. The own interface is left out
/// unless dont_track_primary: it is tracked anyway.
PlannedTracks planned_tracks(const parser::Config &config, const GroupMembership &membership,
                             const parser::VrrpInstance &instance);

}  // namespace sempervivum::vrrp
