/// The grammar of an include's shell pattern, such as `/etc/keepalived/{vrrp,lvs}/*.conf`. glob(3) finds the files.
/// These rules measure how much work that is, and name the alternatives for the check `brace_match`.
#pragma once

#include <algorithm>
#include <cstddef>

#include "parser/grammar/combinators.hpp"
#include "parser/grammar/directives.hpp"

// clang-format off
namespace sempervivum::parser::grammar::rules {

/// Counts stop here, so that the product of two cannot overflow.
inline constexpr std::size_t max_count = 0xffff;

const auto start_at_one = [](auto &context) { x3::_val(context) = 1; };
const auto add = [](auto &context) { x3::_val(context) = std::min(x3::_val(context) + x3::_attr(context), max_count); };
const auto multiply =
    [](auto &context) { x3::_val(context) = std::min(x3::_val(context) * x3::_attr(context), max_count); };

// The value of each of these rules is the number of patterns that its text expands to.

const x3::rule<struct Choice, std::size_t> choice = "choice";
const x3::rule<struct Alternative, std::size_t> alternative = "alternative";
const x3::rule<struct Pattern, std::size_t> pattern = "pattern";

const auto choice_def = '{' >> nested[alternative[add] % ','] >> ('}' | eoi);
const auto alternative_def = x3::eps[start_at_one] >> *(choice[multiply] | ~char_("{,}"));
const auto pattern_def = x3::eps[start_at_one] >> *(choice[multiply] | ~char_('{')) >> eoi;
BOOST_SPIRIT_DEFINE(choice, alternative, pattern)

const auto wildcard = char_("*?[{");

/// The braces and the parts of the path that have a wildcard are counted in a pass each.
const auto pattern_size =
    &*x3::seek[field<&PatternSize::choices>['{']]
    >> &*x3::seek[field<&PatternSize::wildcard_levels>[wildcard >> *~char_('/')]]
    >> (field<&PatternSize::alternatives>[pattern] | field<&PatternSize::is_too_deep>[remainder]);

const auto first_choice =
    field<&FirstChoice::before>[*~char_('{')]
    >> '{' >> field<&FirstChoice::alternatives>[*~char_(",}")] % ',' >> '}'
    >> field<&FirstChoice::after>[remainder];

}  // namespace sempervivum::parser::grammar::rules
// clang-format on
