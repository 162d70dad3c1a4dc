/// The grammar of directives: conditionals, parameters, repetitions and includes.
///
/// A directive stands where a statement could begin: at the beginning of a line, after a brace, or after a conditional
/// or repetition. It takes the rest of the line, braces included. The text that it yields is parsed like a line of the
/// file, so it may hold further directives.
#pragma once

#include <cstdint>

#include "parser/grammar/combinators.hpp"
#include "parser/grammar/directives.hpp"

// clang-format off
namespace sempervivum::parser::grammar::rules {

// A conditional keeps the rest of its line only on the node with that config id, or with `^` on all other nodes. A line
// that is just `@NAME@` is the placeholder of a template.
//
//     @lb1   priority 150
//     @^lb1  priority 100

const auto last_at_sign = '@' >> eoi;

const auto conditional =
    '@' >> -field<&Conditional::is_placeholder>[&(*(non_blank - last_at_sign) >> last_at_sign)]
    >> -field<&Conditional::negated>['^'] >> field<&Conditional::config_id>[*non_blank]
    >> *blank >> field<&Conditional::rest>[remainder];

// A definition gives a parameter a value. No blank may precede the `=`. The definition holds for all later lines and
// files, until the next one of that name. Parameters in the value are substituted at each use, not at the definition.
//
//     $IF=eth0

const auto name = char_("a-zA-Z_") >> *char_("a-zA-Z0-9_");

const auto definition =
    '$' >> field<&Definition::name>[name] >> '=' >> *blank >> field<&Definition::value>[remainder];

// `${NAME}` may be used anywhere in a line, also in quotes, except in the id of a conditional. `$NAME` must be followed
// by a blank, a comma, a `)` or the end of the line, so `$IF:1` and `"$IF"` are ordinary text. So is an undefined
// parameter. A parameter with several lines can only be used at the end of a line.
//
//     interface $IF
//     label ${IF}:1

const auto bare_use = field<&ParameterUse::name>[name] >> &(blank | ',' | ')' | eoi);

const auto braced_use =
    &enclosed("{", "}") >> '{' >> field<&ParameterUse::name>[name]
    >> -(+blank >> field<&ParameterUse::argument>[*~char_('}')]) >> '}';

const auto next_use =
    contains('$') >> x3::seek[field<&ParameterUse::text>['$' >> (bare_use | braced_use)]]
    >> field<&ParameterUse::rest>[remainder];

// The built-in parameters are _INSTANCE (the config id), _PWD (the directory of the file), _HASH (`#`), _BANG (`!`),
// and these two, which take an argument:
//
//     ${_ENV NAME}
//     ${_RANDOM [MIN [MAX]]}

const auto environment_name = name >> eoi;

const auto random_range =
    (field<&RandomRange::min>[x3::uint32] | *char_("0-9")) >> *blank >> -field<&RandomRange::max>[x3::uint32];

// A `${...}` that remains after substitution is an undefined parameter, or is meant for a shell: `${PASSWORD:-sesame}`.

const auto unresolved_use =
    "${" >> field<&UnresolvedUse::name>[*~char_(" \t:=?+/%#,^}-")]
    >> -field<&UnresolvedUse::is_shell_syntax>[~char_(" \t}")] >> *~char_('}') >> '}';

const auto first_unresolved_use =
    contains('$') >> *(~char_('$') | ('$' >> !lit('{'))) >> field<&UnresolvedUse::text>[unresolved_use];

// A repetition yields the rest of its line once for each value. Its variables are parameters.
//
//     ~SEQ(VARIABLE, [START, [STEP,]] END) TEXT       ~SEQ(I, 2, 2, 6) eth$I             yields eth2, eth4, eth6
//     ~LST(VARIABLE, VALUE, ...) TEXT                 ~LST(I, a, b) eth$I                yields etha, ethb
//     ~LST({VARIABLE, ...}, {VALUE, ...}, ...) TEXT   ~LST({A, B}, {1, 2}, {3}) ${A}x$B  yields 1x2, 3x
//
// START defaults to 1, and STEP to 1 or -1, whichever leads to END. ~SEQx yields hexadecimal values without a prefix.

const x3::symbols<RepetitionKind> repetition_keyword{
    {"~SEQ", RepetitionKind::sequence},
    {"~SEQx", RepetitionKind::hexadecimal_sequence},
    {"~LST", RepetitionKind::list}};

const x3::rule<struct InParentheses> in_parentheses = "parentheses";
const auto in_parentheses_def = '(' >> nested[*(in_parentheses | ~char_("()"))] >> ')';
BOOST_SPIRIT_DEFINE(in_parentheses)

const auto repetition =
    field<&Repetition::header>[repetition_keyword >> *blank >> (in_parentheses | field<&Repetition::is_unclosed>['('])]
    >> *blank >> field<&Repetition::body>[remainder];

// The arguments are parsed after their parameters are substituted. Commas separate those of ~LST, except in braces.
// Commas or blanks separate those of ~SEQ.

const auto last_parenthesis = ')' >> eoi;
const auto argument_character = char_ - last_parenthesis;

const x3::rule<struct InBraces> in_braces = "braces";
const auto in_braces_def = '{' >> nested[*(in_braces | (argument_character - '}'))] >> -lit('}');
BOOST_SPIRIT_DEFINE(in_braces)

const auto list_arguments = field<&RepetitionHeader::arguments>[*(in_braces | (argument_character - ','))] % ',';

const auto sequence_separator = (*blank >> ',' >> *blank) | (+blank >> !last_parenthesis);
const auto sequence_arguments =
    *blank >> field<&RepetitionHeader::arguments>[*(argument_character - ',' - blank)] % sequence_separator >> *blank;

const auto opening = field<&RepetitionHeader::kind>[repetition_keyword] >> *blank >> '(';

const auto repetition_header =
    ((&lit("~LST") >> opening >> list_arguments) | (opening >> sequence_arguments)) >> last_parenthesis;

const auto tuple = '{' >> field<&Tuple::elements>[*(in_braces | ~char_(",}"))] % ',' >> '}' >> eoi;

/// A number of ~SEQ is written as in C: 0x1f is hexadecimal, and 017 is octal.
const auto sequence_number =
    -(field<&SequenceNumber::negative>['-'] | '+')
    >> (('0' >> char_("xX") >> field<&SequenceNumber::magnitude>[x3::uint_parser<std::int64_t, 16>{}])
        | (&lit('0') >> field<&SequenceNumber::magnitude>[x3::uint_parser<std::int64_t, 8>{}])
        | field<&SequenceNumber::magnitude>[x3::uint_parser<std::int64_t, 10>{}])
    >> eoi;

// An include yields the lines of all files that match a shell pattern. The pattern extends to the end of the line. The
// last letter of the keyword selects which problems are errors rather than warnings. A relative pattern begins in the
// directory of the including file. Quotes are a part of the pattern.
//
//     include /etc/keepalived/conf.d/*.conf

const x3::symbols<IncludeChecks> include_keyword{
    {"include", {}},
    {"includer", {.read = true}},
    {"includem", {.read = true, .match = true}},
    {"includew", {.read = true, .match = true, .wildcard_match = true}},
    {"includeb", {.read = true, .brace_match = true}},
    {"includea", IncludeChecks::all()}};

const auto include = field<&Include::checks>[include_keyword] >> +blank >> field<&Include::pattern>[remainder];

// The statement `include_check` selects these checks for the includes after it. A name with a sign is added or removed;
// a first name without a sign replaces the checks. No name means all of them.
//
//     include_check [[+|-]read] [[+|-]match] [[+|-]wildcard_match] [[+|-]brace_match]

const auto include_check = "include_check" >> *(*blank >> field<&IncludeCheckList::changes>[+non_blank]);

const auto include_check_change =
    -(field<&IncludeCheckChange::adds>['+'] | field<&IncludeCheckChange::removes>['-'])
    >> field<&IncludeCheckChange::name>[remainder];

}  // namespace sempervivum::parser::grammar::rules
// clang-format on
