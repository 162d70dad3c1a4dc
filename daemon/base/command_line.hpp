/// Reads a command line with getopt_long(3) and prints the help for its options.
///
/// keepalived, keepalivedctl and genhash each have one table of options. The manual pages and shell completions are
/// generated from the same tables.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace sempervivum::base {

enum class Argument : unsigned char {
  none,
  required,
  optional,
  /// Optional, and accepted only after the long name: `-jc` means `-j -c`.
  optional_if_long,
};

struct OptionSpec {
  /// 0 if the option has only a long name.
  char letter = 0;
  const char *name = nullptr;
  Argument argument = Argument::none;
  std::string_view argument_name;
  std::string_view help;
};

/// Converts a table whose rows have the members of OptionSpec and more.
template <class Table>
std::vector<OptionSpec> specs_of(const Table &table) {
  std::vector<OptionSpec> specs;
  specs.reserve(table.size());
  for (const auto &row : table) specs.push_back({row.letter, row.name, row.argument, row.argument_name, row.help});
  return specs;
}

/// Every prefix of the option `name`, down to `shortest`, means that option, although other names begin with it too.
struct Abbreviation {
  std::string_view shortest;
  std::string_view name;
};

struct GivenOption {
  /// The index in the table; empty for an unknown option.
  std::optional<std::size_t> row;
  /// The option as it was typed, for messages: "-f" or "--use-file=x".
  std::string spelling;
  std::string value;
  /// The option requires a value and was the last word.
  bool lacks_value = false;
  /// The next word, if the option's value is optional and missing, and that word is no option.
  std::string next_word{};
};

struct CommandLine {
  std::vector<GivenOption> options;
  /// The words that are neither options nor their values.
  std::vector<std::string> arguments;
};

/// `argv` begins with the name of the program. Only one thread may call this at a time.
CommandLine read_command_line(std::span<char *const> argv, std::span<const OptionSpec> specs,
                              std::span<const Abbreviation> abbreviations = {});

/// Returns the long options that an unknown option such as `--log` abbreviates, if there are several.
std::vector<std::string> ambiguous_options(std::string_view spelling, std::span<const OptionSpec> specs);

/// Returns an entry of --help for each option.
std::string option_help(std::span<const OptionSpec> specs);

/// Breaks `text` into indented lines of at most 80 columns.
std::string wrapped(std::string_view text, std::size_t indent);

/// Returns an entry of --help with its text wrapped in the second column. `help` must not be empty.
std::string help_line(std::string_view subject, std::string_view help);

}  // namespace sempervivum::base
