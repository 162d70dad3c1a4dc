// Finds weights that are ignored or cannot cause a failover.

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "base/format.hpp"
#include "parser/check/checks.hpp"
#include "parser/check/tracked.hpp"
#include "parser/model/defaults.hpp"

namespace sempervivum::parser {

namespace {

constexpr base::Priority smallest_priority{1};

class WeightCheck {
 public:
  WeightCheck(const VrrpInstance &instance, bool in_group, Diagnostics &diagnostics)
      : instance_{instance}, in_group_{in_group}, diagnostics_{diagnostics} {}

  void run(const DefaultWeights &defaults) {
    constexpr auto reported_by_keepalived = FindingId::weight_ignored;
    constexpr auto ours_only = FindingId::weight_without_effect;
    for (const auto &track : instance_.track_script)
      check_track(track, weight_of(track, defaults.scripts), reported_by_keepalived);
    for (const auto &track : instance_.track_process)
      check_track(track, weight_of(track, defaults.processes), ours_only);
    for (const auto &track : instance_.track_bfd)
      check_track(track, weight_of(track, defaults.sessions), reported_by_keepalived);
    for (const auto &track : instance_.track_interface) check_interface(track);
    // A file's number may have either sign.
    for (const auto &track : instance_.track_file)
      if (!fixed().empty() && weight_of(track, defaults.files).value != 0) add(reported_by_keepalived, track, fixed());
  }

 private:
  /// The weight of an interface applies even in a sync group.
  void check_interface(const Track &track) {
    const auto weight = track.weight.value_or(Weight{});
    if (is_owner(instance_) || !in_group_) return check_track(track, weight, FindingId::weight_ignored);
    if (weight.value != 0)
      diagnostics_.add(FindingId::weight_ignored, track.span,
                       base::format("({}) this weight fails over one member of a vrrp_sync_group without the others; "
                                    "set sync_group_tracking_weight if that is intended",
                                    instance_.name));
  }

  /// `when_fixed` is the finding for an instance whose priority never changes. keepalived reports only some kinds of
  /// trackers of an owner or a group member.
  void check_track(const Track &track, const Weight &weight, FindingId when_fixed) {
    constexpr auto id = FindingId::weight_without_effect;
    if (weight.value == 0) return;
    const bool raises = (weight.value > 0) != weight.reverse;
    if (!fixed().empty())
      diagnostics_.add(when_fixed, track.span,
                       base::format("({}) {} is ignored altogether, because it has a weight: {}", instance_.name,
                                    track.name, fixed()),
                       "set `weight 0`, so that a failure causes FAULT state");
    else if (raises && instance_.priority == largest_priority)
      add(id, track, "priority 254 is not raised any further");
    else if (!raises && instance_.priority == smallest_priority)
      add(id, track, "priority 1 is not lowered any further");
  }

  /// Returns the reason why the priority never changes, or an empty string.
  std::string_view fixed() const {
    if (is_owner(instance_)) return "priority 255 never changes";
    if (in_group_) return "members of a vrrp_sync_group have no weights without sync_group_tracking_weight";
    return {};
  }

  void add(FindingId id, const Track &track, std::string_view why) {
    diagnostics_.add(id, track.span, base::format("({}) {}, so this weight has no effect", instance_.name, why));
  }

  const VrrpInstance &instance_;
  bool in_group_;
  Diagnostics &diagnostics_;
};

/// If a member has priority 255, the group's weights count as 0, and any failure puts all members into FAULT state.
void check_group(const SyncGroup &group, const DefaultWeights &defaults, Diagnostics &diagnostics) {
  for_each_track(group, defaults, [&](const Tracked &tracked) {
    if (tracked.weight.value != 0)
      diagnostics.add(FindingId::weight_ignored, tracked.line->span,
                      base::format("({}) has a member of priority 255, so this weight counts as 0: a failure puts the "
                                   "whole group into FAULT state",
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
    if (std::ranges::any_of(group.group, [&](const NameReference &member) { return owners.contains(member.name); }))
      check_group(group, defaults, diagnostics);
  for (const auto &instance : config.instances)
    WeightCheck{instance, weightless.contains(instance.name), diagnostics}.run(defaults);
}

void check_small_weights(const Config &config, const SettingLocator &locator, Diagnostics &diagnostics) {
  // By convention a master's priority is 10 above its backups', or 101 against 100.
  constexpr int typical_gap = 10;
  const TrackedObjects objects{config};
  std::set<std::uint32_t> untracked;
  for (const auto &finding : diagnostics.findings())
    if (finding.id == FindingId::defined_later || finding.id == FindingId::unknown_tracked_object)
      untracked.insert(finding.span.line);
  std::set<std::string_view> reported;
  for (const auto &instance : config.instances) {
    auto effective = objects.of(instance);
    std::erase_if(effective, [&](const Tracked &tracked) { return untracked.contains(tracked.line->span.line); });
    const PriorityRange priorities{instance, std::move(effective)};
    const int loss = priorities.highest() - priorities.lowest();
    const bool is_sufficient = loss >= typical_gap || priorities.base() % typical_gap == 1;
    if (instance.state != InitialState::master || loss == 0 || is_sufficient) continue;
    const auto &all = priorities.tracked();
    const auto first = std::ranges::find_if(all, [](const Tracked &tracked) { return tracked.loss() > 0; });
    if (!reported.insert(first->name()).second) continue;
    diagnostics.add(
        FindingId::small_weight, weight_span(*first, config, locator),
        base::format(
            "when {}, priority goes from {} to {}: the VIPs fail over only if another node's priority is higher",
            first->failure(), priorities.highest(), priorities.without(*first)),
        "compare it with the other nodes' files: `--check lb1.conf lb2.conf`");
  }
}

}  // namespace sempervivum::parser
