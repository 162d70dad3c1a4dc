/// Lists the statements of a configuration with the layout of their braces, which the model does not keep.
#pragma once

#include <string_view>
#include <vector>

#include "parser/source/source.hpp"

namespace sempervivum::parser {

struct WrittenStatement {
  SourceSpan span;
  std::string_view keyword;
  /// The keyword of the enclosing block; empty at the top level.
  std::string_view block;
  bool has_block = false;
  /// No blank precedes the opening brace: `track_script{`.
  bool has_joined_brace = false;
  /// The line goes on after the opening brace: `track_script { chk }`.
  bool has_text_after_brace = false;
};

/// Returns the statements in their order. They refer to `source`.
std::vector<WrittenStatement> written_statements(const Source &source);

}  // namespace sempervivum::parser
