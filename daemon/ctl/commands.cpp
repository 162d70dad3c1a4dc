#include "daemon/ctl/commands.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>

#include "base/escape.hpp"
#include "base/format.hpp"
#include "base/text.hpp"
#include "daemon/ctl/check/actions.hpp"
#include "daemon/ctl/control/actions.hpp"
#include "daemon/ctl/doctor/actions.hpp"
#include "daemon/ctl/help.hpp"
#include "daemon/ctl/hosts/actions.hpp"
#include "daemon/ctl/hosts/node_survey.hpp"
#include "daemon/ctl/node/actions.hpp"
#include "daemon/ctl/node/request.hpp"
#include "daemon/ctl/query/actions.hpp"
#include "daemon/ctl/report/actions.hpp"
#include "daemon/ctl/simulate/actions.hpp"
#include "daemon/ctl/web/actions.hpp"
#include "daemon/options/command_names.hpp"
#include "parser/schema/suggest.hpp"
#include "vrrp/plan/fast_failover.hpp"

namespace sempervivum::ctl {
namespace {

constexpr std::size_t any = 1000;

using Group = CommandGroup;
constexpr std::array command_table{
    Command{Group::query, "show", "[NAME|ADDRESS...]", 0, any,
            "show the state, master and problems of each instance (the default)", show, "jcaH", show_hosts},
    Command{Group::query, "status", "[NAME|ADDRESS...]", 0, any, "the same as show", show, "jcaH", show_hosts},
    Command{Group::query, "health", "[live|ready]", 0, 1,
            "check the health of this node; exit status 0 OK, 1 WARNING, 2 CRITICAL, 3 UNKNOWN", health, "jH",
            health_of_hosts},
    Command{Group::query, "master", "NAME|ADDRESS", 1, 1, "exit with 0 if this node is the master, and with 1 if not",
            master, "j"},
    Command{Group::query, "servers", "", 0, 0, "show virtual servers and their real servers", servers, "jca"},
    Command{Group::query, "metrics", "", 0, 0, "print Prometheus metrics, or serve them with --listen", metrics, "l"},
    Command{Group::query, "events", "", 0, 0, "show recent events and their causes", events, "jcnfH", events_of_hosts},
    Command{Group::control, "reload", "[--dry-run [FILE]]", 0, 1,
            "reload the configuration and report the result; requires root", reload, "jNFH", reload_hosts},
    Command{Group::control, "failover", "[NAME...]", 0, any,
            "hand the VIPs to a peer, and abort if none takes over; requires root", failover, "jFB"},
    Command{Group::control, "maintenance", "[on|off [NAME...]]", 0, any,
            "take this node out of service, across restarts and reboots; requires root. Without an argument, show the "
            "state",
            maintenance, "jFTC"},
    Command{Group::control, "server", "drain|off|ready SERVICE SERVER", 3, 3,
            "drain, disable or re-enable a real server; requires root", server, "jwF"},
    Command{Group::diagnose, "check", "[FILE...]", 0, any,
            "check the daemon's configuration or each FILE, and compare the FILEs of a cluster's nodes; starts nothing",
            check, "jQH", check_hosts},
    Command{Group::diagnose, "try", "SCRIPT | FILE SERVICE SERVER", 1, 3,
            "have the daemon run the vrrp_script with this name once, and show its output; requires root. With three "
            "arguments, run the checks of a real server once and show requests and replies",
            trial, "j"},
    Command{Group::diagnose, "doctor", "[FILE]", 0, 1,
            "find out why the VIP or the service is lost, or why there are two masters; requires root", doctor, "jH",
            doctor_of_hosts},
    Command{Group::diagnose, "simulate", "FILE...", 0, any,
            "forecast each failure of the cluster that has these files, or replay a report", simulate, "jregLQ"},
    Command{Group::other, "report", "[FILE]", 0, 1, "write a support report without secrets; requires root", report,
            ""},
    Command{Group::other, "help", "[COMMAND]", 0, 1, "list the commands, or show one command and its options", nullptr,
            ""},
};

static_assert(std::ranges::equal(command_table, command_names, {}, &Command::name));

/// This is the other end of the commands with --hosts. It is no command for users, so the help does not list it.
constexpr Command node_request{Group::other, node_request_path, "", 0, 0, "", answer_node_request, ""};

/// The handler of an option that sets a flag.
template <auto Member>
constexpr auto set = [](Invocation &invocation, std::string_view) {
  invocation.*Member = true;
  return std::string{};
};

template <auto Member>
constexpr auto set_style = [](Invocation &invocation, std::string_view) {
  invocation.style.*Member = true;
  return std::string{};
};

/// The handler of an option that stores its value unchanged.
template <auto Member>
constexpr auto store_value = [](Invocation &invocation, std::string_view value) {
  invocation.*Member = value;
  return std::string{};
};

std::string choose_json(Invocation &invocation, std::string_view value) {
  if (!value.empty() && value != "keepalived")
    return base::format("--json takes no value or 'keepalived', not '{}'", value);
  invocation.format = value.empty() ? Format::json : Format::json_dump;
  return {};
}

std::string choose_hosts(Invocation &invocation, std::string_view value) {
  for (std::size_t begin = 0; begin <= value.size();) {
    const auto end = std::min(value.find(',', begin), value.size());
    const auto host = value.substr(begin, end - begin);
    // ssh would read a leading dash as an option.
    if (host.empty() || host.front() == '-') return base::format("--hosts takes HOST,..., not '{}'", value);
    if (!std::ranges::contains(invocation.hosts, host)) invocation.hosts.emplace_back(host);
    begin = end + 1;
  }
  return {};
}

std::string choose_await_link(Invocation &invocation, std::string_view value) {
  const auto mode = vrrp::parse_await_link(value);
  if (!mode) return base::format("--await-link takes nopreempt, always or off, not '{}'", value);
  invocation.await_link = *mode;
  return {};
}

std::string choose_fast_failover(Invocation &invocation, std::string_view value) {
  invocation.fast_failover = vrrp::parse_fast_failover(value);
  if (invocation.fast_failover) return {};
  return base::format("--fast-failover takes {}, not '{}'", vrrp::fast_failover_values, value);
}

std::string choose_count(Invocation &invocation, std::string_view value) {
  invocation.count = base::parse_number<std::size_t>(value);
  if (!invocation.count) return base::format("--lines needs a number, not '{}'", value);
  return {};
}

std::string choose_wait(Invocation &invocation, std::string_view value) {
  invocation.wait = value.empty() ? base::Duration::max() : parse_time_span(value).value_or(base::Duration{-1});
  return *invocation.wait < base::Duration::zero() ? base::format("--wait takes a time such as 5m, not '{}'", value)
                                                   : "";
}

std::string choose_duration(Invocation &invocation, std::string_view value) {
  const auto span = parse_time_span(value).value_or(base::Duration::zero());
  if (span <= base::Duration::zero()) return base::format("--for takes a time such as 2h or 1d12h, not '{}'", value);
  invocation.duration = base::in_seconds(span);
  return {};
}

using enum base::Argument;
constexpr std::array option_table{
    Option{'j', "json", optional_if_long, "keepalived", "print JSON; =keepalived: the array that SIGJSON writes",
           choose_json},
    Option{'c', "csv", none, "", "print comma-separated values, without a heading", set_style<&TableStyle::csv>},
    Option{'a', "all", none, "", "show all rows", set_style<&TableStyle::all>},
    Option{'s', "socket", required, "SOCKET", "use the daemon that has this socket", store_value<&Invocation::socket>,
           "a path"},
    Option{'H', "hosts", required, "HOST,...",
           "show, status, health, events, check, doctor: query these nodes by ssh and compare them; "
           "reload: reload these nodes in a safe order, and undo the edit if it does harm",
           choose_hosts},
    Option{'l', "listen", required, "[ADDRESS:]PORT",
           "metrics: serve them here, with a status page, /livez, /readyz and /master/NAME",
           store_value<&Invocation::listen>, "a port"},
    Option{'n', "lines", required, "COUNT", "events: show only the last COUNT events", choose_count},
    Option{'f', "follow", none, "", "events: keep printing new events", set<&Invocation::follow>},
    Option{'r', "replay", required, "FILE", "simulate: replay the events recorded in a report",
           store_value<&Invocation::replay>, "the file of a report"},
    Option{'e', "event", required, "EVENT", "simulate: show the timeline of one event, such as 'lb1 dies'",
           store_value<&Invocation::event>, "an event, such as 'lb1 dies'"},
    Option{'g', "svg", required, "FILE", "simulate: draw the timelines into FILE", store_value<&Invocation::svg_file>,
           "the name of a file"},
    Option{'L', "await-link", optional_if_long, "nopreempt|always|off", "simulate: the daemons run with this option",
           choose_await_link},
    Option{'Q', "fast-failover", optional_if_long, "SECONDS", "check, simulate: the daemons run with this option",
           choose_fast_failover},
    Option{'w', "wait", optional_if_long, "TIME", "server: wait until it has no connections, or for at most TIME",
           choose_wait},
    Option{'N', "dry-run", none, "", "reload: show what would change, and change nothing", set<&Invocation::dry_run>},
    Option{'F', "force", none, "",
           "reload: skip wrong lines, as SIGHUP does, or with --hosts apply the edit without a trial; "
           "failover, maintenance: even if no peer takes over; "
           "server: even if the quorum is lost or clients are refused",
           set<&Invocation::force>},
    Option{'B', "back", none, "", "failover: allow this node to become master again", set<&Invocation::back>},
    Option{'T', "for", required, "TIME", "maintenance on: end it after TIME, such as 2h", choose_duration},
    Option{'C', "config", required, "FILE", "maintenance: the configuration of a daemon that is stopped",
           store_value<&Invocation::config>, "the name of a file"},
    Option{'v', "version", none, "", "print the version", nullptr},
    Option{'h', "help", none, "", "print this help", nullptr},
};

Parsed usage_error(const std::string &text) {
  return {.text = base::format("keepalivedctl: {}\nTry 'keepalivedctl --help'.\n", text), .status = exit_usage};
}

Parsed unknown_command(const std::string &word) {
  if (word == "start" || word == "stop" || word == "restart")
    return usage_error(base::format("there is no command '{0}'; use 'service keepalived {0}'", word));
  const auto meant = parser::nearest(word, command_names);
  return usage_error(base::format("there is no command '{}'{}", word,
                                  meant.empty() ? "" : base::format("; did you mean '{}'?", meant)));
}

/// Returns the help of the command that `words` begin with, or the general help.
Parsed help_about(std::span<const std::string> words) {
  if (words.empty()) return {.text = usage_text()};
  const auto *command = std::ranges::find(command_table, words.front(), &Command::name);
  return command == command_table.end() ? unknown_command(words.front()) : Parsed{.text = usage_text(*command)};
}

/// Returns the part of the command line that cannot be combined with --hosts, or an empty string.
std::string refused_with_hosts(const Command &command, const Invocation &invocation,
                               const std::vector<std::string> &arguments) {
  if (invocation.hosts.empty() || command.run == show) return {};
  if (!command.takes('H')) return std::string{command.name};
  if (!arguments.empty())
    return base::format("{}{} {}", command.name, invocation.dry_run ? " --dry-run" : "", arguments.front());
  return invocation.follow && command.takes('f') ? base::format("{} --follow", command.name) : "";
}

/// Returns the command line that runs the command on one host. The remote shell reads each word once more.
std::string ssh_advice(const Command &command, const Invocation &invocation, std::span<const std::string> arguments,
                       std::span<const base::GivenOption> options) {
  const auto twice = [](std::string_view word) { return base::for_shell(base::for_shell(word)); };
  const auto program = program_on({invocation.hosts.front()}, invocation, command.help.contains("requires root"));
  auto line = base::format("{} {}", program, command.name);
  for (const auto &given : options)
    if (const auto &option = option_table[given.row.value_or(0)]; option.letter != 'H' && option.letter != 's')
      line += base::format(" --{}{}", option.name, given.value.empty() ? "" : "=" + twice(given.value));
  for (const auto &argument : arguments) line += " " + twice(argument);
  return line;
}

/// Selects the command and checks its arguments and options. `words` are the arguments that are not options.
Parsed select_command(Invocation invocation, std::vector<std::string> words, std::span<const base::GivenOption> given) {
  if (words.empty()) words.emplace_back(command_table.front().name);
  if (words.front() == node_request.name) return {.command = &node_request, .invocation = std::move(invocation)};
  const auto *command = std::ranges::find(command_table, words.front(), &Command::name);
  if (command == command_table.end()) return unknown_command(words.front());
  words.erase(words.begin());
  if (command->run == nullptr) return help_about(words);
  if (words.size() < command->min_arguments)
    return usage_error(base::format("{} needs {}", command->name, command->arguments));
  if (words.size() > command->max_arguments)
    return usage_error(base::format("{} does not take '{}'", command->name, words[command->max_arguments]));
  if (const auto command_line = refused_with_hosts(*command, invocation, words); !command_line.empty())
    return usage_error(base::format("{} does not support --hosts; run: {}", command_line,
                                    ssh_advice(*command, invocation, words, given)));
  for (const auto &one : given)
    if (const auto &option = option_table[one.row.value_or(0)]; !command->takes(option.letter))
      return usage_error(base::format("{} does not take the option --{}", command->name, option.name));
  invocation.arguments = std::move(words);
  return {.command = command, .invocation = std::move(invocation)};
}

std::string spelling(std::string_view word) { return std::string{word.substr(0, word.find('='))}; }

/// The limit of a time span is a year, far below the overflow of a Duration.
constexpr unsigned long max_span_seconds = 366UL * 24 * 3600;

std::optional<unsigned long> seconds_in(char unit) {
  switch (unit) {
    case 's': return 1;
    case 'm': return 60;
    case 'h': return 3600;
    case 'd': return 24UL * 3600;
    default: return std::nullopt;
  }
}

Parsed parse_words(std::span<char *const> argv) {
  auto line = base::read_command_line(argv, base::specs_of(option_table));
  const bool asks_about_command = !line.arguments.empty() && is_command(line.arguments.front());
  Invocation invocation;
  for (const auto &given : line.options) {
    if (!given.row) return usage_error(base::format("there is no option {}", spelling(given.spelling)));
    if (given.lacks_value) return usage_error(base::format("{} needs a value", given.spelling));
    const auto &option = option_table[*given.row];
    if (option.letter == 'h') return asks_about_command ? help_about(line.arguments) : help_about({});
    if (option.letter == 'v') return {.text = "keepalivedctl (Sempervivum) " SEMPERVIVUM_VERSION "\n"};
    if (given.value.empty() && !option.expected_value.empty())
      return usage_error(base::format("--{} needs {}", option.name, option.expected_value));
    if (const auto mistake = option.apply(invocation, given.value); !mistake.empty()) return usage_error(mistake);
  }
  return select_command(std::move(invocation), std::move(line.arguments), line.options);
}

}  // namespace

std::span<const Command> commands() { return command_table; }
std::span<const Option> options() { return option_table; }

Parsed parse(std::span<char *const> argv) {
  auto parsed = parse_words(argv);
  if (parsed.status != exit_usage) return parsed;
  // Monitoring reads exit status 2 as CRITICAL, and a mistyped check must not raise that alert.
  const auto words = argv.subspan(1);
  const auto command = std::ranges::find_if(words, is_command);
  if (command != words.end() && *command == std::string_view{"health"}) parsed.status = exit_no_answer;
  return parsed;
}

std::optional<base::Duration> parse_time_span(std::string_view text) {
  if (text.empty()) return std::nullopt;
  std::uint64_t sum = 0;
  while (!text.empty()) {
    std::uint64_t count = 0;
    const auto [rest, error] = std::from_chars(text.data(), text.data() + text.size(), count);
    if (error != std::errc{} || count > max_span_seconds) return std::nullopt;
    text.remove_prefix(static_cast<std::size_t>(rest - text.data()));
    const auto unit = text.empty() ? std::optional{1UL} : seconds_in(text.front());
    if (!unit) return std::nullopt;
    sum += count * *unit;
    if (!text.empty()) text.remove_prefix(1);
  }
  if (sum > max_span_seconds) return std::nullopt;
  return std::chrono::seconds{sum};
}

}  // namespace sempervivum::ctl
