/// Reports a word that is no option of its line.
#pragma once

#include <span>

#include "parser/schema/values.hpp"

namespace sempervivum::parser {

/// Reports and skips the next word. Its value is skipped too if the option is a misspelling or `netmask`. `line` has
/// all words of the statement, and `owner` is the keyword that the line belongs to.
void skip_unknown_option(Arguments &arguments, std::span<const Word> line, const KeywordTable &table,
                         const Keyword &owner, Diagnostics &diagnostics);

}  // namespace sempervivum::parser
