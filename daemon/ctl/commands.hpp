/// The command line of keepalivedctl. The parser, the help, the manual and the completions are all generated from one
/// table of commands and one of options.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/command_line.hpp"
#include "daemon/ctl/common/invocation.hpp"

namespace sempervivum::ctl {

/// The sections of the help.
enum class CommandGroup : unsigned char { query, control, diagnose, other };

struct Command {
  CommandGroup group = CommandGroup::other;
  std::string_view name;
  /// The arguments as the help shows them.
  std::string_view arguments;
  std::size_t min_arguments = 0;
  std::size_t max_arguments = 0;
  std::string_view help;
  /// Returns the exit status. It is null for `help`, which parse() answers.
  int (*run)(const Invocation &invocation);
  /// The letters of its options. All commands take --socket and --help.
  std::string_view options;
  /// Takes the place of `run` with --hosts.
  int (*run_on_hosts)(const Invocation &invocation) = nullptr;

  bool takes(char letter) const { return letter == 's' || letter == 'h' || options.contains(letter); }
  /// Otherwise the exit status is a verdict, or tells whether something was changed.
  bool is_output_the_result(const Invocation &invocation) const {
    if (name == "health" || name == "master") return false;
    return group == CommandGroup::query || name == "simulate" || name == "doctor" || invocation.dry_run ||
           invocation.format != Format::text || (name == "maintenance" && invocation.arguments.empty());
  }
  int execute(const Invocation &invocation) const {
    return invocation.hosts.empty() ? run(invocation) : run_on_hosts(invocation);
  }
};

struct Option {
  char letter = 0;
  const char *name = nullptr;
  base::Argument argument = base::Argument::none;
  std::string_view argument_name;
  /// Clauses that apply only to some commands begin with their names and a colon, and end with a semicolon.
  std::string_view help;
  /// Returns an error message, or an empty string if the value is valid.
  std::string (*apply)(Invocation &invocation, std::string_view value);
  /// Describes the expected value in the error for an empty one. If it is empty, apply() receives empty values too.
  std::string_view expected_value = {};
};

/// The first command is the default.
std::span<const Command> commands();
std::span<const Option> options();

struct Parsed {
  /// Null if there is no command to run, only `text` to print.
  const Command *command = nullptr;
  Invocation invocation = {};
  /// The help, the version or a usage error.
  std::string text = {};
  int status = exit_yes;
};
/// `argv` includes the program name. Pure.
Parsed parse(std::span<char *const> argv);

/// Parses "5m", "1h30m" or "90": numbers with the unit s, m, h or d. A number without a unit is seconds. Returns
/// nothing for any other text, or for more than 366 days.
std::optional<base::Duration> parse_time_span(std::string_view text);

}  // namespace sempervivum::ctl
