/// What is known about a script on this host.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/probation.hpp"

namespace sempervivum::parser {

/// The user of the scripts without script_user, if the host has it.
inline constexpr const char *default_script_user = "keepalived_script";

struct InterpreterFacts {
  enum class Kind : std::uint8_t {
    fine,
    /// The script has no `#!` line, so /bin/sh runs it.
    unnamed,
    missing,
    /// The line ends or the encoding are those of Windows.
    wrong_text_format,
  };
  Kind kind = Kind::fine;
  /// Why the script cannot run: "its interpreter /usr/bin/python does not exist". It is empty if the script can.
  std::string obstacle{};
};

struct ScriptFacts {
  /// A script is `hidden` if the user who asks may not search its directory.
  enum class Verdict : std::uint8_t { fine, not_found, not_executable, unsafe, unknown_user, hidden };
  Verdict verdict = Verdict::fine;
  /// The cause: "/opt/x is writable by group users".
  std::string reason;
  /// keepalived's own test does not look at this, so it is apart from the verdict.
  InterpreterFacts interpreter{};
  /// Set if this daemon runs the command and keepalived does not.
  std::optional<base::Probation> disabled_by_keepalived{};
  /// The command is a redirection from /dev/tcp or /dev/udp, and this host's /bin/sh does not know these.
  bool lacks_bash = false;
  /// The verdict holds only for the user who asks: a daemon that runs as root can run the script.
  bool runs_for_root = false;
  /// The path of the file that is executed, if the script may run.
  std::string program{};
};

/// Returns how to remove the obstacle of the script `name`.
std::string interpreter_advice(const InterpreterFacts &facts, std::string_view name);

/// The commands `< FILE` and `> FILE` test whether a file can be opened. They are the only ones that /bin/sh runs.
bool is_redirection_command(const std::vector<std::string> &argv);
/// Returns whether a word names a network connection in the notation of bash.
bool opens_connection(const std::vector<std::string> &argv);
/// Returns what to write in place of a redirection command. The text shows no secret.
std::string redirection_advice(const std::vector<std::string> &argv);

}  // namespace sempervivum::parser
