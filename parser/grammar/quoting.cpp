#include "parser/grammar/quoting.hpp"

#include <fmt/format.h>

#include <iterator>

namespace sempervivum::parser {

namespace {

bool needs_quotes(std::string_view word) {
  return word.empty() || word.find_first_of(" \t\n\r\f\v!#{}") != std::string_view::npos || word.front() == '@' ||
         word.front() == '~';
}

/// Appends `text`, with control characters, quotes and backslashes as hexadecimal escapes.
void append_escaped(std::string &out, std::string_view text, std::string_view backslash) {
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte < 0x20 || c == '"' || c == '\'' || c == '\\')
      fmt::format_to(std::back_inserter(out), "{}x{:02x}", backslash, byte);
    else
      out += c;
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

std::string quote_word(std::string_view word) {
  return needs_quotes(word) ? fmt::format("\"{}\"", word) : std::string{word};
}

}  // namespace sempervivum::parser
