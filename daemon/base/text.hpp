/// Reads numbers and fields from text.
#pragma once

#include <algorithm>
#include <charconv>
#include <optional>
#include <string_view>

namespace sempervivum::base {

/// Returns nothing unless the whole text is a number that fits the type.
template <class Number>
std::optional<Number> parse_number(std::string_view text, int radix = 10) {
  Number number{};
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number, radix);
  if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  return number;
}

/// Returns the decimal number at the beginning of the text, or `otherwise` if there is none.
template <class Number>
Number leading_number(std::string_view text, Number otherwise = 0) {
  std::from_chars(text.data(), text.data() + text.size(), otherwise);
  return otherwise;
}

/// Removes the first field and its separator from `text`, and returns the field.
inline std::string_view take_field(std::string_view &text, char separator) {
  const auto field = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(field.size() + 1, text.size()));
  return field;
}

}  // namespace sempervivum::base
