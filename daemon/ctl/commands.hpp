/// The command line of keepalivedctl: one table of commands and one of options, from which
/// parsing, help, manual and completions are made.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/command_line.hpp"
#include "daemon/ctl/tables.hpp"
#include "vrrp/protocol/await_link.hpp"

namespace sempervivum::ctl {

/// Of all commands but `health`, which answers as Nagios wants it: 0 OK, 1 WARNING, 2 CRITICAL,
/// 3 UNKNOWN, which is its status for wrong usage too.
inline constexpr int exit_yes = 0;
inline constexpr int exit_no = 1;
inline constexpr int exit_usage = 2;
inline constexpr int exit_no_answer = 3;

enum class Format : unsigned char { text, json, json_dump };

struct Invocation {
  std::vector<std::string> arguments;
  Format format = Format::text;
  TableStyle style;
  /// -s; empty: the one that the system's daemon has.
  std::string socket;
  /// -H; empty: this machine.
  std::vector<std::string> hosts;
  /// --listen; empty: metrics are printed once.
  std::string listen;
  /// -n; nothing: as many as the command shows by itself.
  std::optional<std::size_t> count = {};
  /// -f
  bool follow = false;
  /// --replay; empty: none.
  std::string replay = {};
  /// --event; empty: all.
  std::string event;
  /// --svg; empty: none.
  std::string picture;
  vrrp::AwaitLink await_link = vrrp::AwaitLink::off;
  /// --wait
  std::optional<base::Duration> wait = {};
  /// --dry-run
  bool dry_run = false;
  /// --force, --back, --for (in seconds; 0: none).
  bool force = false;
  bool back = false;
  double duration = 0;
  /// --config; empty: the system's file.
  std::string config = {};
};

struct Command {
  std::string_view name;
  /// As the help shows them.
  std::string_view arguments;
  std::size_t fewest = 0;
  std::size_t most = 0;
  std::string_view help;
  /// Returns the exit status.
  int (*run)(const Invocation &invocation);
  /// The letters of its options. All commands take --socket and --help.
  std::string_view options;
};

struct Option {
  char letter = 0;
  const char *name = nullptr;
  base::Argument argument = base::Argument::none;
  std::string_view argument_name;
  std::string_view help;
  /// Returns what is wrong with the value; empty: nothing.
  std::string (*apply)(Invocation &invocation, std::string_view value);
  /// What its value has to be; empty: it may be empty too, or apply() says so.
  std::string_view need = {};
};

/// The first one is the default.
std::span<const Command> commands();
std::span<const Option> options();

struct Parsed {
  /// Null: `text` is all there is to say.
  const Command *command = nullptr;
  Invocation invocation = {};
  /// Help, or what is wrong.
  std::string text = {};
  int status = exit_yes;
};
/// `argv` is main's, program name included. Pure.
Parsed parse(std::span<char *const> argv);

std::string usage_text();

/// "5m", "1h30m", "90", a time as people give it: numbers with s, m, h or d behind them; a number alone is seconds.
/// Nothing for anything else.
std::optional<base::Duration> time_span(std::string_view text);

}  // namespace sempervivum::ctl
