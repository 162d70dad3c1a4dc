#include "parser/source/words.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/spirit/home/x3.hpp>

namespace sempervivum::parser {

namespace {

namespace x3 = boost::spirit::x3;

using Iterator = const char *;

const auto blank = x3::char_(" \t\n\r\f\v");

// Statements.

const auto bare_word = x3::raw[+~x3::char_(" \t\n\r\f\v\"")];
const auto quoted_word = '"' >> x3::raw[*~x3::char_('"')] >> '"';

/// Appends each word that the grammar matches to `out`.
struct WordSink {
  std::string_view statement;
  std::uint32_t line;
  Words &out;

  void operator()(const boost::iterator_range<Iterator> &range, bool quoted) const {
    const std::string_view text{range.begin(), static_cast<std::size_t>(range.end() - range.begin())};
    const auto offset = static_cast<std::uint32_t>(range.begin() - statement.data());
    const auto size = static_cast<std::uint32_t>(text.size());
    const auto span = quoted ? SourceSpan{line, offset - 1, size + 2} : SourceSpan{line, offset, size};
    out.words.push_back({text, span, quoted});
  }
};

// Commands. Characters are treated as bytes, whether or not char is signed.

const auto byte_of = [](auto &context) { x3::_val(context) = static_cast<char>(x3::_attr(context)); };
const auto control_of = [](auto &context) { x3::_val(context) = static_cast<char>(x3::_attr(context) & 0x1f); };

struct SingleEscapes : x3::symbols<char> {
  SingleEscapes() { add("a", '\a')("b", '\b')("E", '\x1b')("f", '\f')("n", '\n')("r", '\r')("t", '\t')("v", '\v'); }
};
const SingleEscapes single_escapes;

const x3::rule<struct HexEscape, char> hex_escape = "hex escape";
const x3::rule<struct OctalEscape, char> octal_escape = "octal escape";
const x3::rule<struct ControlEscape, char> control_escape = "control escape";
const x3::rule<struct Character, char> character = "character";

const auto hex_escape_def = ('x' >> x3::uint_parser<unsigned, 16, 1, 2>{})[byte_of];
const auto octal_escape_def = (x3::uint_parser<unsigned, 8, 1, 3>{})[byte_of];
const auto control_escape_def = ('c' >> x3::char_)[control_of];
const auto character_def = '\\' >> (hex_escape | octal_escape | control_escape | single_escapes | x3::char_);
BOOST_SPIRIT_DEFINE(hex_escape, octal_escape, control_escape, character)

const auto double_quoted = '"' >> *(character | ~x3::char_("\"\\")) >> '"';
const auto single_quoted = '\'' >> *(character | ~x3::char_("'\\")) >> '\'';
const auto unquoted = +(character | ~x3::char_(" \t\n\r\f\v\"'\\"));

const x3::rule<struct ArgumentTag, std::string> argument = "argument";
const auto argument_def = +(double_quoted | single_quoted | unquoted);
BOOST_SPIRIT_DEFINE(argument)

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

void split_words(std::string_view statement, std::uint32_t line, Words &words) {
  words.words.clear();
  words.unterminated.reset();
  const WordSink sink{statement, line, words};
  const auto on_bare = [&](auto &context) { sink(x3::_attr(context), false); };
  const auto on_quoted = [&](auto &context) { sink(x3::_attr(context), true); };
  Iterator at = statement.data();
  const Iterator end = at + statement.size();
  x3::parse(at, end, *blank >> *((quoted_word[on_quoted] | bare_word[on_bare]) >> *blank));
  if (at != end) words.unterminated = static_cast<std::uint32_t>(at - statement.data());
}

EscapedWords split_escaped(std::string_view statement) {
  EscapedWords split;
  Iterator at = statement.data();
  const Iterator end = at + statement.size();
  for (;;) {
    x3::parse(at, end, x3::omit[*blank]);
    const auto begin = at;
    std::string text;
    if (at == end || !x3::parse(at, end, argument, text)) break;
    split.words.push_back({std::move(text),
                           {begin, static_cast<std::size_t>(at - begin)},
                           static_cast<std::uint32_t>(begin - statement.data())});
  }
  if (at != end) split.unterminated = static_cast<std::uint32_t>(at - statement.data());
  return split;
}

std::optional<std::vector<std::string>> split_command(std::string_view command) {
  auto split = split_escaped(command);
  if (split.unterminated) return std::nullopt;
  std::vector<std::string> argv;
  for (auto &word : split.words) argv.push_back(std::move(word.text));
  return argv;
}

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
