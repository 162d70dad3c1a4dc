/// Binds the grammar's syntax tree to the schema: each statement gets its keyword's row.
///
/// The result is a flat array: a statement's block consists of the statements after it, up to `end`. An unknown keyword
/// is skipped together with its block.
#pragma once

#include <cstdint>
#include <vector>

#include "parser/findings/diagnostics.hpp"
#include "parser/schema/schema.hpp"
#include "parser/source/source.hpp"

namespace sempervivum::parser {

struct BoundStatement {
  std::uint32_t line = 0;  // of the keyword or item
  std::uint32_t end = 0;   // index after the last statement of its block
  /// Null for an item.
  const Keyword *keyword = nullptr;
  bool has_block = false;
};

using Tree = std::vector<BoundStatement>;

/// Parses the logical lines and binds them, starting with the keywords of `root`. Wrong braces are reported and
/// repaired, and unknown statements are reported and dropped.
Tree build_tree(const Source &source, const KeywordTable &root, Diagnostics &diagnostics);

}  // namespace sempervivum::parser
