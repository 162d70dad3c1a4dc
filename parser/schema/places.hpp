/// Where a block's settings stand, for findings about one of them that come when all is read.
#pragma once

#include <cstdint>
#include <string_view>

#include "parser/findings/span.hpp"
#include "parser/source/source.hpp"

namespace sempervivum::parser {

class Places {
 public:
  explicit Places(const Source &source) : source_{source} {}

  /// The value of the last statement `keyword` directly in the block that `block` begins, or the keyword if
  /// it stands alone; `block` itself if there is none. "authentication/auth_pass" leads into an inner block.
  SourceSpan of(SourceSpan block, std::string_view keyword) const;

  /// The same in the last block `block` outside any other that has it; not set if none has.
  SourceSpan anywhere(std::string_view block, std::string_view keyword) const;

  /// The keyword directly in the block that `block` begins whose statement or inner block has `line`; empty
  /// if that is not in the block.
  std::string_view keyword_at(SourceSpan block, std::uint32_t line) const;

 private:
  SourceSpan find(SourceSpan block, std::string_view keyword) const;

  const Source &source_;
};

}  // namespace sempervivum::parser
