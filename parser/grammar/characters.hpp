/// The blanks of keepalived.conf, and searches for code that examines a single word or masks a line.
#pragma once

#include <cstddef>
#include <string_view>

namespace sempervivum::parser {

/// The characters that separate words.
inline constexpr char blank_characters[] = " \t\n\r\f\v";

constexpr bool is_blank(char c) { return c == ' ' || (c >= '\t' && c <= '\r'); }

/// Returns the index of the first byte at or after `from` that satisfies `is_wanted`, or npos.
template <class Wanted>
std::size_t find_where(Wanted is_wanted, std::string_view text, std::size_t from = 0) {
  for (; from < text.size(); ++from)
    if (is_wanted(text[from])) return from;
  return std::string_view::npos;
}

constexpr std::string_view without_outer_blanks(std::string_view text) {
  while (!text.empty() && is_blank(text.front())) text.remove_prefix(1);
  while (!text.empty() && is_blank(text.back())) text.remove_suffix(1);
  return text;
}

/// Returns where `part`, which is a view into `whole`, begins.
constexpr std::size_t offset_in(std::string_view whole, std::string_view part) {
  return static_cast<std::size_t>(part.data() - whole.data());
}

}  // namespace sempervivum::parser
