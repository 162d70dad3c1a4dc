/// Splits statements into words, and quoted commands into argument vectors, by the rules of word_rules.hpp.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "parser/findings/span.hpp"

namespace sempervivum::parser {

struct Word {
  std::string_view text;  // without its quotes
  SourceSpan span;        // with its quotes
  bool quoted = false;
};

struct Words {
  std::vector<Word> words;
  /// Offset of a double quote that is never closed; words before it are kept.
  std::optional<std::uint32_t> unterminated;
};

/// Splits the statement of an ordinary keyword. Only double quotes group, and a quote after unquoted text begins a new
/// word. `words` is overwritten, so that its memory is reused.
void split_words(std::string_view statement, std::uint32_t line, Words &words);

/// A statement's first word, without its quotes.
std::string_view first_word(std::string_view statement);

/// A word whose quotes and escapes are resolved.
struct EscapedWord {
  std::string text;
  std::string_view written;
  std::uint32_t offset = 0;
};

struct EscapedWords {
  std::vector<EscapedWord> words;
  /// Offset of an unclosed quote or a lone backslash.
  std::optional<std::uint32_t> unterminated;
  /// The end of the text closes that quote, so `words` is complete.
  bool is_closed_by_end = false;
};

/// Splits the statement of a keyword that takes a command or a pattern. Single and double quotes group, also within a
/// word. The escapes \xHH, \0 to \377, \cX, \a \b \E \f \n \r \t \v are resolved; any other escaped character is
/// literal.
EscapedWords split_escaped(std::string_view statement);

/// Returns EscapedWord::written without its quotes, but with its escapes.
std::string without_grouping_quotes(std::string_view written);

/// Splits a command line, which is one word from split_escaped(), a second time by the same rules. So `"sh -c \"a b\""`
/// has the arguments sh, -c and `a b`. Returns nullopt if a quote is never closed.
std::optional<std::vector<std::string>> split_command(std::string_view command);

}  // namespace sempervivum::parser
