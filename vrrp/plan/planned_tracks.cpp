#include "vrrp/plan/planned_tracks.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "base/format.hpp"
#include "parser/model/defaults.hpp"
#include "vrrp/plan/messages.hpp"

namespace sempervivum::vrrp {

namespace {

constexpr std::array<std::string_view, track_kind_count> track_kind_names{"script", "interface", "file", "process",
                                                                          "bfd"};

std::string_view to_string(TrackKind kind) { return track_kind_names[std::to_underlying(kind)]; }

/// Looks up the definitions of tracked objects, for their default weights and their positions in the file.
struct Definitions {
  const parser::Config &config;

  template <class Objects>
  static const auto *find(const Objects &objects, const std::string &name) {
    const auto at = std::ranges::find(objects, name, [](const auto &object) -> const auto & { return object.name; });
    return at == objects.end() ? nullptr : &*at;
  }
  template <class Objects>
  static parser::Weight of(const Objects &objects, const std::string &name) {
    const auto *object = find(objects, name);
    return object == nullptr ? parser::Weight{} : object->weight;
  }

  parser::Weight weight(TrackKind kind, const std::string &name) const {
    switch (kind) {
      case TrackKind::script: return of(config.scripts, name);
      case TrackKind::process: return of(config.track_processes, name);
      case TrackKind::file: return file(name).value_or(parser::Weight{.value = 1});
      case TrackKind::bfd: return of(config.bfd_instances, name);
      case TrackKind::interface: break;
    }
    return {};
  }
  /// Returns false if the object is defined after the line that tracks it. As in keepalived, it is not tracked then.
  bool is_known(TrackKind kind, const parser::Track &track) const {
    const auto precedes = [&track](const auto *object) {
      return object == nullptr || !object->span.is_set() || !track.span.is_set() ||
             object->span.line <= track.span.line;
    };
    switch (kind) {
      case TrackKind::script: return precedes(find(config.scripts, track.name));
      case TrackKind::process: return precedes(find(config.track_processes, track.name));
      case TrackKind::file: return precedes(find(config.track_files, track.name));
      case TrackKind::bfd: return precedes(find(config.bfd_instances, track.name));
      case TrackKind::interface: break;
    }
    return true;
  }
  std::optional<parser::Weight> file(const std::string &name) const {
    const auto *object = find(config.track_files, name);
    return object == nullptr ? std::nullopt : object->weight;
  }
};

class Collector {
 public:
  explicit Collector(const parser::Config &config) : definitions_{config} {}

  template <class Tracker>
  std::vector<TrackRule> collect(const Tracker &tracker) {
    add(TrackKind::script, tracker.track_script);
    add(TrackKind::interface, tracker.track_interface);
    add(TrackKind::file, tracker.track_file);
    add(TrackKind::process, tracker.track_process);
    add(TrackKind::bfd, tracker.track_bfd);
    return std::exchange(rules_, {});
  }

 private:
  void add(TrackKind kind, const std::vector<parser::Track> &tracks) {
    for (const auto &track : tracks) {
      if (!definitions_.is_known(kind, track)) continue;
      const auto weight = track.weight.value_or(definitions_.weight(kind, track.name));
      const bool by_default = kind == TrackKind::file && !track.weight && !definitions_.file(track.name);
      rules_.push_back({kind, track.name, weight.value, weight.reverse, by_default});
    }
  }

