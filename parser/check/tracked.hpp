/// What an instance tracks, its own lines and those of its sync group, and what each does to its priority.
///
/// A weight above 0 is added while the tracked object is well, one below 0 while it is not; `reverse` turns
/// the sign round. Weight 0 means that a failure is a fault, which gives the address up at once.
///
///     const TrackedObjects objects{config};
///     const PriorityRange range{instance, objects.of(instance)};
///     range.highest();                    // 202: priority 200 and weight 2
///     range.without(range.tracked()[0]);  // 200: what is left when that one fails
#pragma once

#include <cstdint>
#include <map>
#include <string_view>
#include <vector>

#include "parser/model/model.hpp"
#include "parser/schema/places.hpp"

namespace sempervivum::parser {

/// By the name of the tracked object.
using Weights = std::map<std::string_view, Weight>;

/// What the tracked objects weigh where a line of track_* does not say.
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
  /// As it counts: 0 as well where priorities never change.
  Weight weight;
  /// Whether it only counts as 0, for what is written has no effect.
  bool ignored = false;
  /// Whether the daemon does not track it at all, because it has a weight where none may count.
  bool dropped = false;

  std::string_view name() const { return line->name; }
  /// What its failure takes from the priority, 0 or more. Not known of a file, whose number counts.
  int loss() const;
  /// What it adds while it is well.
  int bonus() const;
  /// "chk_http fails", "eth1 is down"
  std::string failure() const;
};

/// Every kind of line, with the weights that its objects have by themselves.
template <class Tracker, class Visit>
void for_each_track(const Tracker &tracker, const DefaultWeights &defaults, Visit visit) {
  static const Weights none;
  using enum Tracked::Kind;
  const auto look = [&](Tracked::Kind kind, const std::vector<Track> &tracks, const Weights &weights) {
    for (const auto &track : tracks) visit(Tracked{.kind = kind, .line = &track, .weight = weight_of(track, weights)});
  };
  look(script, tracker.track_script, defaults.scripts);
  look(process, tracker.track_process, defaults.processes);
  look(file, tracker.track_file, defaults.files);
  look(session, tracker.track_bfd, defaults.sessions);
  look(interface, tracker.track_interface, none);
}

class TrackedObjects {
 public:
  explicit TrackedObjects(const Config &config);

  /// Without the instance's own interface, which is followed anyway.
  std::vector<Tracked> of(const VrrpInstance &instance) const;

 private:
  DefaultWeights defaults_;
  std::map<std::string_view, const SyncGroup *> groups_;
};

/// Where a weight is written: on the line that tracks, or else at the object; that line if it is nowhere.
SourceSpan place_of_weight(const Tracked &tracked, const Config &config, const Places &places);

/// The priorities an instance may have, within 1..254; 255 never changes.
class PriorityRange {
 public:
  PriorityRange(const VrrpInstance &instance, std::vector<Tracked> tracked);

  const std::vector<Tracked> &tracked() const { return tracked_; }
  int base() const { return base_; }
  /// While all that is tracked is well.
  int highest() const { return limited(sum()); }
  /// The same without limits: what is above 254 has to be lost first.
  int sum() const { return base_ + bonus_; }
  /// When one has failed.
  int without(const Tracked &failed) const { return limited(sum() - failed.loss()); }
  /// If one had no weight.
  int apart_from(const Tracked &one) const { return limited(sum() - one.bonus()); }
  /// When all have failed.
  int lowest() const;

 private:
  int limited(int priority) const;

  int base_;
  int bonus_ = 0;
  std::vector<Tracked> tracked_;
};

}  // namespace sempervivum::parser
