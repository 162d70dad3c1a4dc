#include "daemon/ctl/commands.hpp"

#include <fmt/format.h>
#include <getopt.h>

#include <algorithm>
#include <array>
#include <charconv>

#include "daemon/ctl/actions.hpp"
#include "daemon/ctl/command_names.hpp"

namespace sempervivum::ctl {
namespace {

constexpr std::size_t any = 1000;

constexpr std::array command_table{
    Command{"show", "[NAME|ADDRESS...]", 0, any, "who is master, since when, and what is wrong (the default)", show,
            "jcaH"},
    Command{"health", "[live|ready]", 0, 1,
            "whether this node is well; exit status 0 OK, 1 WARNING, 2 CRITICAL, 3 UNKNOWN", health, "jH"},
    Command{"master", "NAME|ADDRESS", 1, 1, "exit status 0 if this node is master of it, 1 if not", master, "j"},
    Command{"servers", "", 0, 0, "virtual servers and their real servers", servers, "jca"},
    Command{"metrics", "", 0, 0, "what Prometheus wants to know; with --listen for scraping over TCP", metrics, "l"},
    Command{"reload", "[--dry-run [FILE]]", 0, 1,
            "read the configuration again, wait for the result and say it; needs root", reload, "jNF"},
    Command{"events", "", 0, 0, "what has happened lately, and why", events, "jcnf"},
    Command{"report", "[FILE]", 0, 1,
            "write all of it into a file to attach to a question, without secrets; needs root", report, ""},
    Command{"server", "drain|off|ready SERVICE SERVER", 3, 3,
            "have a real server get no new connections, or none at all, or its share again; needs root", server, "jwF"},
    Command{"try", "FILE SERVICE SERVER", 3, 3,
            "check a real server of that configuration once, and show what is asked and answered", trial, "j"},
    Command{"failover", "[NAME...]", 0, any,
            "have another router be master; if none takes over this one stays it; needs root", failover, "jFB"},
    Command{"maintenance", "on|off [NAME...]", 1, any,
            "take no part until it is off, restarts and reboots included; needs root", maintenance, "jFTC"},
    Command{"simulate", "FILE...", 0, any,
            "what a failure will do to the cluster that has these files; with --replay, what a report has recorded",
            simulate, "jreg"},
};

static_assert(std::ranges::equal(command_table, command_names, {}, &Command::name));

/// Makes a table entry of a switch.
template <auto Member>
constexpr auto set = [](Invocation &invocation, std::string_view) { return invocation.*Member = true, std::string{}; };

/// Makes a table entry of an option whose value is kept as it is.
template <auto Member>
constexpr auto keep =
    [](Invocation &invocation, std::string_view value) { return invocation.*Member = value, std::string{}; };

std::string choose_json(Invocation &invocation, std::string_view value) {
  if (!value.empty() && value != "keepalived")
    return fmt::format("--json is alone or --json=keepalived, not '{}'", value);
  invocation.format = value.empty() ? Format::json : Format::json_dump;
  return {};
}

std::string choose_hosts(Invocation &invocation, std::string_view value) {
  for (std::size_t begin = 0; begin <= value.size();) {
    const auto end = std::min(value.find(',', begin), value.size());
    const auto host = value.substr(begin, end - begin);
    // ssh would take it for an option.
    if (host.empty() || host.front() == '-') return fmt::format("--hosts is HOST,..., not '{}'", value);
    invocation.hosts.emplace_back(host);
    begin = end + 1;
  }
  return {};
}

std::string choose_count(Invocation &invocation, std::string_view value) {
  std::size_t count = 0;
  const auto *end = value.data() + value.size();
  const auto [rest, wrong] = std::from_chars(value.data(), end, count);
  if (wrong != std::errc{} || rest != end) return fmt::format("--lines needs a number, not '{}'", value);
  invocation.count = count;
  return {};
}

std::string choose_wait(Invocation &invocation, std::string_view value) {
  invocation.wait = value.empty() ? base::Duration::max() : time_span(value).value_or(base::Duration{-1});
  return *invocation.wait < base::Duration::zero() ? fmt::format("--wait takes a time such as 5m, not '{}'", value)
                                                   : "";
}

std::string choose_duration(Invocation &invocation, std::string_view value) {
  const auto span = time_span(value).value_or(base::Duration::zero());
  if (span <= base::Duration::zero()) return fmt::format("--for is a time such as 2h or 1d12h, not '{}'", value);
  invocation.duration = base::in_seconds(span);
  return {};
}

constexpr std::array option_table{
    Option{'j', "json", 2, "keepalived", "print JSON; =keepalived: the array that SIGJSON writes", choose_json},
    Option{'c', "csv", 0, "", "print comma-separated values, without a heading",
           [](Invocation &invocation, std::string_view) { return invocation.style.csv = true, std::string{}; }},
    Option{'a', "all", 0, "", "list everything, also of thousands",
           [](Invocation &invocation, std::string_view) { return invocation.style.all = true, std::string{}; }},
    Option{'s', "socket", 1, "SOCKET", "ask the daemon that has this socket", keep<&Invocation::socket>, "a path"},
    Option{'H', "hosts", 1, "HOST,...", "show, health: of these machines together, asked by ssh", choose_hosts},
    Option{'l', "listen", 1, "[ADDRESS:]PORT", "metrics: serve them there, with /livez, /readyz and /master/NAME",
           keep<&Invocation::listen>, "a port"},
    Option{'n', "lines", 1, "COUNT", "events: only the last of them", choose_count},
    Option{'f', "follow", 0, "", "events: go on with what happens", set<&Invocation::follow>},
    Option{'r', "replay", 1, "FILE", "simulate: live again what a report has recorded", keep<&Invocation::replay>,
           "the file of a report"},
    Option{'e', "event", 1, "EVENT", "simulate: the course of one event, such as 'lb1 dies'", keep<&Invocation::event>,
           "words: 'lb1 dies'"},
    Option{'g', "svg", 1, "FILE", "simulate: draw it into this file, for a run book", keep<&Invocation::picture>,
           "the name of a file"},
    Option{'w', "wait", 2, "TIME", "server: until no connection is active, or for so long", choose_wait},
    Option{'N', "dry-run", 0, "", "reload: change nothing, and say what would change, with FILE too",
           set<&Invocation::dry_run>},
    Option{'F', "force", 0, "",
           "reload: skip wrong lines, as SIGHUP does; failover, maintenance: even if no peer takes over; "
           "server: even if the quorum is lost",
           set<&Invocation::force>},
    Option{'B', "back", 0, "", "failover: this node may be master again", set<&Invocation::back>},
    Option{'T', "for", 1, "TIME", "maintenance on: it ends by itself after 2h, say", choose_duration},
    Option{'C', "config", 1, "FILE", "maintenance: the configuration of a daemon that is stopped",
           keep<&Invocation::config>, "the name of a file"},
    Option{'v', "version", 0, "", "print the version", nullptr},
    Option{'h', "help", 0, "", "print this help", nullptr},
};

std::string short_options() {
  std::string letters{":"};
  for (const auto &option : option_table) {
    letters += option.letter;
    // An optional value is for the long name only: `-j health` is no value.
    if (option.has_argument == 1) letters += ':';
  }
  return letters;
}

std::vector<::option> long_options() {
  std::vector<::option> all;
  for (const auto &option : option_table) all.push_back({option.name, option.has_argument, nullptr, option.letter});
  all.push_back({});
  return all;
}

Parsed wrong(const std::string &text) {
  return {.text = fmt::format("keepalivedctl: {}\nTry 'keepalivedctl --help'.\n", text), .status = exit_usage};
}

/// The words that are no options: a command and its arguments.
Parsed choose(Invocation invocation, std::vector<std::string> words, std::span<const Option *const> given) {
  if (words.empty()) words.emplace_back(command_table.front().name);
  const auto *command = std::ranges::find(command_table, words.front(), &Command::name);
  if (command == command_table.end()) return wrong(fmt::format("there is no command '{}'", words.front()));
  words.erase(words.begin());
  if (words.size() < command->fewest) return wrong(fmt::format("{} needs {}", command->name, command->arguments));
  if (words.size() > command->most)
    return wrong(fmt::format("{} does not take '{}'", command->name, words[command->most]));
  const bool joins = command->run == show || (command->run == health && words.empty());
  if (!invocation.hosts.empty() && !joins)
    return wrong(fmt::format("{0} is for one machine: ssh {1} keepalivedctl {0}", command->name, invocation.hosts[0]));
  for (const auto *option : given)
    if (option->letter != 's' && command->options.find(option->letter) == std::string_view::npos)
      return wrong(fmt::format("{} does not take the option --{}", command->name, option->name));
  invocation.arguments = std::move(words);
  return {.command = command, .invocation = std::move(invocation)};
}

std::string spelling(std::string_view word) { return std::string{word.substr(0, word.find('='))}; }

/// More than anybody waits, and far from what a Duration cannot hold.
constexpr unsigned long most_seconds = 366UL * 24 * 3600;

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
  std::vector<char *> words{argv.begin(), argv.end()};
  words.push_back(nullptr);
  const auto letters = short_options();
  const auto names = long_options();
  Invocation invocation;
  std::vector<const Option *> given_options;
  optind = 0;  // glibc: begin afresh
  opterr = 0;
  const auto next = [&] {
    return getopt_long(static_cast<int>(argv.size()), words.data(), letters.c_str(), names.data(), nullptr);
  };
  for (int value = next(); value != -1; value = next()) {
    const std::string_view word = words[static_cast<std::size_t>(optind - 1)];
    if (value == '?') return wrong(fmt::format("there is no option {}", spelling(word)));
    if (value == ':') return wrong(fmt::format("{} needs a value", spelling(word)));
    if (value == 'h') return {.text = usage_text()};
    if (value == 'v') return {.text = "keepalivedctl (Sempervivum) " SEMPERVIVUM_VERSION "\n"};
    const auto *option = std::ranges::find(option_table, static_cast<char>(value), &Option::letter);
    const std::string_view given = optarg != nullptr ? optarg : "";
    if (given.empty() && !option->need.empty()) return wrong(fmt::format("--{} needs {}", option->name, option->need));
    const auto mistake = option->apply(invocation, given);
    if (!mistake.empty()) return wrong(mistake);
    given_options.push_back(option);
  }
  return choose(std::move(invocation), {words.begin() + optind, words.end() - 1}, given_options);
}

}  // namespace

