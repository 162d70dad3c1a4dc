/// Step 2 for the whole file: builds a tree of directives from the logical lines.
///
/// The tree is a flat array: a directive's block consists of the directives after it, up to `end`. Neither building nor
/// freeing it recurses, however deeply the file nests.
///
/// One mistake produces one finding. A missing or extra brace is detected by a keyword that is valid only in an
/// enclosing block, or in the block that was closed last. An unknown keyword is skipped together with its block.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "parser/findings/diagnostics.hpp"
#include "parser/schema/schema.hpp"
#include "parser/source/source.hpp"

namespace sempervivum::parser {

struct Directive {
  std::uint32_t line = 0;  // of the keyword or item
  std::uint32_t end = 0;   // index after the last directive of its block
  /// Null for an item.
  const Keyword *keyword = nullptr;
  bool has_block = false;
};

using Tree = std::vector<Directive>;

/// Builds the tree, starting with the keywords of `root`. Unknown statements are reported and dropped.
Tree build_tree(const Source &source, const KeywordTable &root, Diagnostics &diagnostics);

/// A statement's first word, without its quotes.
std::string_view first_word(std::string_view statement);

}  // namespace sempervivum::parser
