/// Finds the words of a command line to which a shell gives another meaning than the daemon does. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

namespace sempervivum::parser {

struct ShellSyntax {
  /// The index of the word that has it.
  std::size_t word = 0;
  /// How a message names it without quoting the word, which may be a secret: "`|`", "a wildcard".
  std::string_view name;
};

inline constexpr std::string_view backslash_syntax = "a backslash";

/// Returns the first syntax that was clearly written for a shell. The `&` of a URL, the `|` of a pattern and the
/// arguments of ssh make sense without one, and do not count.
std::optional<ShellSyntax> find_intended_syntax(std::string_view line);

/// Returns the first backslash of a pattern, such as '\b'. A shell keeps it in single quotes, and the daemon does not.
/// `line` has its escapes unresolved.
std::optional<ShellSyntax> find_lost_backslash(std::string_view line);

/// Returns whether a shell runs the line in another way than the daemon, whatever its author has meant.
bool differs_in_shell(std::string_view line);

}  // namespace sempervivum::parser