std::span<const Command> commands() { return command_table; }
std::span<const Option> options() { return option_table; }

Parsed parse(std::span<char *const> argv) {
  auto parsed = parse_words(argv);
  if (parsed.status != exit_usage) return parsed;
  // Monitoring takes 2 for CRITICAL, and a mistyped check must not wake anybody.
  const auto words = argv.subspan(1);
  const auto command = std::ranges::find_if(words, is_command);
  if (command != words.end() && *command == std::string_view{"health"}) parsed.status = exit_no_answer;
  return parsed;
}

std::string usage_text() {
  std::string text = "Usage: keepalivedctl [OPTION...] [COMMAND]\n\n";
  for (const auto &command : command_table)
    text += fmt::format("  {:<28} {}\n", fmt::format("{} {}", command.name, command.arguments), command.help);
  text += "\n";
  for (const auto &option : option_table) {
    auto name = fmt::format("-{}, --{}", option.letter, option.name);
    if (option.has_argument == 1) name += fmt::format("={}", option.argument);
    if (option.has_argument == 2) name += fmt::format("[={}]", option.argument);
    text += fmt::format("  {:<28} {}\n", name, option.help);
  }
  return text;
}

std::optional<base::Duration> time_span(std::string_view text) {
  if (text.empty()) return std::nullopt;
  unsigned long sum = 0;
  while (!text.empty()) {
    unsigned long count = 0;
    const auto [rest, wrong] = std::from_chars(text.data(), text.data() + text.size(), count);
    if (wrong != std::errc{} || count > most_seconds) return std::nullopt;
    text.remove_prefix(static_cast<std::size_t>(rest - text.data()));
    const auto unit = text.empty() ? std::optional{1UL} : seconds_in(text.front());
    if (!unit) return std::nullopt;
    sum += count * *unit;
    if (!text.empty()) text.remove_prefix(1);
  }
  if (sum > most_seconds) return std::nullopt;
  return std::chrono::seconds{sum};
}

}  // namespace sempervivum::ctl
