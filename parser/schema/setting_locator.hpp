/// Finds the source position of a setting, for findings that are made after parsing.
#pragma once

#include <cstdint>
#include <string_view>

#include "parser/findings/span.hpp"
#include "parser/source/source.hpp"

namespace sempervivum::parser {

class SettingLocator {
 public:
  explicit SettingLocator(const Source &source) : source_{source} {}

  /// Returns the span of the value of the last `keyword` statement directly inside the block that starts at `block`.
  /// Falls back to the keyword if it has no value, and to `block` if there is no such statement. A path such as
  /// "authentication/auth_pass" descends into a nested block.
  SourceSpan of(SourceSpan block, std::string_view keyword) const;

  /// Like of(), in the last top-level block named `block` that contains the keyword. Unset if none does.
  SourceSpan anywhere(std::string_view block, std::string_view keyword) const;

  /// Returns the keyword, directly inside the block that starts at `block`, whose statement or nested block contains
  /// `line`. Empty if the line is outside the block.
  std::string_view keyword_at(SourceSpan block, std::uint32_t line) const;

 private:
  SourceSpan find(SourceSpan block, std::string_view keyword) const;

  const Source &source_;
};

}  // namespace sempervivum::parser
