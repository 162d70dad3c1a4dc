#include "parser/check/tracked.hpp"

#include <algorithm>
#include <utility>

#include "base/format.hpp"
#include "parser/model/defaults.hpp"

namespace sempervivum::parser {

namespace {

void ignore_weight(Tracked &tracked) {
  tracked.ignored = tracked.weight.value != 0;
  tracked.weight = {};
}

/// A file is still tracked, with weight 0, unless its track line gives a weight. An interface is dropped only for the
/// address owner.
bool is_dropped_for_its_weight(const Tracked &tracked, const VrrpInstance &instance) {
  if (tracked.kind == Tracked::Kind::file) return tracked.line->weight.has_value();
  return tracked.kind != Tracked::Kind::interface || is_owner(instance);
}

}  // namespace

DefaultWeights::DefaultWeights(const Config &config) {
  for (const auto &script : config.scripts) scripts.emplace(script.name, script.weight);
  for (const auto &process : config.track_processes) processes.emplace(process.name, process.weight);
  for (const auto &session : config.bfd_instances) sessions.emplace(session.name, session.weight);
  for (const auto &file : config.track_files) files.emplace(file.name, file.weight.value_or(Weight{1, false}));
}

Weight weight_of(const Track &track, const Weights &defaults) {
  const auto found = defaults.find(track.name);
  return track.weight.value_or(found == defaults.end() ? Weight{} : found->second);
}

int Tracked::loss() const {
  return kind == Kind::file || weight.reverse ? 0 : std::min(std::abs(weight.value), max_track_weight);
}

int Tracked::bonus() const {
  const bool counts = kind != Kind::file && !weight.reverse && weight.value > 0;
  return counts ? std::min(weight.value, max_track_weight) : 0;
}

std::string Tracked::failure() const {
  switch (kind) {
    case Kind::script: return base::format("{} fails", name());
    case Kind::process: return base::format("{} is not running", name());
    case Kind::file: return base::format("{} reports a failure", name());
    case Kind::session:
    case Kind::interface: break;
  }
  return base::format("{} is down", name());
}

TrackedObjects::TrackedObjects(const Config &config) : defaults_{config} {
  for (const auto &group : config.sync_groups)
    for (const auto &member : group.group) groups_.emplace(member.name, &group);
}

std::vector<Tracked> TrackedObjects::of(const VrrpInstance &instance) const {
  const auto home = groups_.find(instance.name);
  const auto *group = home == groups_.end() ? nullptr : home->second;
  const bool fixed = is_owner(instance) || (group && !group->sync_group_tracking_weight);
  std::vector<Tracked> all;
  for_each_track(instance, defaults_, [&](Tracked tracked) {
    const bool own = tracked.kind == Tracked::Kind::interface && tracked.name() == instance.interface;
    if (own) return;
    if (fixed) ignore_weight(tracked);
    tracked.dropped = tracked.ignored && is_dropped_for_its_weight(tracked, instance);
    all.push_back(tracked);
  });
  if (!group) return all;
  for_each_track(*group, defaults_, [&](Tracked tracked) {
    if (is_owner(instance)) ignore_weight(tracked);
    const auto same = [&](const Tracked &own) { return own.kind == tracked.kind && own.name() == tracked.name(); };
    const auto own = std::ranges::find_if(all, same);
    if (own == all.end())
      all.push_back(tracked);
    else if (own->dropped)
      *own = tracked;
  });
  return all;
}

SourceSpan weight_span(const Tracked &tracked, const Config &config, const SettingLocator &places) {
  const auto in_block = [&](const auto &objects) {
    const auto found = std::ranges::find_if(objects, [&](const auto &object) { return object.name == tracked.name(); });
    return found == objects.end() ? tracked.line->span : places.of(found->span, "weight");
  };
  if (tracked.line->weight) return tracked.line->span;
  if (tracked.kind == Tracked::Kind::script) return in_block(config.scripts);
  return tracked.kind == Tracked::Kind::process ? in_block(config.track_processes) : tracked.line->span;
}

PriorityRange::PriorityRange(const VrrpInstance &instance, std::vector<Tracked> tracked)
    : base_{is_owner(instance) ? base::owner_priority.value()
                               : instance.priority.value_or(base::Priority{100}).value()},
      tracked_{std::move(tracked)} {
  for (const auto &one : tracked_) bonus_ += one.bonus();
}

int PriorityRange::lowest() const {
  int losses = 0;
  for (const auto &one : tracked_) losses += one.loss();
  return limited(sum() - losses);
}

int PriorityRange::limited(int priority) const {
  return base_ == base::owner_priority.value() ? base_ : std::clamp(priority, 1, 254);
}

std::set<std::string_view> tracked_script_names(const Config &config) {
  std::set<std::string_view> names;
  for (const auto &instance : config.instances)
    for (const auto &track : instance.track_script) names.insert(track.name);
  for (const auto &group : config.sync_groups)
    for (const auto &track : group.track_script) names.insert(track.name);
  return names;
}

std::set<const Command *> untracked_commands(const Config &config) {
  auto unclaimed = tracked_script_names(config);
  std::set<const Command *> commands;
  for (const auto &script : config.scripts)
    if (script.script && unclaimed.erase(script.name) == 0) commands.insert(&*script.script);
  return commands;
}

}  // namespace sempervivum::parser
