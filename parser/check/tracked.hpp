/// The objects that an instance and its sync group track, and the effect of each on the instance's priority.
///
/// A positive weight is added while the tracked object is up, and a negative one while it is down; `reverse` inverts
/// the sign. With weight 0 a failure puts the instance into FAULT state, which releases the VIPs at once.
///
///     const TrackedObjects objects{config};
///     const PriorityRange range{instance, objects.of(instance)};
///     range.highest();                    // 202: priority 200 and weight 2
///     range.without(range.tracked()[0]);  // 200: the priority when that object fails
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <string_view>
#include <vector>

#include "parser/model/model.hpp"
#include "parser/schema/setting_locator.hpp"

namespace sempervivum::parser {

/// The largest magnitude of a weight; a greater one is clamped.
inline constexpr int max_track_weight = 253;

/// A preempt_delay up to this long is part of an ordinary failover.
inline constexpr std::chrono::seconds max_ordinary_preempt_delay{10};

/// Keyed by the name of the tracked object.
using Weights = std::map<std::string_view, Weight>;

/// The weights that apply when a track_* line gives none.
struct DefaultWeights {
  Weights scripts;
  Weights processes;
  Weights sessions;
  Weights files;

  explicit DefaultWeights(const Config &config);
};

Weight weight_of(const Track &track, const Weights &defaults);

struct Tracked {
  enum class Kind : std::uint8_t { script, process, file, session, interface };
  Kind kind = Kind::script;
  const Track *line = nullptr;
  /// The effective weight, which is 0 where the priority never changes.
  Weight weight;
  /// Whether a configured weight was replaced by 0.
  bool ignored = false;
  /// Whether the daemon does not track the object at all, because it has a weight where none is allowed.
  bool dropped = false;

  std::string_view name() const { return line->name; }
  /// Returns how much a failure lowers the priority. It is 0 for a file, whose effect depends on its content.
  int loss() const;
  /// Returns how much the object raises the priority while it is up.
  int bonus() const;
  /// "chk_http fails", "eth1 is down"
  std::string failure() const;
};

/// Visits each track_* line of an instance or sync group, with its own or its object's weight.
template <class Tracker, class Visit>
void for_each_track(const Tracker &tracker, const DefaultWeights &defaults, Visit visit) {
  static const Weights none;
  using enum Tracked::Kind;
  const auto visit_all = [&](Tracked::Kind kind, const std::vector<Track> &tracks, const Weights &weights) {
    for (const auto &track : tracks) visit(Tracked{.kind = kind, .line = &track, .weight = weight_of(track, weights)});
  };
  visit_all(script, tracker.track_script, defaults.scripts);
  visit_all(process, tracker.track_process, defaults.processes);
  visit_all(file, tracker.track_file, defaults.files);
  visit_all(session, tracker.track_bfd, defaults.sessions);
  visit_all(interface, tracker.track_interface, none);
}

class TrackedObjects {
 public:
  explicit TrackedObjects(const Config &config);

  /// Omits the instance's own interface, which is always tracked.
  std::vector<Tracked> of(const VrrpInstance &instance) const;

 private:
  DefaultWeights defaults_;
  std::map<std::string_view, const SyncGroup *> groups_;
};

/// Returns the location of a weight: on the track line, or else in the object's block. Falls back to the track line.
SourceSpan weight_span(const Tracked &tracked, const Config &config, const SettingLocator &places);

/// The priorities that an instance can have, within 1..254. Priority 255 never changes.
class PriorityRange {
 public:
  PriorityRange(const VrrpInstance &instance, std::vector<Tracked> tracked);

  const std::vector<Tracked> &tracked() const { return tracked_; }
  int base() const { return base_; }
  /// The priority while all tracked objects are up.
  int highest() const { return limited(sum()); }
  /// The same before clamping. A failure must use up any excess above 254 before it lowers the priority.
  int sum() const { return base_ + bonus_; }
  /// The priority when one object has failed.
  int without(const Tracked &failed) const { return limited(sum() - failed.loss()); }
  /// The priority if one object had no weight.
  int without_weight_of(const Tracked &one) const { return limited(sum() - one.bonus()); }
  /// The priority when all objects have failed.
  int lowest() const;

 private:
  int limited(int priority) const;

  int base_;
  int bonus_ = 0;
  std::vector<Tracked> tracked_;
};

/// Returns the names in the track_script lists of all instances and sync groups.
std::set<std::string_view> tracked_script_names(const Config &config);

/// Returns the commands of the vrrp_script blocks that never run: nothing tracks them, or an earlier block has their
/// name.
std::set<const Command *> untracked_commands(const Config &config);

}  // namespace sempervivum::parser
