/// Finds keywords on the line of another statement, where they are not read as keywords.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "parser/schema/schema.hpp"

namespace sempervivum::parser {

struct SwallowedKeyword {
  const Keyword *row = nullptr;
  /// Where its name begins in the values.
  std::uint32_t offset = 0;
};

/// Returns the keywords of `table` among `values`, which are the text after the keyword `row`. A `;` may touch them.
/// The first value, quoted words and the comment of another language are no keywords.
std::vector<SwallowedKeyword> find_swallowed_keywords(const KeywordTable &table, const Keyword &row,
                                                      std::string_view values);

}  // namespace sempervivum::parser
