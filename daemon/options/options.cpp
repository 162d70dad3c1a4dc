#include "daemon/options/options.hpp"

#include <signal.h>
#include <syslog.h>

#include <algorithm>
#include <array>

#include "base/escape.hpp"
#include "base/format.hpp"
#include "base/seconds.hpp"
#include "base/text.hpp"
#include "vrrp/plan/fast_failover.hpp"

namespace sempervivum::daemon {
namespace {

using Parsed = ParsedOptions;
using Value = std::string_view;

/// The handler of an option that only sets a member.
template <auto Member, auto To>
constexpr auto set = [](Parsed &parsed, Value) { parsed.options.*Member = To; };

/// The handler of an option that stores its value unchanged.
template <auto Member>
constexpr auto keep = [](Parsed &parsed, Value value) { parsed.options.*Member = std::string{value}; };

/// The handler of an option that is accepted but has no effect.
template <const char *const &Name>
constexpr auto no_effect = [](Parsed &parsed, Value) { parsed.options.without_effect.emplace_back(Name); };

constexpr std::string_view use_file_help = "read FILE instead of " SEMPERVIVUM_SYSCONFDIR "/keepalived/keepalived.conf";
static_assert(use_file_help.ends_with(default_config_file));
constexpr const char *name_pattern = "core-dump-pattern";

void use_file(Parsed &parsed, Value value) {
  parsed.options.config_file = std::string{value};
  parsed.options.config_file_given = true;
}

/// Parses a number in C notation: hexadecimal, octal or decimal.
std::optional<unsigned> parse_number(Value text) {
  if (text.starts_with("0x") || text.starts_with("0X")) return base::parse_number<unsigned>(text.substr(2), 16);
  return base::parse_number<unsigned>(text, text.starts_with('0') ? 8 : 10);
}

void apply_umask(Parsed &parsed, Value value) {
  const auto mask = parse_number(value);
  if (mask && *mask <= 0777)
    parsed.options.umask = static_cast<mode_t>(*mask);
  else
    parsed.remarks.push_back(base::format("Invalid --umask option {}", value));
}

void apply_facility(Parsed &parsed, Value value) {
  if (const auto facility = facility_number(value))
    parsed.options.facility = *facility;
  else
    parsed.remarks.push_back(base::format("Invalid log facility '{}'", value));
}

void apply_log_file(Parsed &parsed, Value value) {
  parsed.options.log_file = value.empty() ? "/tmp/keepalived.log" : std::string{value};
}

void apply_signum(Parsed &parsed, Value value) {
  parsed.options.action = Action::print_signal;
  if (const auto number = signal_number(value))
    parsed.options.signal = *number;
  else
    parsed.errors.push_back(base::format("Unknown sigfunc {}", value));
}

void apply_config_test(Parsed &parsed, Value value) {
  parsed.options.action = Action::config_test;
  if (!value.empty()) parsed.options.test_log = std::string{value};
}

void apply_check(Parsed &parsed, Value value) {
  parsed.options.action = Action::check;
  if (value == "strict")
    parsed.options.check_strict = true;
  else if (value == "host")
    parsed.options.check_host = true;
  else if (value == "json")
    parsed.options.style = Style::json;
  else if (value == "sarif")
    parsed.options.style = Style::sarif;
  else if (value == "sarif-merged")
    parsed.options.style = Style::sarif_merged;
  else if (!value.empty())
    parsed.errors.push_back(base::format("Unknown style --check={}", value));
}

constexpr unsigned default_handover_seconds = 5;

void apply_handover(Parsed &parsed, Value value) {
  const auto seconds = value.empty() ? default_handover_seconds : parse_number(value);
  if (!seconds || *seconds == 0) return parsed.errors.push_back(base::format("Invalid time --handover={}", value));
  parsed.options.handover = std::chrono::seconds{*seconds};
}

void apply_hold(Parsed &parsed, Value value) {
  parsed.options.always_hold_addresses = value == "always";
  if (value != "always" && value != "auto")
    parsed.errors.push_back(base::format("--hold-addresses takes always or auto, not '{}'", value));
}

void apply_reset_connections(Parsed &parsed, Value value) {
  const auto mode = vrrp::parse_reset_connections(value);
  if (!mode)
    return parsed.errors.push_back(base::format("--reset-connections takes auto, always or never, not '{}'", value));
  parsed.options.reset_connections = *mode;
}

void apply_await_link(Parsed &parsed, Value value) {
  const auto mode = vrrp::parse_await_link(value);
  if (!mode)
    return parsed.errors.push_back(base::format("--await-link takes nopreempt, always or off, not '{}'", value));
  parsed.options.await_link = *mode;
}

void apply_fast_failover(Parsed &parsed, Value value) {
  parsed.options.fast_failover = vrrp::parse_fast_failover(value);
  if (!parsed.options.fast_failover)
    parsed.errors.push_back(base::format("--fast-failover takes {}, not '{}'", vrrp::fast_failover_values, value));
}

void apply_notify_wait(Parsed &parsed, Value value) {
  parsed.options.notify_wait = base::parse_seconds(value, std::chrono::seconds{600});
  if (!parsed.options.notify_wait)
    parsed.errors.push_back(base::format("--notify-wait takes a number of seconds from 0 to 600, not '{}'", value));
}

void apply_color(Parsed &parsed, Value value) {
  if (value.empty() || value == "always")
    parsed.options.colours = true;
  else if (value == "never")
    parsed.options.colours = false;
  else if (value == "auto")
    parsed.options.colours.reset();
  else
    parsed.errors.push_back(base::format("Unknown choice --color={}", value));
}

void apply_dump(Parsed &parsed, Value value) {
  parsed.options.action = Action::dump_config;
  if (value == "json")
    parsed.options.style = Style::json;
  else if (!value.empty())
    parsed.errors.push_back(base::format("Unknown style --dump-config={}", value));
}

void apply_genhash(Parsed &parsed, Value) { parsed.errors.emplace_back("--genhash has to be the first option"); }

using enum Argument;
constexpr std::array table{
    OptionRow{'f', "use-file", required, "FILE", use_file_help, use_file},
    OptionRow{'e', "all-config", none, "", "a missing included file is an error", set<&Options::all_config, true>},
    OptionRow{'i', "config-id", required, "ID", "the ID that selects the configuration lines beginning with @ID",
              keep<&Options::config_id>},
    OptionRow{'P', "vrrp", none, "", "run no health checkers", set<&Options::run_checkers, false>},
    OptionRow{'C', "checkers-only", none, "", "run no VRRP", set<&Options::run_vrrp, false>},
    OptionRow{'B', "no_bfd", none, "", "run no BFD", set<&Options::run_bfd, false>},
    OptionRow{0, "all", none, "", "start every child process, even if it has no configuration",
              set<&Options::run_all, true>},
    OptionRow{'s', "namespace", required, "NAME", "run in the network namespace NAME", keep<&Options::net_namespace>},
    OptionRow{0, "check", optional, "strict|host|json|sarif|sarif-merged",
              "check the configuration or each FILE, compare the FILEs of a cluster's nodes, explain any problems, "
              "and exit",
              apply_check},
    OptionRow{0, "color", optional, "always|never|auto",
              "colour the output of --check (auto: on a terminal, unless NO_COLOR is set)", apply_color},
    OptionRow{'t', "config-test", optional, "LOG_FILE",
              "check the configuration as keepalived does, and write errors to LOG_FILE (stderr)", apply_config_test},
    OptionRow{0, "dump-config", optional, "json", "print the configuration as understood, and exit", apply_dump},
    OptionRow{0, "dump-schema", none, "", "print all configuration keywords as JSON, and exit",
              set<&Options::action, Action::dump_schema>},
    OptionRow{0, "signum", required, "WORD",
              "print the number of the signal for STOP, RELOAD, DATA, STATS, STATS_CLEAR or JSON", apply_signum},
    OptionRow{'T', "genhash", none, "", "run as the genhash utility", apply_genhash},
    OptionRow{'v', "version", none, "", "print the version", set<&Options::action, Action::print_version>},
    OptionRow{'h', "help", none, "", "print this help", set<&Options::action, Action::print_usage>},
    OptionRow{0, "fast-failover", optional, "SECONDS",
              "run the track scripts when a listening port has been closed for SECONDS (0.25), and take over early "
              "from a master that resigns or lowers its priority",
              apply_fast_failover},
    OptionRow{0, "notify-wait", required, "SECONDS",
              "how long the next notify script and the exit wait for a notify script (three advert intervals and at "
              "most 3; for real and virtual servers 2; for a stop script 60); with 0 all start at once",
              apply_notify_wait},
    OptionRow{0, "await-link", optional, "nopreempt|always|off",
              "after a start or a new carrier, become master only when the link passes packets (60 s at most): "
              "instances with nopreempt or preempt_delay (the default), all, or none",
              apply_await_link},
    OptionRow{0, "reset-connections", required, "auto|always|never",
              "reset the TCP connections to VIPs that a peer has taken over: (auto) after keepalivedctl failover and "
              "maintenance, after every failover, or never",
              apply_reset_connections},
    OptionRow{0, "no-examination", none, "",
              "do not examine a master for a split brain by ARP probes, neighbour solicitations and packet capture",
              set<&Options::examine_masters, false>},
    OptionRow{0, "handover", optional, "SECONDS",
              "when stopped, keep VRRP and the checks running for SECONDS (5), so that a new daemon can take over",
              apply_handover},
    OptionRow{0, "hold-addresses", required, "always|auto",
              "when stopped, keep the VIPs until a peer has taken over: always, or (auto) unless scripts or FIFOs "
              "are notified of the stop",
              apply_hold},
    // The VIPs are always removed when an instance stops being master, whatever the cause.
    OptionRow{'X', "release-vips", none, "", "remove the VIPs on a transition caused by a signal (always done)",
              [](Parsed &, Value) {}},
    OptionRow{'V', "dont-release-vrrp", none, "", "leave the VIPs in place when stopping",
              set<&Options::release_vrrp, false>},
    OptionRow{'I', "dont-release-ipvs", none, "", "leave IPVS in place when stopping",
              set<&Options::release_ipvs, false>},
    OptionRow{0, "ignore-sigint", none, "", "do not stop on SIGINT", set<&Options::ignore_sigint, true>},
    OptionRow{'l', "log-console", none, "", "log to the console too", set<&Options::log_console, true>},
    OptionRow{'D', "log-detail", none, "", "log in detail; twice: in more detail",
              [](Parsed &parsed, Value) { ++parsed.options.log_detail; }},
    OptionRow{'S', "log-facility", required, "FACILITY", "syslog facility: 0-7, local0-local7, user or daemon",
              apply_facility},
    OptionRow{'g', "log-file", optional, "FILE", "log to FILE too (/tmp/keepalived.log)", apply_log_file},
    OptionRow{0, "flush-log-file", none, "", "flush the log file after each line (always done)",
              set<&Options::flush_log_file, true>},
    OptionRow{'G', "no-syslog", none, "", "do not log to syslog", set<&Options::syslog, false>},
    OptionRow{'d', "dump-conf", none, "", "log the configuration at the start and at each reload",
              set<&Options::dump_conf, true>},
    OptionRow{'a', "address-monitoring", none, "", "log every address that is added or removed",
              set<&Options::log_addresses, true>},
    OptionRow{0, "status", required, "all|root|GROUP|off", "who may query the daemon's status with keepalivedctl (all)",
              keep<&Options::status_for>},
    OptionRow{0, "role-check", required, "SCRIPT",
              "the vrrp_script SCRIPT asks whether this node is the primary, so health accepts its failure on a "
              "standby; may be repeated",
              [](Parsed &parsed, Value value) { parsed.options.role_checks.emplace_back(value); }},
    OptionRow{'x', "snmp", none, "", "serve SNMP", set<&Options::snmp, true>},
    OptionRow{'A', "snmp-agent-socket", required, "ADDRESS", "the AgentX master to connect to",
              keep<&Options::snmp_socket>},
    OptionRow{'n', "dont-fork", none, "", "stay in the foreground", set<&Options::foreground, true>},
    OptionRow{'R', "dont-respawn", none, "", "stop instead of restarting a child that died",
              set<&Options::respawn, false>},
    OptionRow{'p', "pid", required, "FILE", "pid file of the parent", keep<&Options::parent_pid_file>},
    OptionRow{'r', "vrrp_pid", required, "FILE", "pid file of the VRRP child", keep<&Options::vrrp_pid_file>},
    OptionRow{'c', "checkers_pid", required, "FILE", "pid file of the checker child",
              keep<&Options::checkers_pid_file>},
    OptionRow{'b', "bfd_pid", required, "FILE", "pid file of the BFD child", keep<&Options::bfd_pid_file>},
    OptionRow{'u', "umask", required, "MASK", "mask for the modes of new files (0177)", apply_umask},
    OptionRow{0, "no-new-privileges", none, "", "prevent scripts from gaining privileges (sudo, set-user-ID files)",
              set<&Options::no_new_privileges, true>},
    OptionRow{'m', "core-dump", none, "", "dump core on a crash; kernel.core_pattern sets the location",
              set<&Options::core_dump, true>},
    OptionRow{'M', name_pattern, optional, "PATTERN", "has no effect; set kernel.core_pattern with sysctl(8) instead",
              no_effect<name_pattern>},
};

/// A heading of the help, above the option with the long name `first`.
struct OptionGroup {
  std::string_view first;
  std::string_view heading;
};
constexpr std::array option_groups{
    OptionGroup{"use-file", "Configuration"},
    OptionGroup{"check", "Checking and printing"},
    OptionGroup{"fast-failover", "Failover"},
    OptionGroup{"handover", "Stopping"},
    OptionGroup{"log-console", "Logging and monitoring"},
    OptionGroup{"dont-fork", "Processes"},
};

/// keepalived accepts these, and the options that it lacks would make them ambiguous.
constexpr auto abbreviations = std::to_array<base::Abbreviation>({
    {"checke", "checkers_pid"},
    {"du", "dump-conf"},
    {"f", "flush-log-file"},
    {"h", "help"},
    {"log-f", "log-facility"},
    {"no-", "no-syslog"},
    {"r", "release-vips"},
});

std::string unknown_option(const std::string &spelling) {
  const auto names = base::ambiguous_options(spelling, base::specs_of(table));
  if (names.empty()) return "Unknown option " + spelling;
  return base::format("Unknown option {}: it may mean {}", spelling, base::join(names, " or "));
}

/// An entry point writes `-i "$ID"` whether or not ID is set. keepalived runs with an empty value after these letters.
constexpr std::string_view takes_empty_value = "iSu";
constexpr std::string_view ignored_with_empty_value = "Abc";

void apply_option(Parsed &parsed, const base::GivenOption &given) {
  if (!given.row) return parsed.errors.push_back(unknown_option(given.spelling));
  const auto &row = table[*given.row];
  if (row.argument != required || !given.value.empty()) return row.apply(parsed, given.value);
  if (given.spelling.starts_with("--"))
    return parsed.errors.push_back(base::format("Missing parameter for option --{}", row.name));
  const auto is_among = [&](std::string_view letters) { return !given.lacks_value && letters.contains(row.letter); };
  if (is_among(takes_empty_value)) return row.apply(parsed, given.value);
  if (!is_among(ignored_with_empty_value)) parsed.errors.push_back("Missing parameter for option " + given.spelling);
}

/// Returns "--handover=10" for `--handover 10`, or an empty string if the next word cannot be the option's value.
std::string joined_with_next_word(const base::GivenOption &given) {
  if (given.next_word.empty()) return {};
  const auto &row = table[*given.row];
  Parsed trial;
  row.apply(trial, given.next_word);
  if (!trial.errors.empty() || trial.options.action != Action::run) return {};
  return base::format("--{}={}", row.name, base::for_shell(given.next_word));
}

/// Treats the arguments of `--check FILE` and `--dump-config FILE` as configuration files, as other linters do.
void take_files(Parsed &parsed) {
  auto &files = parsed.unexpected;
  const auto action = parsed.options.action;
  if (files.empty() || (action != Action::check && action != Action::dump_config)) return;
  if (parsed.options.config_file_given) files.insert(files.begin(), parsed.options.config_file);
  use_file(parsed, files.front());
  parsed.options.files_to_check = std::move(files);
  files.clear();
}

/// -v, -h and --signum end the parsing: later options are ignored.
bool ends_option_parsing(Action action) {
  return action == Action::print_version || action == Action::print_usage || action == Action::print_signal;
}

}  // namespace

std::span<const OptionRow> option_table() { return table; }

base::CommandLine read_options(std::span<char *const> argv) {
  return base::read_command_line(argv, base::specs_of(table), abbreviations);
}

ParsedOptions parse_options(std::span<char *const> argv) {
  Parsed parsed;
  auto line = read_options(argv);
  for (const auto &given : line.options) {
    apply_option(parsed, given);
    if (parsed.meant_option.empty()) parsed.meant_option = joined_with_next_word(given);
    if (ends_option_parsing(parsed.options.action)) return parsed;
  }
  parsed.unexpected = std::move(line.arguments);
  take_files(parsed);
  return parsed;
}

std::string usage_text() {
  std::string text = "Usage: keepalived [OPTION...]\n       keepalived --check [FILE...]\n";
  for (const auto &spec : base::specs_of(table)) {
    const auto *group = std::ranges::find(option_groups, spec.name, &OptionGroup::first);
    if (group != option_groups.end()) text += base::format("\n{}:\n", group->heading);
    text += base::option_help({&spec, 1});
  }
  return text + "\nkeepalivedctl shows the state of a running daemon and sends it commands.\n";
}

std::optional<int> signal_number(std::string_view word) {
  if (word == "STOP") return SIGTERM;
  if (word == "RELOAD") return SIGHUP;
  if (word == "DATA") return SIGUSR1;
  if (word == "STATS") return SIGUSR2;
  if (word == "STATS_CLEAR") return SIGRTMAX - 1;
  if (word == "JSON") return SIGRTMIN + 2;
  return std::nullopt;
}

std::optional<int> facility_number(std::string_view word) {
  if (word == "daemon") return LOG_DAEMON;
  if (word == "user") return LOG_USER;
  if (word.starts_with("local")) word.remove_prefix(5);
  if (word.size() != 1 || word.front() < '0' || word.front() > '7') return std::nullopt;
  return LOG_LOCAL0 + ((word.front() - '0') << 3);
}

}  // namespace sempervivum::daemon
