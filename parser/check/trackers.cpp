// Checks tracked scripts, files, processes and BFD sessions, the references to them, and sync groups.

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <map>
#include <ranges>
#include <set>

#include "base/format.hpp"
#include "parser/check/checks.hpp"
#include "parser/model/defaults.hpp"
#include "parser/schema/suggest.hpp"

namespace sempervivum::parser {

namespace {

void check_weight(const Weight &weight, SourceSpan span, Diagnostics &diagnostics) {
  if (std::abs(weight.value) > largest_weight)
    diagnostics.add(
        FindingId::weight_range, span,
        base::format("weight {} becomes {}", weight.value, weight.value < 0 ? -largest_weight : largest_weight),
        base::format("a weight must be within -{0}..{0}", largest_weight));
}

/// `end` is the line of the next vrrp_script.
void check_script(const Script &script, std::uint32_t end, Diagnostics &diagnostics) {
  if (!script.script)
    diagnostics
        .add(FindingId::no_script_command, script.span,
             base::format("vrrp_script {} has no `script` and is ignored", script.name))
        .implied = diagnostics.explained("script", script.span.line, end);
  check_weight(script.weight, script.span, diagnostics);
  if (script.timeout && *script.timeout > script.interval)
    diagnostics.add(FindingId::interval_shorter_than_timeout, script.span,
                    base::format("vrrp_script {}: the timeout is longer than the interval", script.name),
                    "runs are skipped while one is still in progress; raise `interval` to the timeout");
}

/// Suggestions are skipped when there are too many names or findings, because the search would be slow.
/// A name that the list has already is not suggested, because it would then be there twice.
template <class Map>
std::string suggestion(std::string_view word, const Map &known, const std::vector<NameReference> &list,
                       const Diagnostics &diagnostics) {
  if (known.size() > max_candidates || diagnostics.has_many_findings()) return {};
  std::vector<std::string_view> names;
  const auto listed =
      list | std::views::transform(&NameReference::name) | std::ranges::to<std::set<std::string_view>>();
  for (const auto &[name, unused] : known)
    if (!listed.contains(name)) names.push_back(name);
  return did_you_mean(word, names);
}

void check_repeated(std::string_view owner, const std::vector<Track> &tracks, Diagnostics &diagnostics) {
  std::map<std::string_view, const Track *> seen;
  for (const auto &track : tracks)
    if (const auto [first, is_new] = seen.emplace(track.name, &track); !is_new)
      diagnostics
          .add(FindingId::duplicate, track.span,
               base::format("({}) `{}` is tracked already; the first line is used", owner, track.name),
               "remove one of the two")
          .lower_to_note_if(first->second->weight == track.weight);
}

/// The names of one kind of tracked object, and whether each can be used.
class Names {
 public:
  template <class Objects, class Usable>
  Names(std::string_view kind, const Objects &objects, Usable usable) : kind_{kind} {
    for (const auto &object : objects) {
      if (usable(object)) known_.emplace(object.name, object.span);
      if (!usable(object)) unusable_.insert(object.name);
    }
  }

  void check(std::string_view owner, const std::vector<Track> &tracks, Diagnostics &diagnostics) const {
    check_repeated(owner, tracks, diagnostics);
    for (const auto &track : tracks) {
      const auto found = known_.find(track.name);
      if (found == known_.end())
        unknown(owner, track, diagnostics);
      else if (found->second.is_set() && track.span.is_set() && found->second.line > track.span.line)
        later(track, found->second, diagnostics);
    }
  }

 private:
  void unknown(std::string_view owner, const Track &track, Diagnostics &diagnostics) const {
    auto help = suggestion(track.name, known_, {}, diagnostics);
    diagnostics
        .add(FindingId::unknown_tracked_object, track.span,
             base::format("({}) there is no {} `{}`; it is not tracked", owner, kind_, track.name), std::move(help))
        .implied = unusable_.contains(track.name);
  }

  void later(const Track &track, SourceSpan definition, Diagnostics &diagnostics) const {
    auto &finding = diagnostics.add(FindingId::defined_later, track.span,
                                    base::format("{} `{}` is used before it is defined", kind_, track.name),
                                    "it is not tracked, as with keepalived; move the definition up");
    finding.related.push_back({definition, "it is defined here"});
  }

  std::string_view kind_;
  std::map<std::string_view, SourceSpan> known_;
  /// Objects that are defined but unusable, which has already been reported.
  std::set<std::string_view> unusable_;
};

struct AllNames {
  Names scripts;
  Names files;
  Names processes;
  Names bfds;

  explicit AllNames(const Config &config)
      : scripts{"vrrp_script", config.scripts, [](const Script &script) { return script.script.has_value(); }},
        files{"track_file", config.track_files, [](const TrackFile &) { return true; }},
        processes{"vrrp_track_process", config.track_processes, [](const TrackProcess &) { return true; }},
        bfds{"bfd_instance", config.bfd_instances,
             [](const BfdInstance &session) { return session.neighbor_ip && (session.vrrp || !session.checker); }} {}

