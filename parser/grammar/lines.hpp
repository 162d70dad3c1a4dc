/// Parses lines by the rules of line_rules.hpp. Each view in a result points into the parsed text, and `rest` is the
/// text after the match.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>
#include <vector>

namespace sempervivum::parser::grammar {

/// The result of a rule that yields a single text.
struct Text {
  std::string_view text;
};

struct PhysicalLine {
  /// The line up to its line feed or its first NUL byte.
  std::string_view text;
  bool has_text_after_nul = false;
  std::string_view rest;
};

/// Parses the first line of a file's text.
PhysicalLine parse_physical_line(std::string_view text);

/// A line without its comment. The backslash of each `\#` and `\!` lies between two of the parts.
struct Code {
  std::string_view text;
  std::vector<std::string_view> after_escapes;
};

Code parse_code(std::string_view line);

struct ContinuedLine {
  /// The line begins like a definition, or like a conditional that a definition may follow.
  bool may_be_definition = false;
  /// The line before the backslash.
  std::string_view text;
  std::string_view backslash;
};

/// Returns nullopt unless the line ends in a backslash.
std::optional<ContinuedLine> parse_continued_line(std::string_view line);

/// A statement, which may end in blanks, or a brace.
struct LinePart {
  std::string_view text;
  std::string_view rest;
};

/// Parses the first statement or brace of a line that is not empty.
LinePart parse_statement_or_brace(std::string_view line);

/// A template's `{{ NAME }}`, `{% STATEMENT %}` or `{$NAME}`.
struct Placeholder {
  std::string_view text;
  std::string_view rest;
};

/// Finds the first placeholder outside double quotes.
std::optional<Placeholder> find_placeholder(std::string_view statement);
/// Returns the size of the placeholder at the beginning of the text; 0 if there is none.
std::size_t placeholder_size(std::string_view text);
/// Returns a placeholder up to its filters and arguments, which may be secret.
std::string_view placeholder_name(std::string_view placeholder);

}  // namespace sempervivum::parser::grammar
