/// Step 2, the line: statements to words, and quoted commands to argument vectors.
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

/// Ordinary keywords: only the double quote groups, and one that follows
/// unquoted text begins a new word. `words` is reused.
void split_words(std::string_view statement, std::uint32_t line, Words &words);

/// A word whose quotes and escapes are resolved.
struct EscapedWord {
  std::string text;
  std::string_view written;
  std::uint32_t offset = 0;
};

struct EscapedWords {
  std::vector<EscapedWord> words;
  /// Offset of what cannot be read: a quote that is never closed, or a lone backslash.
  std::optional<std::uint32_t> unterminated;
};

/// Keywords that take a command or a pattern: both quotes group, also within a word, and the escapes
/// \xHH, \0 to \377, \cX, \a \b \E \f \n \r \t \v are resolved; any other escaped character is itself.
EscapedWords split_escaped(std::string_view statement);

/// A command line, which is one such word, to its arguments: it is split in the same way once more.
/// So `"sh -c \"a b\""` has the arguments sh, -c and `a b`. Nothing when a quote is never closed.
std::optional<std::vector<std::string>> split_command(std::string_view command);

/// The inverse of both steps: a command in double quotes.
std::string quote_command(const std::vector<std::string> &argv);
/// The inverse of the first step: one word in double quotes.
std::string quote_text(std::string_view text);

/// A word as an ordinary keyword takes it: in double quotes where it needs them.
std::string quote_word(std::string_view word);

}  // namespace sempervivum::parser
