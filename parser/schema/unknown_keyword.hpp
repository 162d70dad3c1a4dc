/// Reports a statement that begins with no keyword of its block.
#pragma once

#include <cstdint>
#include <string_view>

#include "parser/findings/diagnostics.hpp"
#include "parser/schema/schema.hpp"

namespace sempervivum::parser {

/// `statement` is the text of the logical line `line`, which stands in a block with the keywords of `table`.
void report_unknown_keyword(const KeywordTable &table, std::string_view statement, std::uint32_t line,
                            Diagnostics &diagnostics);

}  // namespace sempervivum::parser
