/// Repairs the braces of a file that the grammar rejects, or whose blocks do not fit their keywords.
///
/// One mistake produces one finding. A missing or extra brace is detected by a keyword that is valid only in an
/// enclosing block, or in the block that was closed last. The repair does not recurse, however deeply the file nests.
#pragma once

#include <vector>

#include "parser/findings/diagnostics.hpp"
#include "parser/grammar/blocks.hpp"
#include "parser/schema/schema.hpp"
#include "parser/source/source.hpp"

namespace sempervivum::parser {

/// Returns the statements with missing braces inserted and extra ones removed, and reports each of these changes. An
/// unknown or misplaced statement is reported and left out together with its block. The result is therefore nested no
/// deeper than the schema, and the grammar accepts it.
std::vector<grammar::Token> repair_braces(const Source &source, const KeywordTable &root, Diagnostics &diagnostics);

}  // namespace sempervivum::parser