  template <class Tracker>
  void check(const Tracker &tracker, Diagnostics &diagnostics) const {
    scripts.check(tracker.name, tracker.track_script, diagnostics);
    files.check(tracker.name, tracker.track_file, diagnostics);
    processes.check(tracker.name, tracker.track_process, diagnostics);
    bfds.check(tracker.name, tracker.track_bfd, diagnostics);
    check_repeated(tracker.name, tracker.track_interface, diagnostics);
    for (const auto *tracks : {&tracker.track_script, &tracker.track_interface, &tracker.track_bfd})
      for (const auto &track : *tracks)
        if (track.weight) check_weight(*track.weight, track.span, diagnostics);
  }
};

/// Returns the scripts that instances and groups track, including the likely targets of misspelt names.
std::set<std::string_view> used_scripts(const Config &config, const Diagnostics &diagnostics) {
  const auto scripts =
      config.scripts | std::views::transform(&Script::name) | std::ranges::to<std::vector<std::string_view>>();
  const auto known = std::ranges::to<std::set>(scripts);
  std::set<std::string_view> used;
  const auto add = [&](const std::vector<Track> &tracks) {
    for (const auto &track : tracks)
      used.insert(known.contains(track.name) || diagnostics.has_many_findings() ? track.name
                                                                                : nearest(track.name, scripts));
  };
  for (const auto &instance : config.instances) add(instance.track_script);
  for (const auto &group : config.sync_groups) add(group.track_script);
  return used;
}

void check_unused(const Config &config, Diagnostics &diagnostics) {
  const auto used = used_scripts(config, diagnostics);
  for (const auto &script : config.scripts)
    if (script.script && !used.contains(script.name))
      diagnostics.add(FindingId::unused_script, script.span,
                      base::format("vrrp_script {} is not tracked by anything and does not run", script.name),
                      base::format("list `{}` in a `track_script` block of an instance, with a line for each brace and "
                                   "name; or remove the vrrp_script",
                                   script.name));
}

using Instances = std::map<std::string_view, const VrrpInstance *>;

void check_members(const Instances &instances, const SyncGroup &group,
                   std::map<std::string_view, std::string_view> &membership, Diagnostics &diagnostics) {
  for (const auto &member : group.group) {
    if (!instances.contains(member.name)) {
      diagnostics.add(FindingId::sync_group_member, member.span,
                      base::format("there is no vrrp_instance `{}`", member.name),
                      suggestion(member.name, instances, group.group, diagnostics));
      continue;
    }
    const auto [home, added] = membership.emplace(member.name, group.name);
    if (!added)
      diagnostics.add(FindingId::sync_group_member, member.span,
                      base::format("`{}` is already in vrrp_sync_group {}", member.name, home->second));
  }
  if (group.group.size() < 2)
    diagnostics.add(FindingId::sync_group_small, group.span,
                    base::format("vrrp_sync_group {} has {}; it needs two or more to be useful", group.name,
                                 group.group.empty() ? "no members" : "only one member"));
}

/// Whether the group begins with owners in `state MASTER`, and the first other member has `state BACKUP`.
bool has_conflicting_states(const Instances &instances, const SyncGroup &group) {
  bool after_owner = false;
  for (const auto &member : group.group) {
    const auto found = instances.find(member.name);
    if (found == instances.end()) continue;
    const auto &instance = *found->second;
    if (instance.state != InitialState::master || instance.priority != base::owner_priority)
      return after_owner && instance.state == InitialState::backup;
    after_owner = true;
  }
  return false;
}

/// An address owner becomes master at once and stays so, whereas the other members need an election.
void check_owners(const Instances &instances, const SyncGroup &group, Diagnostics &diagnostics) {
  const auto owns = [&](const NameReference &member) {
    const auto found = instances.find(member.name);
    return found != instances.end() && is_owner(*found->second);
  };
  const auto owners = std::ranges::count_if(group.group, owns);
  if (has_conflicting_states(instances, group))
    diagnostics.add(FindingId::state_conflict, group.span,
                    base::format("vrrp_sync_group {} has members of priority 255 and others in `state BACKUP`: they do "
                                 "not fail over together",
                                 group.name));
  else if (owners != 0 && owners != std::ssize(group.group))
    diagnostics.add(
        FindingId::sync_group_owner, group.span,
        base::format("vrrp_sync_group {} has members of priority 255 and others: they do not fail over together",
                     group.name));
}

/// Reports interfaces that both the group and a member track. That is redundant, because a fault affects all members.
void check_doubly_tracked(const Instances &instances, const SyncGroup &group, Diagnostics &diagnostics) {
  for (const auto &member : group.group) {
    const auto found = instances.find(member.name);
    if (found == instances.end()) continue;
    const auto own = std::ranges::find(group.track_interface, found->second->interface.value_or(""), &Track::name);
    if (own != group.track_interface.end() && !found->second->dont_track_primary)
      diagnostics
          .add(FindingId::own_interface_tracked, own->span,
               base::format("({}) {} is the interface of {} and tracked anyway", group.name, own->name, member.name),
               base::format("remove {}: an instance always tracks its own interface",
                            group.track_interface.size() == 1 ? "the `track_interface` block" : "it"))
          .lower_to_note_if(own->weight.value_or(Weight{}) == Weight{});
    for (const auto &track : found->second->track_interface)
      if (std::ranges::contains(group.track_interface, track.name, &Track::name))
        diagnostics
            .add(FindingId::ignored_setting, track.span,
                 base::format("({}) vrrp_sync_group {} tracks {} too", member.name, group.name, track.name),
                 "track it in one of the two")
            .cautions = check_caution;
  }
}

void check_files_and_processes(const Config &config, Diagnostics &diagnostics) {
  for (const auto &file : config.track_files)
    if (!file.file)
      diagnostics.add(FindingId::incomplete_tracker, file.span,
                      base::format("track_file {} has no `file` and is ignored", file.name));
    else if (file.init_file && std::abs(file.init_file->value) > 254)
      diagnostics.add(
          FindingId::doubtful_value, file.span,
          base::format("track_file {}: the value of init_file is outside -254..254, the range of priorities",
                       file.name));
  for (const auto &process : config.track_processes)
    if (process.process.empty())
      diagnostics.add(FindingId::incomplete_tracker, process.span,
                      base::format("vrrp_track_process {} has no `process` and is ignored", process.name));
}

void check_session(const BfdInstance &session, const std::optional<std::string> &fault, Diagnostics &diagnostics) {
  if (fault)
    diagnostics.add(FindingId::incomplete_bfd, session.span,
                    base::format("bfd_instance {} {}; it is ignored", session.name, *fault));
  if (!session.neighbor_ip) return;
  const int ttl = session.ttl.value_or(session.neighbor_ip->family() == base::Family::ipv4 ? 255 : 64);
  if (session.max_hops > ttl)
    diagnostics.add(FindingId::bfd_hops, session.span,
                    base::format("bfd_instance {}: max_hops {} is more than its ttl; {} is used", session.name,
                                 session.max_hops, ttl),
                    "lower max_hops, or raise ttl");
}

/// A backup must not enter FAULT state because of the loss of the peer that it should replace.
void check_watched_peer(const VrrpInstance &instance, const BfdInstance &session, const Track &track,
                        Diagnostics &diagnostics) {
  const auto weight = track.weight.value_or(session.weight);
  const auto is_peer = [&](const UnicastPeer &peer) { return peer.address == session.neighbor_ip; };
  if (weight.value != 0 || weight.reverse || std::ranges::none_of(instance.unicast_peer, is_peer)) return;
  diagnostics.add(
      FindingId::bfd_of_peer, track.span,
      base::format(
          "({}) when {} fails, no node has the VIPs: the loss of that peer puts this instance into FAULT state",
          instance.name, session.neighbor_ip->to_string()),
      "give it a weight, monitor a third system, or use `fast_takeover` instead of track_bfd");
}

}  // namespace

void check_trackers(const Config &config, Diagnostics &diagnostics) {
  check_files_and_processes(config, diagnostics);
  const auto &scripts = config.scripts;
  for (std::size_t at = 0; at < scripts.size(); ++at)
    check_script(scripts[at], at + 1 < scripts.size() ? scripts[at + 1].span.line : UINT32_MAX, diagnostics);
  const AllNames names{config};
  for (const auto &instance : config.instances) names.check(instance, diagnostics);
  for (const auto &group : config.sync_groups) names.check(group, diagnostics);
  check_unused(config, diagnostics);
}

void check_groups(const Config &config, Diagnostics &diagnostics) {
  std::map<std::string_view, std::string_view> membership;
  Instances instances;
  for (const auto &instance : config.instances) instances.emplace(instance.name, &instance);
  for (const auto &group : config.sync_groups) {
    check_members(instances, group, membership, diagnostics);
    check_owners(instances, group, diagnostics);
    check_doubly_tracked(instances, group, diagnostics);
  }
}

void check_sessions(const Config &config, Diagnostics &diagnostics) {
  const std::span all{config.bfd_instances};
  const auto faults = bfd_session_errors(all);
  std::map<std::string_view, const BfdInstance *> sessions;
  for (const auto [session, fault] : std::views::zip(all, faults)) {
    check_session(session, fault, diagnostics);
    sessions.emplace(session.name, &session);
  }
  for (const auto &instance : config.instances)
    for (const auto &track : instance.track_bfd) {
      const auto session = sessions.find(track.name);
      if (session != sessions.end()) check_watched_peer(instance, *session->second, track, diagnostics);
    }
}

}  // namespace sempervivum::parser
