#include "parser/source/fragment.hpp"

#include <algorithm>

#include "parser/grammar/characters.hpp"
#include "parser/grammar/lines.hpp"

namespace sempervivum::parser {

Fragment Fragment::sub(std::size_t begin, std::size_t count) const {
  const auto start = static_cast<std::uint32_t>(std::min(begin, text.size()));
  const auto later_pieces = std::ranges::upper_bound(more, start, {}, &Piece::offset);
  // The piece that contains `start` becomes the first one, without its text before `start`.
  auto first_piece = later_pieces == more.begin() ? first : *(later_pieces - 1);
  first_piece.position.column += start - first_piece.offset;
  first_piece.offset = 0;
  Fragment result{text.substr(start, count), first_piece, {}};
  const auto end = start + result.text.size();
  for (auto piece = later_pieces; piece != more.end() && piece->offset < end; ++piece) {
    result.more.push_back(*piece);
    result.more.back().offset -= start;
  }
  return result;
}

Fragment Fragment::part(std::string_view view) const { return sub(offset_in(text, view), view.size()); }

void FragmentBuilder::append(const Fragment &part) {
  const auto shift = static_cast<std::uint32_t>(text_.size());
  if (part.text.empty()) return;
  pieces_.push_back(part.first);
  pieces_.back().offset = shift;
  for (auto piece : part.more) {
    piece.offset += shift;
    pieces_.push_back(piece);
  }
  text_ += part.text;
}

Fragment FragmentBuilder::finish(Source &source) && {
  Fragment whole;
  whole.text = source.keep(std::move(text_));
  if (pieces_.empty()) return whole;
  whole.first = pieces_.front();
  whole.more.assign(pieces_.begin() + 1, pieces_.end());
  return whole;
}

Fragment trimmed(const Fragment &fragment) { return fragment.part(without_outer_blanks(fragment.text)); }

Fragment without_comment(const Fragment &fragment, Source &source) {
  const auto code = grammar::parse_code(fragment.text);
  if (code.after_escapes.empty()) return fragment.part(without_outer_blanks(code.text));
  FragmentBuilder kept;
  kept.append(fragment.part(code.text));
  for (const auto text : code.after_escapes) kept.append(fragment.part(text));
  return trimmed(std::move(kept).finish(source));
}

}  // namespace sempervivum::parser