  Definitions definitions_;
  std::vector<TrackRule> rules_;
};

std::string remark_text(const parser::VrrpInstance &instance, const TrackRemark &remark) {
  const auto text = remark.ignored ? messages::track_ignored : messages::track_unweighted;
  const auto reason = is_owner(instance) ? "priority 255" : "SYNC group";
  return base::format(base::runtime(text), instance.name, to_string(remark.rule.kind), remark.rule.name, reason);
}

/// keepalived logs that it ignores the weight of an interface in a group, but applies it anyway.
bool is_weight_allowed(const TrackRule &rule, const TrackScope &scope) {
  return !scope.owner && (!scope.in_group || scope.group_weights || rule.kind == TrackKind::interface);
}

/// Returns whether a rule whose weight is not allowed is kept with weight 0 instead of being ignored.
bool is_kept_unweighted(const TrackRule &rule) { return rule.kind == TrackKind::file && rule.default_weight; }

void add_unweighted(const TrackRule &rule, EffectiveTracks &effective) {
  effective.remarks.push_back({.rule = rule, .ignored = !is_kept_unweighted(rule)});
  if (!is_kept_unweighted(rule)) return;
  effective.rules.push_back(rule);
  effective.rules.back().weight = 0;
}

/// Merges a group's rule into the instance's rules.
void merge(const TrackRule &rule, std::vector<TrackRule> &rules) {
  const auto same = [&](const TrackRule &own) { return own.kind == rule.kind && own.name == rule.name; };
  const auto own = std::ranges::find_if(rules, same);
  if (own == rules.end()) return rules.push_back(rule);
  if (own->weight == 0) return;
  own->weight = rule.weight;
  own->reverse = rule.reverse;
}

}  // namespace

GroupMembership::GroupMembership(const parser::Config &config) {
  std::map<std::string_view, std::size_t> instances;
  for (std::size_t at = 0; at < config.instances.size(); ++at) instances.emplace(config.instances[at].name, at);
  for (const auto &group : config.sync_groups) {
    auto &entry = members_[&group];
    for (const auto &member : group.group) {
      const auto at = instances.find(member.name);
      if (at == instances.end() || !membership_.emplace(at->first, &group).second) continue;
      entry.members.push_back(at->second);
      entry.has_owner = entry.has_owner || is_owner(config.instances[at->second]);
    }
  }
}

const parser::SyncGroup *GroupMembership::of(const parser::VrrpInstance &instance) const {
  const auto home = membership_.find(instance.name);
  return home == membership_.end() ? nullptr : home->second;
}

const std::vector<std::size_t> &GroupMembership::members(const parser::SyncGroup &group) const {
  return members_.at(&group).members;
}

bool GroupMembership::has_owner(const parser::SyncGroup &group) const { return members_.at(&group).has_owner; }

PlannedTracks planned_tracks(const parser::Config &config, const GroupMembership &membership,
                             const parser::VrrpInstance &instance) {
  Collector collector{config};
  auto own = collector.collect(instance);
  std::erase_if(
      own, [&](const TrackRule &rule) { return rule.kind == TrackKind::interface && rule.name == instance.interface; });
  const auto *group = membership.of(instance);
  const auto shared = group == nullptr ? std::vector<TrackRule>{} : collector.collect(*group);
  const TrackScope scope{.in_group = group != nullptr,
                         .group_weights = group != nullptr && group->sync_group_tracking_weight,
                         .owner = is_owner(instance),
                         .group_has_owner = group != nullptr && membership.has_owner(*group)};
  auto effective = effective_tracks(own, shared, scope);
  PlannedTracks planned{.rules = std::move(effective.rules), .remarks = {}, .dropped = {}};
  for (const auto &remark : effective.remarks) {
    planned.remarks.push_back(remark_text(instance, remark));
    if (remark.ignored) planned.dropped.push_back(remark.rule.name);
  }
  return planned;
}

EffectiveTracks effective_tracks(std::span<const TrackRule> own, std::span<const TrackRule> group,
                                 const TrackScope &scope) {
  EffectiveTracks effective;
  for (const auto &rule : own) {
    if (rule.weight == 0 || is_weight_allowed(rule, scope))
      effective.rules.push_back(rule);
    else
      add_unweighted(rule, effective);
  }
  for (auto rule : group) {
    if (scope.group_has_owner && rule.weight != 0) {
      effective.remarks.push_back({.rule = rule, .ignored = false});
      rule.weight = 0;
    }
    merge(rule, effective.rules);
  }
  return effective;
}

}  // namespace sempervivum::vrrp
