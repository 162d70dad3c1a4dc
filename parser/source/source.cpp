#include "parser/source/source.hpp"

#include <algorithm>
#include <utility>

namespace sempervivum::parser {

namespace {

Position advanced_by(Position position, std::uint32_t columns) {
  position.column += columns;
  return position;
}

/// Returns the offset of every 64th line, so that a line lookup need not scan from the start of the file.
std::vector<std::uint32_t> index_line_offsets(std::string_view text) {
  std::vector<std::uint32_t> marks;
  std::uint32_t line = 1;
  for (auto end = text.find('\n'); end != std::string_view::npos; end = text.find('\n', end + 1))
    if (line++ % SourceFile::lines_per_mark == 0) marks.push_back(static_cast<std::uint32_t>(end + 1));
  return marks;
}

}  // namespace

std::string_view Source::text(const SourceSpan &span) const {
  if (!span.is_set() || span.line >= lines_.size()) return {};
  const auto text = lines_[span.line].text;
  return span.offset > text.size() ? std::string_view{} : text.substr(span.offset, span.length);
}

const Piece *Source::piece_at(const SourceSpan &span) const {
  if (!span.is_set() || span.line >= lines_.size()) return nullptr;
  const auto all = pieces(lines_[span.line]);
  const auto after = std::ranges::upper_bound(all, span.offset, {}, &Piece::offset);
  return after == all.begin() ? nullptr : &*(after - 1);
}

std::vector<TraceStep> Source::trace(const SourceSpan &span) const {
  const auto *piece = piece_at(span);
  if (!piece) return {};
  std::vector<TraceStep> steps;
  auto position = advanced_by(piece->position, span.offset - piece->offset);
  steps.push_back({TraceStep::Kind::written_at, position, {}});
  for (auto at = piece->expansion; at != Piece::no_expansion; at = expansions_[at].outer) {
    position = expansions_[at].used_at;
    steps.push_back({TraceStep::Kind::expanded_from, position, expansions_[at].name});
  }
  for (auto at = files_[position.file].included_at; at.file != SourceFile::no_file; at = files_[at.file].included_at)
    steps.push_back({TraceStep::Kind::included_from, at, {}});
  steps.resize(std::min(steps.size(), max_trace_steps));
  return steps;
}

std::string_view Source::text_after(const SourceSpan &span) const {
  const auto *piece = piece_at(span);
  if (!piece || piece->expansion != Piece::no_expansion) return {};
  const auto &position = piece->position;
  // Do not search for the end of the line: one line may hold thousands of statements.
  const auto line = text_from_line(position);
  const auto end = std::size_t{position.column - 1} + span.offset - piece->offset + span.length;
  const bool same = end <= line.size() && line.substr(end - span.length, span.length) == text(span);
  return same ? line.substr(end) : std::string_view{};
}

Position Source::outermost(const SourceSpan &span) const {
  const auto *piece = piece_at(span);
  if (!piece) return {};
  auto position = advanced_by(piece->position, span.offset - piece->offset);
  for (auto at = piece->expansion; at != Piece::no_expansion; at = expansions_[at].outer)
    position = expansions_[at].used_at;
  return position;
}

std::string_view Source::text_from_line(const Position &position) const {
  if (position.file >= files_.size() || position.line == 0) return {};
  const auto &file = files_[position.file];
  const auto mark = std::min<std::size_t>((position.line - 1) / SourceFile::lines_per_mark, file.marks.size());
  auto text = file.text.substr(mark == 0 ? 0 : file.marks[mark - 1]);
  for (auto line = position.line - mark * SourceFile::lines_per_mark; line > 1; --line) {
    const auto end = text.find('\n');
    if (end == std::string_view::npos) return {};
    text.remove_prefix(end + 1);
  }
  return text;
}

std::string_view Source::file_line(const Position &position) const {
  auto text = text_from_line(position);
  text = text.substr(0, text.find('\n'));
  if (text.ends_with('\r')) text.remove_suffix(1);
  return text;
}

std::string_view Source::keep(std::string text) {
  kept_bytes_ += text.size();
  return texts_.emplace_back(std::move(text));
}

std::uint32_t Source::add_file(SourceFile file) {
  file.marks = index_line_offsets(file.text);
  files_.push_back(std::move(file));
  return static_cast<std::uint32_t>(files_.size() - 1);
}

void Source::set_host(std::string_view host) {
  for (auto &file : files_) file.name = std::string{host} + ":" + file.name;
}

std::uint32_t Source::add_expansion(Expansion expansion) {
  expansions_.push_back(std::move(expansion));
  return static_cast<std::uint32_t>(expansions_.size() - 1);
}

void Source::reserve_lines(std::size_t count) {
  const auto wanted = lines_.size() + count;
  if (wanted <= lines_.capacity()) return;
  // Grow at least twofold, so that many small files cost no more than one large file.
  lines_.reserve(std::max(wanted, lines_.capacity() * 2));
  pieces_.reserve(std::max(pieces_.size() + count, pieces_.capacity() * 2));
}

void Source::add_line(std::string_view text, std::span<const Piece> pieces) {
  const auto first = static_cast<std::uint32_t>(pieces_.size());
  pieces_.append_range(pieces);
  lines_.push_back({text, first, static_cast<std::uint32_t>(pieces.size()), false});
}

std::uint32_t Source::add_hidden_line(std::string_view text, std::span<const Piece> pieces) {
  add_line(text, pieces);
  lines_.back().hidden = true;
  return static_cast<std::uint32_t>(lines_.size() - 1);
}

std::uint32_t Source::append(const Source &other) {
  const auto first = [](const auto &items) { return static_cast<std::uint32_t>(items.size()); };
  const auto [line_before, piece_before] = std::pair{first(lines_), first(pieces_)};
  const auto [file_before, expansion_before] = std::pair{first(files_), first(expansions_)};
  for (auto file : other.files_) {
    if (file.included_at.file != SourceFile::no_file) file.included_at.file += file_before;
    files_.push_back(std::move(file));
  }
  for (auto expansion : other.expansions_) {
    expansion.used_at.file += file_before;
    if (expansion.outer != Piece::no_expansion) expansion.outer += expansion_before;
    expansions_.push_back(std::move(expansion));
  }
  for (auto piece : other.pieces_) {
    piece.position.file += file_before;
    if (piece.expansion != Piece::no_expansion) piece.expansion += expansion_before;
    pieces_.push_back(piece);
  }
  for (auto line : other.lines_) {
    line.first_piece += piece_before;
    lines_.push_back(line);
  }
  return line_before;
}

}  // namespace sempervivum::parser
