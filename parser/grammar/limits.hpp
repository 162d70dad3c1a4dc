/// The limits of the grammar. They bound the stack and the time that any input can take.
#pragma once

#include <cstddef>

namespace sempervivum::parser::grammar {

/// How deeply a recursive rule descends: into blocks, into the parentheses and braces of a repetition, and into the
/// braces of an include's pattern.
inline constexpr unsigned max_nesting = 100;

/// The maximum size of `{NAME ARGUMENT}` after a `$`, and of a template's placeholder.
inline constexpr std::size_t max_enclosed_size = 1023;

}  // namespace sempervivum::parser::grammar
