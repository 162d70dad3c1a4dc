/// The grammar of lines: comments, continuation, statements and braces.
#pragma once

#include "parser/grammar/combinators.hpp"
#include "parser/grammar/lines.hpp"

// clang-format off
namespace sempervivum::parser::grammar::rules {

// A file consists of lines. A NUL byte hides the rest of its line.

const auto line_character = ~char_('\n');

const auto physical_line =
    field<&PhysicalLine::text>[*(line_character - '\0')]
    >> *lit('\0') >> -field<&PhysicalLine::has_text_after_nul>[+line_character]
    >> -lit('\n') >> field<&PhysicalLine::rest>[remainder];

// A line consists of code and a comment.
//
// A comment begins with `#` or `!`, also in the middle of a word, and ends with its line. Neither sign begins a comment
// in double quotes. In a line of a file `\#` and `\!` begin a comment too, because keepalived removes comments twice.
// Only if a parameter yields the sign does the backslash protect it; that backslash is dropped.
//
//     priority 100  # a comment
//     auth_pass a\#b              the password is a
//     auth_pass a\${_HASH}b       the password is a#b

const auto comment_sign = char_("#!");
const auto escape = '\\' >> -char_;
const auto quoted_code = '"' >> *(escape | ~char_('"')) >> -lit('"');
const auto code = *(~char_("#!\"\\") | quoted_code | (escape - ('\\' >> comment_sign)));

const auto code_and_comment =
    field<&Code::text>[code]
    >> *('\\' >> field<&Code::after_escapes>[comment_sign >> code])
    >> -(comment_sign >> remainder);

// A backslash at the end of a line, or before its comment, continues the definition of a parameter in the next line.
// It does not continue any other statement, and stays a part of that.
//
//     $VIPS= 192.0.2.1 \      # the value has two lines
//            192.0.2.2

const auto continuation = field<&ContinuedLine::backslash>['\\'] >> *blank >> eoi;

const auto continued_line =
    contains('\\') >> -field<&ContinuedLine::may_be_definition>[&char_("$@")]
    >> field<&ContinuedLine::text>[*(char_ - continuation)] >> continuation;

// The placeholders of template engines are not part of the language. They are recognised so that their braces open no
// block, and so that a template that was not rendered is reported. In quotes they may be meant for a called program.

const auto placeholder = &lit('{') >> (enclosed("{{", "}}") | enclosed("{%", "%}") | enclosed("{$", "}"));

const auto escaped_quote = lit("\\\"");
const auto quoted_text = '"' >> *(escaped_quote | ~char_('"')) >> -lit('"');

const auto next_placeholder =
    contains('{') >> *(~char_("{\"\\") | escaped_quote | quoted_text | (char_ - placeholder))
    >> field<&Placeholder::text>[placeholder] >> field<&Placeholder::rest>[remainder];

/// Filters and arguments may follow the name, as in `{{ pass | default('sesame') }}`.
const auto placeholder_name = field<&Text::text>[*~char_("|('\":=")];

// A line holds any number of statements and braces. A statement ends at the next brace or with its line; there is no
// semicolon. The braces in double quotes, in `${NAME}` and in placeholders belong to the statement. Single quotes do
// not protect a brace. Unlike in the rule for comments, a `\"` ends the double quotes here.
//
//     virtual_ipaddress { 192.0.2.1 dev ${IF} }      is a statement, a brace, a statement and a brace

const auto brace = char_("{}");
const auto quoted_part = '"' >> *~char_('"') >> -lit('"');
const auto statement_text = +(~char_("{}\"$") | quoted_part | ('$' >> -enclosed("{", "}")) | placeholder);

const auto statement_or_brace =
    field<&LinePart::text>[statement_text | brace] >> *blank >> field<&LinePart::rest>[remainder];

}  // namespace sempervivum::parser::grammar::rules
// clang-format on
