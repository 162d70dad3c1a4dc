/// Text with the source position of each of its parts. Expansion works on these fragments.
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

  /// Returns up to `count` bytes from `begin` on, with their positions.
  Fragment sub(std::size_t begin, std::size_t count = std::string_view::npos) const;
  /// Returns the fragment of `view`, which is a part of `text`.
  Fragment part(std::string_view view) const;
  Position position() const { return first.position; }
  std::uint32_t expansion() const { return first.expansion; }
};

/// Concatenates fragments. finish() stores the text in the Source.
class FragmentBuilder {
 public:
  void append(const Fragment &part);
  std::size_t size() const { return text_.size(); }
  std::string_view text() const { return text_; }
  Fragment finish(Source &source) &&;

 private:
  std::string text_;
  std::vector<Piece> pieces_;
};

Fragment trimmed(const Fragment &fragment);

/// Strips the comment, the backslashes of `\#` and `\!`, and the outer blanks from the result of a substitution.
Fragment without_comment(const Fragment &fragment, Source &source);

}  // namespace sempervivum::parser
