/// Checks whose failures do not count yet.
///
/// keepalived does not run some checks that this daemon can run, so nobody knows whether they work. The same mistake is
/// usually on all nodes. Such a check runs, but has no result until its probation ends.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "base/script.hpp"

namespace sempervivum::base {

struct Probation {
  enum class Until : std::uint8_t {
    /// The check has exited with 0.
    passed,
    /// The check's interpreter has run it, with whatever result.
    started,
  };
  Until until = Until::passed;
  /// "keepalived does not run a redirection of this form"
  std::string why{};
  /// What the user should write or do.
  std::string advice{};

  /// Returns whether the run has no result because of the probation. Any other run ends the probation. The
  /// run must not have lacked resources.
  bool excuses(const RunResult &run) const;
  /// Returns the text for the log and for `health`. `subject` is such as "track script chk".
  std::string text(std::string_view subject) const;
  bool operator==(const Probation &) const = default;
};

/// Identifies a command and its user in printable characters. Handovers store the key, so its form must not change.
std::string probation_key(const Command &command);

/// The probations of a configuration, by probation_key().
using Probations = std::map<std::string, Probation>;

}  // namespace sempervivum::base
