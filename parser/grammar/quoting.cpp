#include "parser/grammar/quoting.hpp"

#include <algorithm>

#include "base/format.hpp"

namespace sempervivum::parser {

namespace {

/// Whether the word would begin a directive, or be the use of a built-in parameter.
bool resembles_directive(std::string_view word) {
  return word.find_first_of("@~$") == 0 || word.starts_with("include") || word.contains("$_");
}

bool needs_quotes(std::string_view word) {
  return word.empty() || word.find_first_of(" \t\n\r\f\v!#{}") != std::string_view::npos || resembles_directive(word);
}

bool needs_escape(char c) { return static_cast<unsigned char>(c) < 0x20 || c == '"' || c == '\'' || c == '\\'; }

/// Appends `text`, with control characters, quotes, backslashes and the `$` of built-in parameters as hexadecimal
/// escapes.
void append_escaped(std::string &out, std::string_view text, std::string_view backslash) {
  for (std::size_t at = 0; at < text.size(); ++at) {
    const auto rest = text.substr(at);
    if (needs_escape(rest.front()) || rest.starts_with("$_") || rest.starts_with("${_"))
      out += base::format("{}x{:02x}", backslash, static_cast<unsigned char>(rest.front()));
    else
      out += rest.front();
  }
}

/// Appends one argument of a double-quoted command, whose escapes are resolved twice.
void append_argument(std::string &out, std::string_view argument_text) {
  const bool grouped = argument_text.empty() || argument_text.find_first_of(" \t\n\r\f\v'") != std::string_view::npos;
  if (grouped) out += '\'';
  append_escaped(out, argument_text, "\\\\");
  if (grouped) out += '\'';
}

}  // namespace

std::string quote_text(std::string_view text) {
  std::string out = "\"";
  append_escaped(out, text, "\\");
  return out + '"';
}

std::string quote_command(const std::vector<std::string> &argv) {
  std::string out = "\"";
  for (const auto &one : argv) {
    if (out.size() > 1) out += ' ';
    append_argument(out, one);
  }
  return out + '"';
}

std::string quote_escaped_word(std::string_view word) {
  return needs_quotes(word) || std::ranges::any_of(word, needs_escape) ? quote_text(word) : std::string{word};
}

std::string quote_word(std::string_view word) {
  return needs_quotes(word) ? base::format("\"{}\"", word) : std::string{word};
}

}  // namespace sempervivum::parser
