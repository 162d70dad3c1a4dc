/// Parses directives by the rules of directive_rules.hpp and pattern_rules.hpp. A function returns nullopt if the text
/// does not begin with that directive. Each view in a result points into the parsed text.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace sempervivum::parser::grammar {

/// `@ID REST` or `@^ID REST`.
struct Conditional {
  /// The whole line is a template's `@NAME@`.
  bool is_placeholder = false;
  bool negated = false;
  std::string_view config_id;
  std::string_view rest;
};

std::optional<Conditional> parse_conditional(std::string_view line);

// Parameters.

/// `$NAME=VALUE`.
struct Definition {
  std::string_view name;
  std::string_view value;
};

std::optional<Definition> parse_definition(std::string_view line);

/// `$NAME`, `${NAME}` or `${NAME ARGUMENT}`.
struct ParameterUse {
  std::string_view text;
  std::string_view name;
  std::string_view argument;
  std::string_view rest;
};

/// Finds the first use, whether or not the parameter is defined.
std::optional<ParameterUse> find_parameter_use(std::string_view line);

/// Whether the text is a valid argument of `${_ENV NAME}`.
bool is_environment_name(std::string_view argument);

/// The argument of `${_RANDOM MIN MAX}`. The default is the portable range of rand().
struct RandomRange {
  std::uint32_t min = 0;
  std::uint32_t max = 32767;
};

RandomRange parse_random_range(std::string_view argument);

/// `${NAME...}` in a statement whose parameters are substituted.
struct UnresolvedUse {
  std::string_view text;
  std::string_view name;
  /// An operator of the shell follows the name.
  bool is_shell_syntax = false;
};

std::optional<UnresolvedUse> find_unresolved_use(std::string_view statement);

// Repetitions.

struct Repetition {
  /// `~SEQ(...)`, `~SEQx(...)` or `~LST(...)`.
  std::string_view header;
  /// The parenthesis is never closed, so the text is an ordinary statement.
  bool is_unclosed = false;
  std::string_view body;
};

std::optional<Repetition> parse_repetition(std::string_view line);

enum class RepetitionKind : std::uint8_t { sequence, hexadecimal_sequence, list };

struct RepetitionHeader {
  RepetitionKind kind = RepetitionKind::sequence;
  /// The arguments without their outer blanks. There is at least one.
  std::vector<std::string_view> arguments;
};

/// Parses Repetition::header after its parameters are substituted.
RepetitionHeader parse_repetition_header(std::string_view header);

/// `{A, B, ...}` as an argument of ~LST.
struct Tuple {
  std::vector<std::string_view> elements;
};

std::optional<Tuple> parse_tuple(std::string_view argument);

struct SequenceNumber {
  bool negative = false;
  std::int64_t magnitude = 0;
};

std::optional<SequenceNumber> parse_sequence_number(std::string_view argument);

// Includes.

/// Which problems of an include are errors rather than warnings.
struct IncludeChecks {
  /// A file that matches cannot be read.
  bool read = false;
  /// No file matches a pattern without wildcards.
  bool match = false;
  /// No file matches a pattern with wildcards.
  bool wildcard_match = false;
  /// No file matches one of the alternatives in braces.
  bool brace_match = false;

  static constexpr IncludeChecks all() { return {true, true, true, true}; }
  constexpr IncludeChecks operator|(const IncludeChecks &other) const {
    return {read || other.read, match || other.match, wildcard_match || other.wildcard_match,
            brace_match || other.brace_match};
  }
};

struct Include {
  IncludeChecks checks;
  std::string_view pattern;
};

std::optional<Include> parse_include(std::string_view line);

/// The words after `include_check`.
struct IncludeCheckList {
  std::vector<std::string_view> changes;
};

std::optional<IncludeCheckList> parse_include_check(std::string_view statement);

/// One of these words.
struct IncludeCheckChange {
  bool adds = false;
  bool removes = false;
  std::string_view name;
};

IncludeCheckChange parse_include_check_change(std::string_view word);

/// How often a rule has matched.
struct MatchCount {
  std::size_t value = 0;
};

struct PatternSize {
  /// The expressions in braces.
  MatchCount choices;
  /// The parts of the path that have a wildcard or a brace.
  MatchCount wildcard_levels;
  /// The number of patterns that the braces expand to, up to 65,535.
  std::size_t alternatives = 0;
  /// The braces are nested more than max_nesting deep, and `alternatives` is unknown.
  bool is_too_deep = false;
};

PatternSize measure_pattern(std::string_view pattern);

/// A pattern, split at its first `{A,B,...}`.
struct FirstChoice {
  std::string_view before;
  std::vector<std::string_view> alternatives;
  std::string_view after;
};

std::optional<FirstChoice> parse_first_choice(std::string_view pattern);

}  // namespace sempervivum::parser::grammar
