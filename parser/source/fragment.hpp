/// Text with the source position of each of its parts. Step 1 works on these fragments.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "parser/source/source.hpp"

namespace sempervivum::parser {

/// A view with its pieces. The bytes belong to the Source. Most fragments are
/// one piece of a file; only substitution makes more.
struct Fragment {
  std::string_view text;
  Piece first;              // covers text from 0
  std::vector<Piece> more;  // ascending offsets above 0

  Fragment sub(std::size_t begin, std::size_t count = std::string_view::npos) const;
  Position position() const { return first.position; }
  std::uint32_t expansion() const { return first.expansion; }
};

/// Concatenates fragments. finish() stores the text in the Source.
class FragmentBuilder {
 public:
  void append(const Fragment &part);
  std::size_t size() const { return text_.size(); }
  Fragment finish(Source &source) &&;

 private:
  std::string text_;
  std::vector<Piece> pieces_;
};

/// Whether `c` separates words.
constexpr bool is_blank(char c) { return c == ' ' || c == '\t' || c == '\n' || c == '\r' || c == '\f' || c == '\v'; }

/// Returns the index of the first byte at or after `from` that satisfies `is_wanted`, or npos. Every byte of a
/// configuration passes through here, and std::string_view::find_first_of() would make a function call for each.
template <class Wanted>
std::size_t find_where(Wanted is_wanted, std::string_view text, std::size_t from = 0) {
  for (; from < text.size(); ++from)
    if (is_wanted(text[from])) return from;
  return std::string_view::npos;
}

std::string_view without_outer_blanks(std::string_view text);
Fragment trimmed(const Fragment &fragment);

/// Strips the comment and the outer blanks. Outside double quotes, `!` and `#` begin a comment unless a backslash
/// precedes them; that backslash is removed.
Fragment without_comment(const Fragment &fragment, Source &source);

}  // namespace sempervivum::parser
