/// What is known about a script on this host.
#pragma once

#include <cstdint>
#include <string>

namespace sempervivum::parser {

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
  enum class Verdict : std::uint8_t { fine, not_found, not_executable, unsafe, unknown_user };
  Verdict verdict = Verdict::fine;
  /// The cause: "/opt/x is writable by group users".
  std::string reason;
  /// keepalived's own test does not look at this, so it is apart from the verdict.
  InterpreterFacts interpreter{};
};

}  // namespace sempervivum::parser
