#include "vrrp/dump/data_dump_objects.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <iterator>
#include <limits>
#include <map>
#include <ranges>
#include <string>
#include <utility>
#include <vector>

#include "vrrp/adverts/counters.hpp"
#include "vrrp/dump/dump_text.hpp"
#include "vrrp/dump/shown_instance.hpp"
#include "vrrp/engine/instance.hpp"

namespace sempervivum::vrrp {

namespace {

constexpr std::array<std::string_view, 3> match_suffixes{"", " = initial", " = partial"};

std::string weight_text(const parser::Weight &weight) {
  return base::format("{}{}", weight.value, weight.reverse ? " reverse" : "");
}

/// The instances that track each object, with their weights. Instances that track it directly come before those that
/// track it through their sync group.
class TrackUsers {
 public:
  TrackUsers(const DumpView &view, TrackKind kind, std::vector<parser::Track> parser::VrrpInstance::*given) {
    for (const bool own : {true, false})
      for (const auto &instance : view.instances) {
        const auto &lines = settings_of(view, *instance).*given;
        for (const auto &track : instance->plan().trackers_of(kind))
          if (own == std::ranges::contains(lines, track.name, &parser::Track::name))
            users_[track.name].push_back(
                base::format("{}, weight {}", instance->plan().name, weight_text({track.weight, track.reverse})));
      }
  }

  bool has(const std::string &object) const { return users_.contains(object); }
  bool empty() const { return users_.empty(); }

  void write(DumpPage &page, const std::string &object) const {
    if (!has(object)) return;
    page.line("   Tracking instances :");
    for (const auto &user : users_.at(object)) page.line("     {}", user);
  }

