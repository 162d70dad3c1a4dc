/// The grammar of a statement's words. The first word is the keyword, except in a list such as virtual_ipaddress. The
/// keyword's row in parser/schema says which words may follow, and atoms.cpp has the rules for numbers and addresses.
#pragma once

#include <string>
#include <vector>

#include "parser/grammar/combinators.hpp"
#include "parser/grammar/words.hpp"

// clang-format off
namespace sempervivum::parser::grammar::rules {

struct NextWord {
  std::string_view written;
  std::string_view text;
  bool quoted = false;
  std::string_view rest;
};

struct UnquotedParts {
  std::vector<std::string_view> parts;
};

// Blanks separate words. Double quotes group them, and a quote after other text begins a new word. Single quotes and
// backslashes are ordinary characters. A quote that is never closed ends the words.
//
//     router_id "load balancer 1"

const auto bare_word = field<&NextWord::text>[+(non_blank - '"')];
const auto open_quoted_word = field<&NextWord::quoted>['"'] >> field<&NextWord::text>[*~char_('"')];

const auto next_word =
    *blank >> field<&NextWord::written>[bare_word | (open_quoted_word >> '"')] >> field<&NextWord::rest>[remainder];

const auto keyword = bare_word | open_quoted_word;

// A keyword that takes a command or a regular expression splits its statement by another rule: single and double quotes
// group, also within a word, and a backslash begins an escape, even in single quotes. The word that holds a command is
// then split a second time by this rule, which yields the program and its arguments.
//
//     script "/bin/sh -c 'test -e /run/x'" USER GROUP

const auto as_byte = [](auto &context) { x3::_val(context) = static_cast<char>(x3::_attr(context)); };
const auto as_control = [](auto &context) { x3::_val(context) = static_cast<char>(x3::_attr(context) & 0x1f); };

const x3::symbols<char> letter_escape{
    {"a", '\a'}, {"b", '\b'}, {"E", '\x1b'}, {"f", '\f'}, {"n", '\n'}, {"r", '\r'}, {"t", '\t'}, {"v", '\v'}};

const x3::rule<struct HexEscape, char> hex_escape = "hex escape";
const x3::rule<struct OctalEscape, char> octal_escape = "octal escape";
const x3::rule<struct ControlEscape, char> control_escape = "control escape";
const x3::rule<struct EscapedByte, char> escaped_byte = "escape";

const auto hex_escape_def = ('x' >> x3::uint_parser<unsigned, 16, 1, 2>{})[as_byte];
const auto octal_escape_def = (x3::uint_parser<unsigned, 8, 1, 3>{})[as_byte];
const auto control_escape_def = ('c' >> char_)[as_control];
const auto escaped_byte_def = '\\' >> (hex_escape | octal_escape | control_escape | letter_escape | char_);
BOOST_SPIRIT_DEFINE(hex_escape, octal_escape, control_escape, escaped_byte)

const auto double_quoted = '"' >> *(escaped_byte | ~char_("\"\\")) >> '"';
const auto single_quoted = '\'' >> *(escaped_byte | ~char_("'\\")) >> '\'';
const auto unquoted = +(escaped_byte | (non_blank - char_("\"'\\")));

const x3::rule<struct ShellWord, std::string> shell_word = "word of a command";
const auto shell_word_def = +(double_quoted | single_quoted | unquoted);
BOOST_SPIRIT_DEFINE(shell_word)

// The end of the text closes a quote if it directly follows that quote or an escape. The word is then used.
//
//     script "/bin/check""

const auto double_quoted_to_end = '"' >> *(escaped_byte | (~char_("\"\\") >> !eoi)) >> eoi;
const auto single_quoted_to_end = '\'' >> *(escaped_byte | (~char_("'\\") >> !eoi)) >> eoi;

const x3::rule<struct QuotedToEnd, std::string> quoted_to_end = "quote that the end closes";
const auto quoted_to_end_def = double_quoted_to_end | single_quoted_to_end;
BOOST_SPIRIT_DEFINE(quoted_to_end)

// keepalived 2.3.2 and later only remove the quotes in the first step, and leave the escapes to the second.

const auto kept_escape = '\\' >> char_;

const auto unquoted_parts =
    *(('"' >> field<&UnquotedParts::parts>[*(kept_escape | ~char_('"'))] >> -lit('"'))
      | ('\'' >> field<&UnquotedParts::parts>[*(kept_escape | ~char_('\''))] >> -lit('\''))
      | field<&UnquotedParts::parts>[+(kept_escape | ~char_("\"'"))]);

}  // namespace sempervivum::parser::grammar::rules
// clang-format on
