// Weights that can never change who becomes master.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string>

#include "parser/check/checks.hpp"
#include "parser/check/tracked.hpp"
#include "parser/model/defaults.hpp"

namespace sempervivum::parser {

namespace {

constexpr base::Priority largest_priority{254};
constexpr base::Priority smallest_priority{1};

class WeightCheck {
 public:
  WeightCheck(const VrrpInstance &instance, bool in_group, Diagnostics &diagnostics)
      : instance_{instance}, in_group_{in_group}, diagnostics_{diagnostics} {}

  void run(const DefaultWeights &defaults) {
    constexpr auto said = FindingId::weight_ignored;
    constexpr auto unsaid = FindingId::weight_without_effect;
    for (const auto &track : instance_.track_script) judge(track, weight_of(track, defaults.scripts), said);
    for (const auto &track : instance_.track_process) judge(track, weight_of(track, defaults.processes), unsaid);
    for (const auto &track : instance_.track_bfd) judge(track, weight_of(track, defaults.sessions), said);
    for (const auto &track : instance_.track_interface) judge_interface(track);
    // A file's number may have either sign.
    for (const auto &track : instance_.track_file)
      if (!fixed().empty() && weight_of(track, defaults.files).value != 0) add(said, track, fixed());
  }

 private:
  /// Its weight counts in a group as well.
  void judge_interface(const Track &track) {
    const auto weight = track.weight.value_or(Weight{});
    if (is_owner(instance_) || !in_group_) return judge(track, weight, FindingId::weight_ignored);
    if (weight.value != 0)
      diagnostics_.add(FindingId::weight_ignored, track.span,
                       fmt::format("({}) this weight moves one member of a vrrp_sync_group, and the others stay; "
                                   "say sync_group_tracking_weight if that is meant",
                                   instance_.name));
  }

  /// `when_fixed`: the incumbent speaks of some trackers of an owner or a group, not of others.
  void judge(const Track &track, const Weight &weight, FindingId when_fixed) {
    constexpr auto id = FindingId::weight_without_effect;
    if (weight.value == 0) return;
    const bool raises = (weight.value > 0) != weight.reverse;
    if (!fixed().empty())
      diagnostics_.add(when_fixed, track.span,
                       fmt::format("({}) {} is ignored altogether, because it has a weight: {}", instance_.name,
                                   track.name, fixed()),
                       "set `weight 0`: a failure is a fault then");
    else if (raises && instance_.priority == largest_priority)
      add(id, track, "priority 254 is not raised any further");
    else if (!raises && instance_.priority == smallest_priority)
      add(id, track, "priority 1 is not lowered any further");
  }

  /// Why the priority never changes at all.
  std::string_view fixed() const {
    if (is_owner(instance_)) return "priority 255 never changes";
    if (in_group_) return "members of a vrrp_sync_group have no weights without sync_group_tracking_weight";
    return {};
  }

  void add(FindingId id, const Track &track, std::string_view why) {
    diagnostics_.add(id, track.span, fmt::format("({}) {}, so this weight has no effect", instance_.name, why));
  }

  const VrrpInstance &instance_;
  bool in_group_;
  Diagnostics &diagnostics_;
};

/// With a member that never moves, the group's weights are none: what fails is a fault of all members.
void check_group(const SyncGroup &group, const DefaultWeights &defaults, Diagnostics &diagnostics) {
  for_each_track(group, defaults, [&](const Tracked &tracked) {
    if (tracked.weight.value != 0)
      diagnostics.add(FindingId::weight_ignored, tracked.line->span,
                      fmt::format("({}) has a member of priority 255, so this weight counts as 0: a failure is a "
                                  "fault of the whole group",
                                  group.name));
  });
}

}  // namespace

void check_weights(const Config &config, Diagnostics &diagnostics) {
  std::set<std::string_view> weightless;
  std::set<std::string_view> owners;
  for (const auto &instance : config.instances)
    if (is_owner(instance)) owners.insert(instance.name);
  for (const auto &group : config.sync_groups)
    if (!group.sync_group_tracking_weight)
      for (const auto &member : group.group) weightless.insert(member.name);
  const DefaultWeights defaults{config};
  for (const auto &group : config.sync_groups)
    if (std::ranges::any_of(group.group, [&](const Named &member) { return owners.contains(member.name); }))
      check_group(group, defaults, diagnostics);
  for (const auto &instance : config.instances)
    WeightCheck{instance, weightless.contains(instance.name), diagnostics}.run(defaults);
}

void check_small_weights(const Config &config, const Places &places, Diagnostics &diagnostics) {
  // Masters have 10 more than their backups as a rule; the other custom is 101 beside 100.
  constexpr int usual_distance = 10;
  const TrackedObjects objects{config};
  std::set<std::string_view> told;
  for (const auto &instance : config.instances) {
    const PriorityRange priorities{instance, objects.of(instance)};
    const int loss = priorities.highest() - priorities.lowest();
    const bool usual = loss >= usual_distance || priorities.base() % usual_distance == 1;
    if (instance.state != InitialState::master || loss == 0 || usual) continue;
    const auto &all = priorities.tracked();
    const auto first = std::ranges::find_if(all, [](const Tracked &tracked) { return tracked.loss() > 0; });
    if (!told.insert(first->name()).second) continue;
    diagnostics.add(
        FindingId::small_weight, place_of_weight(*first, config, places),
        fmt::format("when {}, priority goes from {} to {}: the addresses move only if another node is above "
                    "that",
                    first->failure(), priorities.highest(), priorities.without(*first)),
        "compare it with the other nodes' files: `--check lb1.conf lb2.conf`");
  }
}

}  // namespace sempervivum::parser
