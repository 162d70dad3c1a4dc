// global_defs: the values that no other block has, and the keywords.

#include <algorithm>
#include <array>
#include <ranges>
#include <string>

#include "base/format.hpp"
#include "parser/grammar/atoms.hpp"
#include "parser/schema/argument.hpp"
#include "parser/schema/suggest.hpp"
#include "parser/schema/tables.hpp"
#include "parser/schema/values.hpp"

namespace sempervivum::parser {

namespace {

/// Names of sys/stat.h without their S_.
constexpr auto mode_names = std::to_array<Choice>({{"IRUSR", 0400},
                                                   {"IWUSR", 0200},
                                                   {"IXUSR", 0100},
                                                   {"IRWXU", 0700},
                                                   {"IRGRP", 0040},
                                                   {"IWGRP", 0020},
                                                   {"IXGRP", 0010},
                                                   {"IRWXG", 0070},
                                                   {"IROTH", 0004},
                                                   {"IWOTH", 0002},
                                                   {"IXOTH", 0001},
                                                   {"IRWXO", 0007}});

constexpr auto include_problems = std::to_array<std::string_view>({"read", "match", "wildcard_match", "brace_match"});

std::optional<unsigned> parse_mask_number(std::string_view text) {
  const auto number = read_c_integer(text);
  if (number.quality != Number::Quality::good || number.value > 0777) return std::nullopt;
  return static_cast<unsigned>(number.value);
}

std::optional<unsigned> parse_mask_names(std::string_view text) {
  if (text.empty()) return std::nullopt;
  unsigned bits = 0;
  for (const auto field : std::views::split(text, '|')) {
    std::string_view name{field};
    if (name.starts_with("S_")) name.remove_prefix(2);
    const auto found = std::ranges::find(mode_names, name, &Choice::word);
    if (found == mode_names.end()) return std::nullopt;
    bits |= static_cast<unsigned>(found->value);
  }
  return bits;
}

/// umask: a number in C notation up to 0777, or bit names separated by bars: "IRUSR|IWUSR". `object` is a GlobalDefs.
bool read_mask(void *object, Arguments &arguments, ReadContext &reading) {
  const auto span = arguments.peek() ? arguments.peek()->span : arguments.end_span();
  std::string text;
  if (!read_value(arguments, reading, text)) return false;
  const bool is_number = text.find_first_of("0123456789") == 0;
  // Blanks are allowed around the bars.
  while (!is_number && !arguments.empty()) text += arguments.take()->text;
  const auto bits = is_number ? parse_mask_number(text) : parse_mask_names(text);
  if (!bits) {
    reading.report_finding(FindingId::bad_value, span, base::format("`{}` is not a set of mode bits", text));
    return false;
  }
  if (text.contains("S_"))
    reading.report_finding(FindingId::tolerated, span, "keepalived knows the mode bits only without `S_`",
                           "remove each `S_`");
  static_cast<GlobalDefs *>(object)->umask = bits;
  return true;
}

bool write_mask(const void *object, const Keyword &, std::string &out) {
  const auto &bits = static_cast<const GlobalDefs *>(object)->umask;
  if (bits) out += base::format("{:#o}", *bits);
  return bits.has_value();
}

/// include_check: unknown words are reported and dropped.
bool read_include_checks(void *object, Arguments &arguments, ReadContext &reading) {
  std::vector<std::string> kept;
  while (const auto *word = arguments.take()) {
    const bool sign = word->text.starts_with('+') || word->text.starts_with('-');
    if (!sign && !kept.empty())
      reading.report_finding(FindingId::tolerated, word->span, "keepalived ignores a second check without a sign",
                             base::format("write `+{}`", word->text));
    if (std::ranges::contains(include_problems, word->text.substr(sign)))
      kept.emplace_back(word->text);
    else
      reading.report_finding(FindingId::bad_word, word->span,
                             base::format("`include_check` does not accept `{}`", word->text),
                             did_you_mean(word->text, include_problems));
  }
  static_cast<GlobalDefs *>(object)->files.include_check = std::move(kept);
  return true;
}

/// Reports that nftables is used instead of an iptables setting.
void report_iptables(const Arguments &arguments, ReadContext &reading) {
  const auto name = reading.keyword->name;
  reading.report_finding(FindingId::iptables_not_supported,
                         {arguments.line(), 0, static_cast<std::uint32_t>(name.size())},
                         "iptables and ipsets are not supported, nftables is used",
                         "replace the line with `nftables`, or remove it if global_defs has that already");
}

/// Binds an iptables keyword to `Member` of FirewallSettings. Reading it also reports that nftables is used instead.
template <auto Member>
inline constexpr Binding iptables_setting{[](void *object, Arguments &arguments, ReadContext &reading) {
                                            report_iptables(arguments, reading);
                                            return member<&GlobalDefs::firewall, Member>.read(object, arguments,
                                                                                              reading);
                                          },
                                          member<&GlobalDefs::firewall, Member>.write};

/// A validator for checked<>.
template <base::Family Family>
ValueError validate_multicast(const base::IpAddress &group, std::string_view written) {
  if (group.is_multicast() && group.family() == Family) return {};
  return {base::format("{} is not an {} multicast address", written, Family == base::Family::ipv4 ? "IPv4" : "IPv6")};
}

/// Reads the interval between GARPs or neighbour advertisements. An explicit 0 is the default, and is reported because
/// keepalived complains about it.
template <auto Member>
inline constexpr Binding garp_interval_binding{
    [](void *object, Arguments &arguments, ReadContext &reading) {
      const auto *word = arguments.peek();
      if (!word || word->text != "0") return member<&GlobalDefs::garp, Member>.read(object, arguments, reading);
      arguments.take();
      report_default_value(*word, reading);
      member_of<&GlobalDefs::garp, Member>(object).reset();
      return true;
    },
    [](const void *object, const Keyword &row, std::string &out) {
      const auto &given = member_of<&GlobalDefs::garp, Member>(object);
      return given && given->count() > 0 && write_value(*given, row.takes, out);
    }};

using G = GlobalDefs;
using D = GarpDefaults;
using Tuning = ProcessTuning;
using F = NotifyFifo;

constexpr auto dynamics = std::to_array<Choice>(
    {{"", int(DynamicInterfaces::yes)}, {"allow_if_changes", int(DynamicInterfaces::allow_if_changes)}});

constexpr Keyword fifo(std::string_view name, ObjectBinding opens, std::string_view help) {
  return missing_not_fatal(options(name, opens, fifo_line, help));
}

constexpr Keyword lifecycle_script_row(std::string_view name, Binding fills, std::string_view help) {
  return once(value(name, exact(command_as()), fills, help));
}

/// The kernel limits the name of a table to 255 bytes.
constexpr Argument table_name = maybe(word("[TABLE]", 255));

using W = FirewallSettings;
using Snmp = SnmpSettings;
using Y = DbusSettings;
using Buffers = NetlinkBuffers;
using Q = FileSettings;

constexpr Keyword checker_name_row =
    value("checker_process_name", word("NAME", 15), member<&G::checker_process_name>, "Name of the checker process.");
constexpr Keyword snmp_vrrp_row =
    flag("enable_snmp_vrrp", member<&G::snmp, &Snmp::vrrp>, "Enables the VRRP part of keepalived's MIB.");

constexpr auto flushes =
    std::to_array<Choice>({{"", int(FlushOnStop::everything)}, {"VS", int(FlushOnStop::virtual_servers)}});
constexpr Keyword flush_row = value("lvs_flush_on_stop", maybe(choice(flushes)), member<&G::lvs_flush_on_stop>,
                                    "Flushes all IPVS services at shutdown. With VS, removes only the configured "
                                    "virtual servers, without first removing each real server.");

constexpr Keyword global_extra_if_row = options("vrrp_garp_extra_if", object<&G::vrrp_garp_extra_if>,
                                                default_extra_interfaces_line, "Default of garp_extra_if.");

template <auto Tuning>
constexpr Binding cpus{[](void *object, Arguments &arguments, ReadContext &reading) {
                         auto &list = member_of<Tuning, &Tuning::cpu_affinity>(object);
                         list.clear();
                         do {
                           unsigned cpu = 0;
                           if (!read_value(arguments, reading, cpu)) {
                             list.clear();
                             return false;
                           }
                           list.push_back(cpu);
                         } while (!arguments.empty());
                         return true;
                       },
                       [](const void *object, const Keyword &, std::string &out) {
                         const auto &list = member_of<Tuning, &Tuning::cpu_affinity>(object);
                         out += base::join(list, " ");
                         return !list.empty();
                       }};
template <auto Tuning>
constexpr Keyword affinity(std::string_view name) {
  return missing_not_fatal(value(name, integer(0, 4095, "CPU ..."), cpus<Tuning>, "The CPUs the process may run on."));
}
template <auto Tuning>
constexpr Keyword rttime(std::string_view name) {
  return value(name, integer(1, uint32_limit, "MICROSECONDS"), member<Tuning, &Tuning::rlimit_rttime>,
               "CPU time that the process may use at realtime priority without blocking, before the kernel kills it.",
               "(no limit)");
}

/// In keepalived the keyword resets its two settings. A peer with connection sync must arrive at the same marks.
bool read_ipvs_table(void *object, Arguments &arguments, ReadContext &reading) {
  if (!member<&G::firewall, &W::nftables_ipvs>.read(object, arguments, reading)) return false;
  const auto reset = [&](auto &setting, std::string_view name) {
    if (!setting) return;
    setting.reset();
    reading.report_finding(FindingId::needless_setting,
                           {arguments.line(), 0, static_cast<std::uint32_t>(reading.keyword->name.size())},
                           base::format("`nftables_ipvs` resets the `{}` before it to its default", name),
                           base::format("remove `{}`, or move it below this line", name));
  };
  auto &firewall = static_cast<G *>(object)->firewall;
  reset(firewall.nftables_ipvs_priority, "nftables_ipvs_priority");
  reset(firewall.nftables_ipvs_start_fwmark, "nftables_ipvs_start_fwmark");
  return true;
}
constexpr Binding ipvs_table_binding{read_ipvs_table, member<&G::firewall, &W::nftables_ipvs>.write};

constexpr std::string_view big_buffers = "the buffers hold 1 MiB, and after an overflow the state is read again";
constexpr std::string_view always_forced = "the kernel's limit does not apply to root";
constexpr Keyword buffers(std::string_view name, Binding fills) {
  return missing_not_fatal(value(name, exact(integer(0, uint32_limit, "BYTES")), fills,
                                 "Size of a netlink receive buffer.", "(the kernel's)"));
}
constexpr Keyword force_buffer_row(std::string_view name, Binding fills) {
  return value(name, boolean(), fills, "Allows the buffer size to exceed the kernel's limit.", "false");
}

/// A password that stands among the recipients would be sent to the mail server, and appear in its answer and in
/// reports.
bool read_recipient(void *object, Arguments &arguments, ReadContext &reading) {
  const auto *word = arguments.peek();
  const bool names_password = word != nullptr && !word->text.contains('@') &&
                              (word->text.ends_with("_pass") || word->text.ends_with("password"));
  if (!names_password) return word_list<&G::notification_email>.read(object, arguments, reading);
  const auto keyword = *arguments.take();
  if (const auto *value = arguments.peek())
    reading.report_finding(FindingId::superfluous_word, value->span,
                           base::format("`{}` is no address, so this line is ignored", keyword.text),
                           "move the line out of `notification_email`, or remove it");
  while (!arguments.empty()) arguments.take();
  return false;
}
constexpr Binding recipients{read_recipient, word_list<&G::notification_email>.write};

constexpr Binding mask{&read_mask, &write_mask};

constexpr Binding include_checks_of{&read_include_checks, member<&G::files, &Q::include_check>.write};

constexpr auto global_rows = std::to_array<Keyword>({
    missing_not_fatal(value("router_id", word("NAME"), member<&G::router_id>, "Name of this node in emails and SNMP.",
                            "(host name)")),
    non_empty(word_items("notification_email", "ADDRESS ...", recipients, "Recipients of email alerts.")),
    missing_not_fatal(value("notification_email_from", word("ADDRESS"), member<&G::notification_email_from>,
                            "Sender address of email alerts.", "(the daemon's user at this host)")),
    options("smtp_server", parent_object, smtp_server_line, "SMTP server for email alerts."),
    silent(value("smtp_helo_name", word("NAME"), member<&G::smtp_helo_name>, "Name to send in the HELO command.",
                 "(host name)")),
    value("smtp_connect_timeout", whole_seconds(0, timer_limit), member<&G::smtp_connect_timeout>,
          "Timeout for the SMTP server.", "30"),
    value("smtp_alert", boolean(), member<&G::smtp_alert>, "Default of all smtp_alert settings.",
          "(false; for real servers true)"),
    value("smtp_alert_vrrp", boolean(), member<&G::smtp_alert_vrrp>, "Default of smtp_alert of instances and groups."),
    flag("no_email_faults", member<&G::no_email_faults>, "Sends no email on transitions to FAULT state."),
    flag("process_names", member<&G::process_names>, "Gives each child process its own name, such as keepalived_vrrp."),
    value("process_name", word("NAME", 15), member<&G::process_name>, "Name of the parent process."),
    value("vrrp_process_name", word("NAME", 15), member<&G::vrrp_process_name>, "Name of the VRRP process."),
    checker_name_row,
    discouraged_alias("lvs_process_name", checker_name_row),
    value("bfd_process_name", word("NAME", 15), member<&G::bfd_process_name>, "Name of the BFD process."),
    missing_not_fatal(decides_check(
        value("script_user", identity(), with_position<&G::script_user, &G::script_user_span>,
              "Default user and group for scripts.", "(keepalived_script if it exists, else the daemon's user)"))),
    decides_check(flag("enable_script_security", member<&G::enable_script_security>,
                       "Refuses to run a script as root if a non-root user could modify it.")),
    decides_check(value(
        "set_supplementary_groups", boolean(), member<&G::set_supplementary_groups>,
        "Gives every script the supplementary groups of its user. For one script or for script_user, write `:` in "
        "place of GROUP, or `:GROUP`.",
        "false", "2.4.4")),
    decides_check(
        value("use_symlink_paths", boolean(), member<&G::use_symlink_paths>,
              "Runs scripts by their configured path. Otherwise symbolic links are resolved, except one that is in the "
              "directory of its file, and again when the resolved file is gone.",
              "false", "2.3.0")),
    missing_not_fatal(lifecycle_script_row("startup_script", member<&G::startup_script>,
                                           "Script to run at startup. The child processes start after it has exited, "
                                           "and use the scripts and keys that it has installed.")),
    missing_not_fatal(value("startup_script_timeout", whole_seconds(1, 1000), member<&G::startup_script_timeout>,
                            "Timeout of the script.", "10")),
    missing_not_fatal(lifecycle_script_row(
        "shutdown_script", member<&G::shutdown_script>,
        "Script to run at shutdown, after all child processes have exited or begun to wait for a handover.")),
    missing_not_fatal(value("shutdown_script_timeout", whole_seconds(1, 1000), member<&G::shutdown_script_timeout>,
                            "Timeout of the script.", "10")),
    value("dynamic_interfaces", maybe(choice(dynamics)), member<&G::dynamic_interfaces>,
          "Allows interfaces that do not exist at startup. With allow_if_changes, an interface may also be recreated "
          "as a different kind of interface."),
    missing_not_fatal(value("default_interface", interface_name(), member<&G::default_interface>,
                            "Interface for static addresses that have no dev option.", "eth0")),
    in_adverts(
        value("vrrp_version", choice(versions), member<&G::vrrp_version>, "Default VRRP version of instances.", "2")),
    in_adverts(value("vrrp_mcast_group4", address(),
                     checked<&G::vrrp_mcast_group4, validate_multicast<base::Family::ipv4>>,
                     "Multicast group of IPv4 adverts.", "224.0.0.18")),
    in_adverts(value("vrrp_mcast_group6", address(),
                     checked<&G::vrrp_mcast_group6, validate_multicast<base::Family::ipv6>>,
                     "Multicast group of IPv6 adverts.", "ff02::12")),
    value("vrrp_garp_master_delay", whole_seconds(0, timer_limit), member<&G::garp, &D::master_delay>,
          "Default of garp_master_delay.", "5"),
    value("vrrp_garp_master_repeat", integer(0, uint32_limit), member<&G::garp, &D::master_repeat>,
          "Default of garp_master_repeat.", "5"),
    value("vrrp_garp_master_refresh", whole_seconds(0, uint32_limit), member<&G::garp, &D::master_refresh>,
          "Default of garp_master_refresh.", "0"),
    value("vrrp_garp_master_refresh_repeat", integer(0, uint32_limit), member<&G::garp, &D::master_refresh_repeat>,
          "Default of garp_master_refresh_repeat.", "1"),
    value("vrrp_garp_lower_prio_delay", whole_seconds(0, timer_limit),
          with_position<&D::lower_prio_delay, &D::lower_prio_delay_span, &G::garp>, "Default of garp_lower_prio_delay.",
          "(vrrp_garp_master_delay)"),
    value("vrrp_garp_lower_prio_repeat", integer(0, int32_limit),
          with_position<&D::lower_prio_repeat, &D::lower_prio_repeat_span, &G::garp>,
          "Default of garp_lower_prio_repeat.", "(vrrp_garp_master_repeat)"),
    zero_is_default(value("vrrp_garp_interval", exact(seconds(1, timer_limit_micro)),
                          garp_interval_binding<&D::interval>,
                          "Interval between gratuitous ARPs (GARPs) on one interface.", "(none)")),
    zero_is_default(value("vrrp_gna_interval", exact(seconds(1, timer_limit_micro)),
                          garp_interval_binding<&D::gna_interval>,
                          "Interval between unsolicited neighbour advertisements on one interface.", "(none)")),
    value("vrrp_down_timer_adverts", integer(1, 100), member<&G::vrrp_down_timer_adverts>,
          "Default of down_timer_adverts.", "3"),
    value("vrrp_lower_prio_no_advert", boolean(), member<&G::vrrp_lower_prio_no_advert>,
          "Default of lower_prio_no_advert.", "false"),
    value("vrrp_higher_prio_send_advert", boolean(), member<&G::vrrp_higher_prio_send_advert>,
          "Default of higher_prio_send_advert.", "false"),
    in_adverts(flag("vrrp_check_unicast_src", member<&G::vrrp_check_unicast_src>,
                    "Enables check_unicast_src for all instances.")),
    value("vrrp_skip_check_adv_addr", boolean(), member<&G::vrrp_skip_check_adv_addr>,
          "Default of skip_check_adv_addr.", "false"),
    in_adverts(blocks_vips(value("vrrp_strict", boolean(), member<&G::vrrp_strict>,
                                 "Default of strict_mode, with which the VIPs usually stop answering.", "false"))),
    in_adverts(value("v3_checksum_as_v2", boolean(), member<&G::v3_checksum_as_v2>,
                     "Default of v3_checksum_as_v2 in instances.", "false", "2.2.8")),
    value("vrrp_owner_ignore_adverts", boolean(), member<&G::vrrp_owner_ignore_adverts>,
          "Default of owner_ignore_adverts.", "false", "2.3.3"),
    flag("log_unknown_vrids", member<&G::log_unknown_vrids>, "Logs adverts whose VRID is not configured."),
    value("vrrp_notify_priority_changes", boolean(), member<&G::vrrp_notify_priority_changes>,
          "Default of notify_priority_changes.", "false"),
    zero_is_default(value("vrrp_startup_delay", exact(coarse_seconds(1, timer_limit_micro / 1000)),
                          member<&G::vrrp_startup_delay>, "Delays VRRP by this time after the daemon starts.")),
    zero_is_default(value("vrrp_delay_after_boot", exact(coarse_seconds(1, timer_limit_micro / 1000)),
                          member<&G::vrrp_delay_after_boot>, "Delays VRRP until this time after system boot.", {},
                          "2.4.0")),

    once(fifo("notify_fifo", object<&G::notify_fifo>,
              "FIFO that receives all state changes of VRRP and virtual servers.")),
    missing_not_fatal(notify_row("notify_fifo_script", member<&G::notify_fifo, &F::script>,
                                 "Script that reads notify_fifo. The path of the FIFO is its last argument.")),
    once(fifo("vrrp_notify_fifo", object<&G::vrrp_notify_fifo>, "FIFO that receives all VRRP state changes.")),
    missing_not_fatal(notify_row("vrrp_notify_fifo_script", member<&G::vrrp_notify_fifo, &F::script>,
                                 "Script that reads vrrp_notify_fifo. The path of the FIFO is its last argument.")),

    missing_not_fatal(value("vrrp_priority", integer(-20, 19), member<&G::vrrp_tuning, &Tuning::priority>,
                            "Nice value of the VRRP process.", "(that of the parent)")),
    flag("vrrp_no_swap", member<&G::vrrp_tuning, &Tuning::no_swap>, "The VRRP process is locked into memory."),
    missing_not_fatal(value("vrrp_rt_priority", integer(-int32_limit, int32_limit),
                            member<&G::vrrp_tuning, &Tuning::rt_priority>,
                            "Realtime priority of the VRRP process, limited to 1..99.")),
    rttime<&G::vrrp_tuning>("vrrp_rlimit_rttime"),
    discouraged_alias("vrrp_rlimit_rtime", rttime<&G::vrrp_tuning>("vrrp_rlimit_rttime")),

    value("smtp_alert_checker", boolean(), member<&G::smtp_alert_checker>,
          "Default of smtp_alert of virtual and real servers."),
    value("checker_log_all_failures", boolean(), member<&G::checker_log_all_failures>,
          "Default of log_all_failures of checks.", "false"),

    flag("disable_local_igmp", member<&G::disable_local_igmp>,
         "Sends no IGMP reports for link-local multicast groups such as VRRP's."),
    options("lvs_timeouts", object<&G::lvs_timeouts>, timeouts_line,
            "Timeouts of IPVS connections in seconds; 0 leaves a timeout unchanged. A stop restores the earlier ones."),
    flag("lvs_flush", member<&G::lvs_flush>, "Removes all IPVS services at start."),
    flush_row,
    discouraged_alias("lvs_flush_onstop", flush_row),
    once(missing_not_fatal(options(
        "lvs_sync_daemon", object<&G::lvs_sync_daemon>, sync_line,
        "Synchronises IPVS connections between nodes. Without an instance, each node both sends and receives."))),
    value("vrrp_min_garp", boolean(), member<&G::vrrp_min_garp>,
          "A new master sends one GARP per VIP: garp_master_delay defaults to 0 and garp_master_repeat to 1."),
    global_extra_if_row,
    deprecated_alias("vrrp_vmac_garp_intvl", global_extra_if_row),
    value("vrrp_iptables", maybe(words("[INCHAIN [OUTCHAIN]]")), iptables_setting<&W::iptables>,
          "Chains for keepalived's iptables rules. Equivalent nftables rules are used instead.", "INPUT OUTPUT"),
    value("vrrp_ipsets", maybe(words("[NAME ...]")), iptables_setting<&W::ipsets>,
          "The ipsets for keepalived's iptables rules. Equivalent nftables rules are used instead.",
          "keepalived keepalived6 keepalived_if6 keepalived_igmp keepalived_mld keepalived_nd"),
    once(value("nftables", table_name, member<&G::firewall, &W::nftables>,
               "Name of the nftables table for the firewall rules.", "keepalived")),
    value("nftables_priority", exact(integer(-int32_limit - 1, int32_limit)),
          member<&G::firewall, &W::nftables_priority>, "Priority of the chains in the nftables table.", "-1"),
    flag("nftables_ifindex", member<&G::firewall, &W::nftables_ifindex>,
         "The nftables rules match interfaces by index instead of by name."),
    once(value("nftables_ipvs", table_name, ipvs_table_binding,
               "Each virtual_server_group without an fwmark entry becomes one IPVS service, with persistence across "
               "its addresses and ports. This nftables table sets the firewall marks.",
               "keepalived_ipvs")),
    value("nftables_ipvs_priority", exact(integer(-int32_limit - 1, int32_limit)),
          member<&G::firewall, &W::nftables_ipvs_priority>,
          "Priority of the chain that sets the marks. IPVS sees them only if it is below 99. Write it after "
          "nftables_ipvs.",
          "-1"),
    value("nftables_ipvs_start_fwmark", exact(integer(1, uint32_limit, "MARK")),
          member<&G::firewall, &W::nftables_ipvs_start_fwmark>,
          "The firewall mark of the first group. Write it after nftables_ipvs.", "1000"),
    flag("nftables_counters", member<&G::firewall, &W::nftables_counters>,
         "Adds packet counters to the nftables rules."),

    flag("fifo_write_vrrp_states_on_reload", member<&G::fifo_write_vrrp_states_on_reload>,
         "Writes all VRRP states to the FIFOs on a reload."),
    once(fifo("lvs_notify_fifo", object<&G::lvs_notify_fifo>,
              "FIFO that receives all state changes of virtual servers.")),
    missing_not_fatal(notify_row("lvs_notify_fifo_script", member<&G::lvs_notify_fifo, &F::script>,
                                 "Script that reads lvs_notify_fifo. The path of the FIFO is its last argument.")),

    affinity<&G::vrrp_tuning>("vrrp_cpu_affinity"),
    missing_not_fatal(value("checker_priority", integer(-20, 19), member<&G::checker_tuning, &Tuning::priority>,
                            "Nice value of the checker process.", "(that of the parent)")),
    flag("checker_no_swap", member<&G::checker_tuning, &Tuning::no_swap>, "The checker process is locked into memory."),
    missing_not_fatal(value("checker_rt_priority", integer(-int32_limit, int32_limit),
                            member<&G::checker_tuning, &Tuning::rt_priority>,
                            "Realtime priority of the checker process, limited to 1..99.")),
    affinity<&G::checker_tuning>("checker_cpu_affinity"),
    rttime<&G::checker_tuning>("checker_rlimit_rttime"),
    discouraged_alias("checker_rlimit_rtime", rttime<&G::checker_tuning>("checker_rlimit_rttime")),
    missing_not_fatal(value("bfd_priority", integer(-20, 19), member<&G::bfd_tuning, &Tuning::priority>,
                            "Nice value of the BFD process.", "0")),
    flag("bfd_no_swap", member<&G::bfd_tuning, &Tuning::no_swap>, "The BFD process is locked into memory."),
    missing_not_fatal(value("bfd_rt_priority", integer(-int32_limit, int32_limit),
                            member<&G::bfd_tuning, &Tuning::rt_priority>,
                            "Realtime priority of the BFD process, limited to 1..99.")),
    affinity<&G::bfd_tuning>("bfd_cpu_affinity"),
    rttime<&G::bfd_tuning>("bfd_rlimit_rttime"),
    discouraged_alias("bfd_rlimit_rtime", rttime<&G::bfd_tuning>("bfd_rlimit_rttime")),
    value("max_auto_priority", maybe(integer(-1, 99)), default_if_bare<&G::max_auto_priority, 99>,
          "Highest realtime priority that a process may raise itself to when its timers run late. Without a value: 99. "
          "0 and -1 disable this.",
          "0"),
    missing_not_fatal(value("min_auto_priority_delay", integer(1, 10'000'000, "MICROSECONDS"),
                            member<&G::min_auto_priority_delay>,
                            "Timer lag above which a process raises its priority (see max_auto_priority).", "1000000")),

    no_extra_words(once(missing_not_fatal(value("snmp_socket", word("ADDRESS"), member<&G::snmp, &Snmp::socket>,
                                                "AgentX address of the SNMP master.", "unix:/var/agentx/master")))),
    flag("enable_traps", member<&G::snmp, &Snmp::traps>, "Sends SNMP traps."),
    snmp_vrrp_row,
    discouraged_alias("enable_snmp_keepalived", snmp_vrrp_row),
    flag("enable_snmp_rfc", member<&G::snmp, &Snmp::rfc>, "Enables the VRRP MIBs of RFC 2787 and RFC 6527."),
    flag("enable_snmp_rfcv2", member<&G::snmp, &Snmp::rfcv2>, "Enables the VRRPv2 MIB (RFC 2787)."),
    flag("enable_snmp_rfcv3", member<&G::snmp, &Snmp::rfcv3>, "Enables the VRRPv3 MIB (RFC 6527)."),
    flag("enable_snmp_checker", member<&G::snmp, &Snmp::checker>,
         "Enables the virtual server part of keepalived's MIB."),
    value("snmp_vs_stats_update_interval", exact(coarse_seconds(1, 30'000)),
          member<&G::snmp, &Snmp::vs_stats_update_interval>,
          "Maximum age of the virtual server statistics in SNMP replies.", "5", "2.3.0"),
    value("snmp_rs_stats_update_interval", exact(coarse_seconds(1, 30'000)),
          member<&G::snmp, &Snmp::rs_stats_update_interval>,
          "Maximum age of the real server statistics in SNMP replies.", "(snmp_vs_stats_update_interval)", "2.3.0"),
    flag("enable_dbus", member<&G::dbus, &Y::enable>, "Enables the D-Bus interface."),
    missing_not_fatal(value("dbus_service_name", word("NAME"), member<&G::dbus, &Y::service_name>,
                            "D-Bus service name.", "org.keepalived.Vrrp1")),
    value("dbus_no_interface_name", word("NAME"), member<&G::dbus, &Y::no_interface_name>,
          "Name used in D-Bus object paths for an instance without an interface.", "none", "2.3.0"),

    buffers("vrrp_netlink_cmd_rcv_bufs", member<&G::vrrp_netlink, &Buffers::cmd>),
    needless(force_buffer_row("vrrp_netlink_cmd_rcv_bufs_force", member<&G::vrrp_netlink, &Buffers::cmd_force>),
             always_forced),
    buffers("vrrp_netlink_monitor_rcv_bufs", member<&G::vrrp_netlink, &Buffers::monitor>),
    needless(force_buffer_row("vrrp_netlink_monitor_rcv_bufs_force", member<&G::vrrp_netlink, &Buffers::monitor_force>),
             always_forced),
    needless(buffers("lvs_netlink_cmd_rcv_bufs", member<&G::lvs_netlink, &Buffers::cmd>), big_buffers),
    needless(force_buffer_row("lvs_netlink_cmd_rcv_bufs_force", member<&G::lvs_netlink, &Buffers::cmd_force>),
             big_buffers),
    needless(buffers("lvs_netlink_monitor_rcv_bufs", member<&G::lvs_netlink, &Buffers::monitor>), big_buffers),
    needless(force_buffer_row("lvs_netlink_monitor_rcv_bufs_force", member<&G::lvs_netlink, &Buffers::monitor_force>),
             big_buffers),
    buffers("process_monitor_rcv_bufs", member<&G::process_monitor_rcv_bufs>),
    force_buffer_row("process_monitor_rcv_bufs_force", member<&G::process_monitor_rcv_bufs_force>),
    value("rs_init_notifies", boolean(), member<&G::rs_init_notifies>,
          "Also runs notify_up and notify_down for the initial state of a real server.", "false"),
    value("no_checker_emails", boolean(), member<&G::no_checker_emails>,
          "Sends no email about individual real servers.", "false"),
    options("vrrp_rx_bufs_policy", object<&G::vrrp_rx_bufs_policy>, rx_line,
            "How the size of the VRRP receive buffers is calculated."),
    no_extra_words(missing_not_fatal(value("vrrp_rx_bufs_multiplier", exact(integer(1, uint32_limit)),
                                           member<&G::vrrp_rx_bufs_multiplier>,
                                           "Number of packets that a receive buffer holds.", "3"))),

    once(value("vmac_prefix", word("PREFIX", 14), member<&G::vmac_prefix>, "Name prefix of VMAC interfaces.", "vrrp")),
    once(value("vmac_addr_prefix", word("PREFIX", 14), member<&G::vmac_addr_prefix>,
               "Name prefix of the VMAC interfaces that are created for addresses.", "(vmac_prefix)")),
    no_extra_words(value("umask", special("NUMBER|NAME[|NAME...]"), mask,
                         "Permission bits to clear in new files: a number, or names such as IRWXO|IWGRP.", "0177")),
    needless(value("random_seed", exact(integer(0, uint32_limit)), member<&G::random_seed>,
                   "Seed of the random number generator."),
             "as in keepalived, ${_RANDOM} is seeded from the time"),
    value("reload_check_config", maybe(path("[LOGFILE]")), member<&G::files, &Q::reload_check_config>,
          "Refuses every reload of a file that fails -t, also by SIGHUP and with --force. Each reload replaces the "
          "contents of LOGFILE with the output of that test. The keyword of the running configuration counts."),
    no_extra_words(missing_not_fatal(
        value("reload_time_file", path(), member<&G::files, &Q::reload_time_file>,
              "File with the time of the next reload: HH:MM:SS or YYYY-MM-DD HH:MM:SS. Append Z for UTC."))),
    flag("reload_repeat", member<&G::files, &Q::reload_repeat>,
         "A time without a date in reload_time_file repeats daily. Without this, the file is removed when its time is "
         "reached."),
    value("reload_file", maybe(path("[PATH]")), member<&G::files, &Q::reload_file>,
          "File that is removed once the configuration has been read, so that scripts can wait for a reload.",
          "(keepalived.reload in the directory of the pid file)"),
    value("include_check", maybe(words("[+|-]read|match|wildcard_match|brace_match ...")), include_checks_of,
          "Which include problems are errors. Without a value: all of them."),
    value(
        "config_save_dir", exact(path()), member<&G::files, &Q::config_save_dir>,
        "Directory where the configuration is saved at startup and on reload, with includes and parameters expanded."),
    needless(missing_not_fatal(once(value("tmp_config_directory", path(), member<&G::files, &Q::tmp_config_directory>,
                                          "Directory for the copy of the configuration that child processes read."))),
             "child processes get the configuration in memory"),
    value("data_use_instance", boolean(), member<&G::files, &Q::data_use_instance>,
          "Names of dump files contain the instance and namespace.", "false"),
    value("json_version", integer(1, 2), member<&G::files, &Q::json_version>, "Version of the JSON dump.", "1",
          "2.2.8"),
    value("iproute_usr_dir", path(), member<&G::files, &Q::iproute_usr_dir>,
          "Directory of the name tables that iproute2 ships.", {}, "2.3.2"),
    value("iproute_etc_dir", path(), member<&G::files, &Q::iproute_etc_dir>,
          "Directory of the local name tables of iproute2.", "/etc/iproute2", "2.3.2"),
    value("state_dump_file", exact(path()), member<&G::files, &Q::state_dump_file>,
          "File for the state dump on SIGUSR1.", "(keepalived.data in the temporary directory)", "2.3.3"),
    value("stats_dump_file", exact(path()), member<&G::files, &Q::stats_dump_file>,
          "File for the statistics dump on SIGUSR2.", "(keepalived.stats in the temporary directory)", "2.3.3"),
    value("json_dump_file", exact(path()), member<&G::files, &Q::json_dump_file>, "File for the JSON dump.",
          "(keepalived.json in the temporary directory)", "2.3.3"),
});

}  // namespace

constexpr KeywordTable global_table{"global_defs", global_rows, "global_defs"};

}  // namespace sempervivum::parser
