// vrrp_script and the other trackers, sync groups and other groups.

#include <array>

#include "base/format.hpp"
#include "parser/schema/tables.hpp"

namespace sempervivum::parser {

namespace {

constexpr auto param_matches = std::to_array<Choice>(
    {{"", int(ParamMatch::exact)}, {"initial", int(ParamMatch::initial)}, {"partial", int(ParamMatch::partial)}});

constexpr auto script_rows = std::to_array<Keyword>({
    name_row<Script>("Name of the script, for track_script."),
    missing_not_fatal(value("script", command(), member<&Script::script>,
                            "Command line. Quote it if it has arguments. Exit status 0 means success.")),
    value("interval", coarse_seconds(1, timer_limit * 1000), member<&Script::interval>, "Interval between runs.", "1"),
    value("timeout", coarse_seconds(1, timer_limit * 1000), with_position<&Script::timeout, &Script::timeout_span>,
          "A run that takes longer is killed and counts as a failure.", "(interval)"),
    value("weight", weight(254), member<&Script::weight>,
          "A positive weight is added to the priority while the script succeeds, a negative one while it fails. With "
          "0, a failure causes FAULT state.",
          "0"),
    value("rise", integer(1, int32_limit), member<&Script::rise>,
          "Number of consecutive successes after which the script counts as succeeding.", "1"),
    value("fall", integer(1, int32_limit), member<&Script::fall>,
          "Number of consecutive failures after which the script counts as failing.", "1"),
    value("user", identity(), member<&Script::user>, "User and group the script runs as.", "(script_user)"),
    flag("init_fail", member<&Script::init_fail>,
         "For an instance that starts, the script counts as failing until it has succeeded."),
});

using Sync = SyncGroup;

constexpr Keyword tracking_weight_row =
    decides_check(flag("sync_group_tracking_weight", member<&Sync::sync_group_tracking_weight>,
                       "Members may track with weights; all of them should have the same trackers and weights."));

constexpr auto sync_group_rows = std::to_array<Keyword>({
    name_row<Sync>("Name of the group."),
    once(decides_check(
        word_items("group", "NAME ...", word_list<&Sync::group>, "The instances that change state together."))),
    decides_check(
        items("track_interface", object<&Sync::track_interface>, track_interface_line, "Tracked for all members.")),
    decides_check(items("track_script", object<&Sync::track_script>, track_script_line, "Tracked for all members.")),
    decides_check(items("track_file", object<&Sync::track_file>, track_file_line, "Tracked for all members.")),
    decides_check(items("track_process", object<&Sync::track_process>, track_process_line, "Tracked for all members.")),
    decides_check(items("track_bfd", object<&Sync::track_bfd>, track_bfd_line, "Tracked for all members.")),
    notify_row("notify_master", member<&Sync::notify, &NotifyScripts::notify_master>,
               "Script to run when the group becomes master."),
    notify_row("notify_backup", member<&Sync::notify, &NotifyScripts::notify_backup>,
               "Script to run when the group becomes backup."),
    notify_row("notify_fault", member<&Sync::notify, &NotifyScripts::notify_fault>,
               "Script to run when the group enters FAULT state."),
    notify_row("notify_stop", member<&Sync::notify, &NotifyScripts::notify_stop>, "Script to run when VRRP stops."),
    notify_row("notify", member<&Sync::notify, &NotifyScripts::notify>,
               "Script to run on every state change, with four more arguments: GROUP, the name, the state and 0."),
    value("smtp_alert", boolean(), member<&Sync::smtp_alert>, "Sends email on state changes.",
          "(smtp_alert_vrrp, else smtp_alert, else false)"),
    value("notify_priority_changes", boolean(), member<&Sync::notify_priority_changes>,
          "Writes changes of the members' priorities to the FIFOs."),
    tracking_weight_row,
    deprecated_alias("global_tracking", tracking_weight_row),
});

constexpr auto track_group_rows = std::to_array<Keyword>({
    name_row<TrackGroup>("Name of the group, for static addresses, routes and rules."),
    once(non_empty(word_items("group", "NAME ...", word_list<&TrackGroup::group>, "The instances of the group."))),
});

constexpr auto init_file_rows = std::to_array<Keyword>({
    fallback(
        value("VALUE", maybe(integer(-int32_limit, int32_limit)), member<&InitFile::value>, "Value to write.", "0")),
    flag("overwrite", member<&InitFile::overwrite>, "Writes the value even if the file exists."),
});

constexpr KeywordTable init_file_line{"track_file/init_file (line)", init_file_rows, "init_file"};

/// Keeps the first weight that differs from the default.
template <auto Member, int Default>
constexpr Binding first_weight{[](void *object, Arguments &arguments, ReadContext &reading) {
                                 const std::optional<Weight> before = member_of<Member>(object);
                                 if (!before || before->value == Default)
                                   return member<Member>.read(object, arguments, reading);
                                 reading.report_finding(FindingId::duplicate, arguments.end_span(),
                                                        "`weight` is given a second time; the first one is kept");
                                 return false;
                               },
                               member<Member>.write};

constexpr auto track_file_rows = std::to_array<Keyword>({
    name_row<TrackFile>("Name of the file, for track_file."),
    missing_not_fatal(
        once(value("file", path(), member<&TrackFile::file>,
                   "File that contains the value. A missing file, or one without a number, counts as 0."))),
    missing_not_fatal(value("weight", weight(254), first_weight<&TrackFile::weight, 1>,
                            "The number times this is added to the priority; 0: a number other than 0 is a fault.",
                            "1")),
    options("init_file", object<&TrackFile::init_file>, init_file_line,
            "Writes the file at start, or at the reload that adds it, if it does not exist."),
});

bool read_both_delays(void *object, Arguments &arguments, ReadContext &reading) {
  auto &process = *static_cast<TrackProcess *>(object);
  if (!read_value(arguments, reading, process.fork_delay)) return false;
  process.terminate_delay = process.fork_delay;
  return true;
}
/// The dump writes fork_delay and terminate_delay instead.
constexpr Binding both_delays{&read_both_delays, &write_nothing};

/// If quorum_max is less than quorum, whichever comes second is ignored.
bool read_quorum(void *object, Arguments &arguments, ReadContext &reading) {
  auto &process = *static_cast<TrackProcess *>(object);
  const bool is_max = reading.name() == "quorum_max";
  auto quorum = process.quorum;
  auto quorum_max = process.quorum_max;
  if (!read_value(arguments, reading, is_max ? quorum_max : quorum)) return false;
  if (is_max && quorum_max == 0U && quorum == 1U) quorum.reset();
  if (quorum && quorum_max && *quorum_max < *quorum) {
    reading.report_finding(FindingId::incomplete_tracker, arguments.end_span(),
                           "quorum_max is less than quorum; this line is ignored");
    return false;
  }
  process.quorum = quorum;
  process.quorum_max = quorum_max;
  return true;
}

constexpr auto track_process_rows = std::to_array<Keyword>({
    name_row<TrackProcess>("Name of the tracker, for track_process."),
    once(secret(value("process", words("PATH [PARAMETER ...]"), member<&TrackProcess::process>,
                      "The program, and the parameters that it must have been started with."),
                Secret::arguments)),
    value("param_match", maybe(choice(param_matches)), member<&TrackProcess::param_match>,
          "How parameters are compared. Without a value they must match exactly. With partial, more parameters may "
          "follow. With initial, the last one may also be longer."),
    missing_not_fatal(
        value("weight", weight(254), first_weight<&TrackProcess::weight, 0>,
              "A positive weight is added to the priority while the process runs, a negative one while it does not. "
              "With 0, a missing process causes FAULT state.",
              "0")),
    value("quorum", integer(1, 65535), {&read_quorum, member<&TrackProcess::quorum>.write},
          "Minimum number of matching processes.", "1"),
    value("quorum_max", integer(0, 65535), {&read_quorum, member<&TrackProcess::quorum_max>.write},
          "Maximum number of matching processes. 0 without quorum means that none may run.", "(no limit)"),
    zero_is_default(
        value("delay", exact(seconds(1, 3'600'000'000)), both_delays, "Sets fork_delay and terminate_delay.")),
    zero_is_default(value("terminate_delay", exact(seconds(1, 3'600'000'000)), member<&TrackProcess::terminate_delay>,
                          "Delay before the loss of the quorum takes effect.")),
    zero_is_default(value("fork_delay", exact(seconds(1, 3'600'000'000)), member<&TrackProcess::fork_delay>,
                          "Delay before a regained quorum takes effect.")),
    flag("full_command", member<&TrackProcess::full_command>, "Compares the whole command line instead of the name."),
});

bool read_interface(void *object, Arguments &arguments, ReadContext &reading) {
  const auto *word = arguments.peek();
  NameReference interface;
  if (!read_value(arguments, reading, interface.name)) return false;
  interface.span = word->span;
  static_cast<GarpGroup *>(object)->interfaces.push_back(std::move(interface));
  return true;
}
/// The dump writes the interface through the `interfaces` row.
constexpr Binding one_interface{&read_interface, &write_nothing};

constexpr auto garp_group_rows = std::to_array<Keyword>({
    value("garp_interval", exact(seconds(0, int32_limit)), member<&GarpGroup::garp_interval>,
          "Interval between GARPs, across all interfaces of the group."),
    value("gna_interval", exact(seconds(0, int32_limit)), member<&GarpGroup::gna_interval>,
          "Interval between unsolicited neighbour advertisements, across all interfaces of the group."),
    value("interface", interface_name(), one_interface, "An interface of the group."),
    non_empty(
        word_items("interfaces", "INTERFACE ...", word_list<&GarpGroup::interfaces>, "The interfaces of the group.")),
});

}  // namespace

constexpr KeywordTable script_table{"vrrp_script", script_rows, "vrrp_script"};
constexpr KeywordTable sync_group_table{"vrrp_sync_group", sync_group_rows, "vrrp_sync_group"};
constexpr KeywordTable track_group_table{"track_group", track_group_rows, "track_group"};
constexpr KeywordTable track_file_table{"track_file", track_file_rows, "track_file"};
constexpr KeywordTable track_process_table{"vrrp_track_process", track_process_rows, "vrrp_track_process"};
constexpr KeywordTable garp_group_table{"garp_group", garp_group_rows, "garp_group"};

}  // namespace sempervivum::parser
