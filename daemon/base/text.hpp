/// Reads numbers and fields from text, and normalises it.
#pragma once

#include <algorithm>
#include <charconv>
#include <optional>
#include <ranges>
#include <string>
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

/// Returns a view of the fields of `text`. An empty text has none, and a separator at the end is followed by an empty
/// one.
inline auto split(std::string_view text, char separator) {
  return text | std::views::split(separator) |
         std::views::transform([](auto field) { return std::string_view{field}; });
}

/// Returns the rest of the first field that begins with `prefix`, or an empty text.
inline std::string field_after(std::string_view prefix, std::string_view text, char separator) {
  for (const auto field : split(text, separator))
    if (field.starts_with(prefix)) return std::string{field.substr(prefix.size())};
  return {};
}

/// Quotes a word for a POSIX shell.
inline std::string shell_quoted(std::string_view word) {
  std::string text{"'"};
  for (const char one : word) text += one == '\'' ? std::string{"'\\''"} : std::string{one};
  return text + "'";
}

/// Removes the characters of `blanks` from both ends.
constexpr std::string_view trimmed(std::string_view text, std::string_view blanks) {
  text.remove_prefix(std::min(text.find_first_not_of(blanks), text.size()));
  return text.substr(0, text.find_last_not_of(blanks) + 1);
}

/// Changes only the letters of ASCII.
constexpr char to_lower(char letter) {
  return letter >= 'A' && letter <= 'Z' ? static_cast<char>(letter - 'A' + 'a') : letter;
}

inline std::string lower_case(std::string_view text) {
  std::string lower{text};
  std::ranges::transform(lower, lower.begin(), to_lower);
  return lower;
}

constexpr bool equal_ignoring_case(std::string_view left, std::string_view right) {
  return std::ranges::equal(left, right, {}, to_lower, to_lower);
}

}  // namespace sempervivum::base