 private:
  std::map<std::string, std::vector<std::string>> users_;
};

void write_group_tracks(DumpPage &page, const parser::SyncGroup &given, const InstancePlan &member) {
  write_tracks(page, "Tracked interfaces", own_tracks(member.trackers_of(TrackKind::interface), given.track_interface),
               "");
  write_tracks(page, "Tracked scripts", own_tracks(member.trackers_of(TrackKind::script), given.track_script), "");
  write_tracks(page, "Tracked files", own_tracks(member.trackers_of(TrackKind::file), given.track_file), ",");
  write_tracks(page, "Tracked process", own_tracks(member.trackers_of(TrackKind::process), given.track_process), ",");
  write_tracks(page, "Tracked BFDs", own_tracks(member.trackers_of(TrackKind::bfd), given.track_bfd), ":");
}

void write_group(DumpPage &page, const Group &group, const parser::SyncGroup &given) {
  const auto &members = group.members();
  const auto faulty = std::ranges::count_if(members, [](const auto *one) { return one->member_health().faulted; });
  const auto waiting = std::ranges::count_if(members, [](const auto *one) { return !one->member_health().ready; });
  page.line(" VRRP Sync Group = {}, {}", group.plan().name, to_string(group.state()));
  page.line("   Num member fault {}, num member init {}", faulty, waiting);
  page.line("   VRRP member instances :");
  for (const auto *member : members) page.line("     {}", member->plan().name);
  if (given.sync_group_tracking_weight) page.line("   sync group tracking weight set");
  page.line("   Using smtp notification = {}", yes_no(group.plan().notify.mails));
  if (given.notify_priority_changes)
    page.line("   Notify priority changes = {}", yes_no(*given.notify_priority_changes));
  if (!members.empty()) write_group_tracks(page, given, members.front()->plan());
  write_scripts(page, group.plan().notify);
}

void write_groups(DumpPage &page, const DumpView &view) {
  if (!view.groups.all().empty()) page.section("VRRP Sync groups");
  for (const auto &group : view.groups.all())
    if (const auto *given = group_settings(view, group.get())) write_group(page, *group, *given);
}

/// One row per Verdict.
constexpr std::array init_state_names{"INIT", "INIT/FAILED", "unknown", "unknown"};

void write_track_scripts(DumpPage &page, const DumpView &view) {
  if (view.plan.scripts.empty()) return;
  page.section("VRRP Scripts");
  const TrackUsers users{view, TrackKind::script, &parser::VrrpInstance::track_script};
  for (const auto &script : view.plan.scripts) {
    const auto *given = parser::find_script(view.config, script.name);
    page.line(" VRRP Script = {}", script.name);
    page.line("   Command = {}", dump_text(script.command));
    page.line("   Interval = {} sec", seconds_text(script.interval));
    const bool has_timeout = given != nullptr && given->timeout_span.is_set();
    page.line("   Timeout = {} sec", has_timeout ? seconds_text(script.timeout) : "0");
    page.line("   Weight = {}", weight_text(given != nullptr ? given->weight : parser::Weight{}));
    page.line("   Rise = {}", script.rise);
    page.line("   Fall = {}", script.fall);
    const auto verdict = view.scripts.verdict(script.name);
    const auto first_result = page.shows_state() ? script.rise - 1 : 0;
    page.line("   Result = {}", verdict == Verdict::unknown ? first_result : view.scripts.result(script.name));
    page.line("   Insecure = no");
    page.line("   Init state = {}", init_state_names[std::to_underlying(verdict)]);
    page.line("   Status = {}", verdict == Verdict::good ? "GOOD" : "BAD");
    page.line("   Script uid:gid = {}:{}", script.command.user, script.command.group);
    page.line("   VRRP instances :");
    users.write(page, script.name);
    page.line("   State = {}", page.shows_state() && view.scripts.is_running(script.name) ? "running" : "idle");
  }
}

void write_track_files(DumpPage &page, const DumpView &view) {
  const TrackUsers users{view, TrackKind::file, &parser::VrrpInstance::track_file};
  if (users.empty()) return;
  page.section("VRRP Track files");
  for (const auto &file : view.config.track_files) {
    if (!file.file || !users.has(file.name)) continue;
    page.line(" Track file = {}", file.name);
    page.line("   File = {}", *file.file);
    page.line("   Status = {}", view.trackers.files().number(file.name).value_or(0));
    page.line("   Weight = {}", weight_text(file.weight.value_or(parser::Weight{1})));
    users.write(page, file.name);
  }
}

void write_track_process(DumpPage &page, const ProcessPlan &plan, const Quorum &quorum, const parser::Weight &weight) {
  const bool good = quorum.verdict() == Verdict::good;
  page.line(" VRRP Track process = {}", plan.name);
  page.line("   Process = {}", plan.command.front());
  if (plan.command.size() > 1) page.line("   Parameters = {}", parameters(plan));
  if (plan.parameters) page.line("   Param match{}", match_suffixes[static_cast<std::size_t>(*plan.parameters)]);
  page.line("   Min processes = {}", plan.min_count);
  if (plan.max_count < std::numeric_limits<unsigned>::max()) page.line("   Max processes = {}", plan.max_count);
  page.line("   Current processes = {}", quorum.count());
  page.line("   Have quorum = {}", true_false(good));
  page.line("   Weight = {}", weight_text(weight));
  page.line("   Terminate delay = {:.6f}s", base::in_seconds(plan.terminate_delay));
  page.line("   Fork delay = {:.6f}s", base::in_seconds(plan.fork_delay));
  if (page.shows_state()) {
    page.line("   Fork delay timer {}running", quorum.deadline() && !good ? "" : "not ");
    page.line("   Terminate delay timer {}running", quorum.deadline() && good ? "" : "not ");
  }
  page.line("   Full command = {}", true_false(plan.full_command));
}

void write_track_processes(DumpPage &page, const DumpView &view) {
  const TrackUsers users{view, TrackKind::process, &parser::VrrpInstance::track_process};
  if (users.empty()) return;
  page.section("VRRP Track processes");
  for (const auto &plan : view.plan.trackers.processes) {
    const auto *quorum = view.trackers.processes().quorum(plan.name);
    if (quorum == nullptr || !users.has(plan.name)) continue;
    parser::Weight weight;
    for (const auto &given : view.config.track_processes)
      if (given.name == plan.name) weight = given.weight;
    write_track_process(page, plan, *quorum, weight);
    users.write(page, plan.name);
  }
}

void write_track_sessions(DumpPage &page, const DumpView &view) {
  if (view.plan.trackers.sessions.empty()) return;
  page.section("VRRP Track BFDs");
  const TrackUsers users{view, TrackKind::bfd, &parser::VrrpInstance::track_bfd};
  for (const auto &session : view.plan.trackers.sessions) {
    page.line(" VRRP Track BFD = {}", session.name);
    const auto &all = view.config.bfd_instances;
    const auto given = std::ranges::find(all, session.name, &parser::BfdInstance::name);
    page.line("   Weight = {}", weight_text(given != all.end() ? given->weight : parser::Weight{}));
    page.line("   Bfd is {}", view.trackers.is_session_up(session.name) ? "up" : "down");
    page.line("   Tracking VRRP instances :");
    users.write(page, session.name);
  }
}

/// The plan groups static lines by track_group, but the dump lists them in file order. `text` returns the texts of one
/// group from its plan and its lines.
template <class Line>
void write_static(DumpPage &page, std::string_view title, const DumpView &view, const std::vector<Line> &lines,
                  const auto &text) {
  std::multimap<std::uint32_t, std::string> texts;
  for (const auto &plan : view.plan.static_resources) {
    std::vector<Line> own;
    std::ranges::copy_if(lines, std::back_inserter(own),
                         [&](const Line &line) { return line.track_group.value_or("") == plan.group; });
    auto found = text(plan, own);
    for (auto [line, entry] : std::views::zip(own, found)) texts.emplace(line.span.line, std::move(entry));
  }
  if (!texts.empty()) page.section(title);
  for (const auto &[line, entry] : texts) page.line("     {}", entry);
}

void write_static_groups(DumpPage &page, const DumpView &view) {
  if (!view.config.track_groups.empty()) page.section("Static Track groups");
  for (const auto &group : view.config.track_groups) {
    page.line(" Static Track Group = {}", group.name);
    if (!group.group.empty()) page.line("   VRRP member instances :");
    for (const auto &member : group.group) page.line("     {}", member.name);
  }
}

struct CounterRow {
  std::string_view text;
  std::uint64_t Counters::*value;
};

constexpr std::array rows{
    CounterRow{"Adverts sent", &Counters::adverts_sent},
    CounterRow{"Adverts received", &Counters::adverts_received},
    CounterRow{"Send errors", &Counters::send_errors},
    CounterRow{"Transitions", &Counters::transitions},
    CounterRow{"Near failovers", &Counters::near_failovers},
    CounterRow{"Second masters", &Counters::second_masters},
    CounterRow{"Adverts of second masters", &Counters::second_master_adverts},
};

void write_one(DumpPage &page, const Counters &counters) {
  for (const auto &row : rows) page.line("   {} = {}", row.text, counters.*row.value);
  const auto lag = std::chrono::duration_cast<std::chrono::microseconds>(counters.worst_lag);
  page.line("   Worst lag = {} usecs", lag.count());
  page.line("   Adverts dropped or remarked on :");
  for (std::size_t at = 0; at < reject_reason_count; ++at)
    page.line("     {} = {}", describe(static_cast<RejectReason>(at)).text, counters.of(static_cast<RejectReason>(at)));
}

}  // namespace

void write_scripts(DumpPage &page, const NotifyPlan &notify) {
  const auto script = [&](std::string_view title, const base::Command *command) {
    if (command)
      page.line("   {} state transition script = {}, uid:gid {}:{}", title, dump_text(*command), command->user,
                command->group);
  };
  script("Backup", notify.of(Event::backup));
  script("Master", notify.of(Event::master));
  script("Fault", notify.of(Event::fault));
  script("Stop", notify.of(Event::stop));
  script("Deleted", notify.of(Event::deleted));
  script("Generic", notify.any());
  script("Master rx lower pri", notify.of(Event::master_rx_lower_priority));
}

void write_tracks(DumpPage &page, std::string_view title, const std::vector<TrackRule> &tracks,
                  std::string_view comma) {
  if (!tracks.empty()) page.line("   {} :", title);
  for (const auto &track : tracks)
    page.line("     {}{} weight {}", track.name, comma, weight_text({track.weight, track.reverse}));
}

void write_static_resources(DumpPage &page, const DumpView &view) {
  write_static(page, "Static Addresses", view, view.config.static_addresses, [&](const StaticPlan &plan, const auto &) {
    std::vector<std::string> texts;
    for (const auto &planned : plan.resources.addresses) {
      const auto *lower = lower_link(view, planned.interface.view());
      texts.push_back(dump_text(
          planned,
          {.base = lower != nullptr ? std::string_view{lower->name} : "", .track_group = plan.group, .held = true}));
    }
    return texts;
  });
  write_static(page, "Static Routes", view, view.config.static_routes,
               [](const StaticPlan &plan, const auto &lines) { return dump_text(plan.resources.routes, lines); });
  write_static(page, "Static Rules", view, view.config.static_rules,
               [](const StaticPlan &plan, const auto &lines) { return dump_text(plan.resources.rules, lines); });
  write_static_groups(page, view);
}

void write_objects(DumpPage &page, const DumpView &view) {
  write_groups(page, view);
  write_track_scripts(page, view);
  write_track_files(page, view);
  write_track_processes(page, view);
  write_track_sessions(page, view);
}

void write_counters(DumpPage &page, const DumpView &view) {
  if (view.instances.empty()) return;
  page.section("VRRP Counters");
  for (const auto &instance : view.instances) {
    // Readers of keepalived's dump take each line with "VRRP Instance" for an instance.
    page.line(" Counters of {}", instance->plan().name);
    if (const auto &faults = instance->health().faults; !faults.empty())
      page.line("   Fault reasons = {}", describe(faults));
    write_one(page, instance->history().counters());
  }
}

}  // namespace sempervivum::vrrp
