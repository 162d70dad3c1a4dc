/// The expanded configuration as logical lines with their source positions.
///
/// A logical line is one statement or one brace, without comments and outer blanks, after includes, conditionals,
/// parameters and repetitions are resolved. Its text consists of pieces. Each piece is contiguous in one file and may
/// have come through a chain of expansions and includes.
///
/// serialise() returns the snapshot that the parent passes to its children, so that they see the same lines even if the
/// files change.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <expected>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "parser/findings/span.hpp"

namespace sempervivum::parser {

/// A position in a file. Lines and columns count from 1; a tab is one column.
struct Position {
  std::uint32_t file = 0;
  std::uint32_t line = 0;
  std::uint32_t column = 0;

  bool operator==(const Position &) const = default;
};

/// The text of a logical line from `offset` on comes from `position`.
struct Piece {
  std::uint32_t offset = 0;
  Position position;
  /// Index into Source::expansions(), or no_expansion.
  std::uint32_t expansion = no_expansion;

  static constexpr std::uint32_t no_expansion = 0xffffffff;
};

/// One use of a parameter or repetition.
struct Expansion {
  std::string name;  // "$X", "~SEQ"
  Position used_at;
  /// The expansion that contains this use.
  std::uint32_t outer = Piece::no_expansion;
};

struct SourceFile {
  std::string name;
  /// The position of the include statement; its `file` is no_file for the main file.
  Position included_at;
  /// The bytes as read; empty in a Source made from a snapshot.
  std::string_view text;
  /// The offset of every `lines_per_mark`-th line, except the first line. Set by Source::add_file().
  std::vector<std::uint32_t> marks{};

  static constexpr std::uint32_t no_file = 0xffffffff;
  static constexpr std::uint32_t lines_per_mark = 64;
};

/// One step of a finding's trace: first the position of its text, then each expansion and include that led to it.
struct TraceStep {
  enum class Kind : std::uint8_t { written_at, expanded_from, included_from };
  Kind kind = Kind::written_at;
  Position position;
  std::string name;  // of the expansion
};

class Source {
 public:
  /// Limits the length of a trace, and so the size of a finding.
  static constexpr std::size_t max_trace_steps = 10;

  struct Line {
    std::string_view text;
    std::uint32_t first_piece = 0;
    std::uint32_t piece_count = 0;
    /// The line is not a statement; it exists only so that a finding can point at it.
    bool hidden = false;
  };

  Source() = default;
  // Not copyable: the lines of a copy would point into the original's text.
  Source(const Source &) = delete;
  Source &operator=(const Source &) = delete;
  Source(Source &&) noexcept = default;
  Source &operator=(Source &&) = default;
  ~Source() = default;

  std::span<const Line> lines() const { return lines_; }
  std::span<const SourceFile> files() const { return files_; }
  std::span<const Expansion> expansions() const { return expansions_; }
  /// The pieces of a line; the first has offset 0.
  std::span<const Piece> pieces(const Line &line) const {
    return {pieces_.data() + line.first_piece, line.piece_count};
  }

  std::string_view text(const SourceSpan &span) const;
  /// Returns the position of the first byte of `span`, then the innermost expansions and includes that led to it. Empty
  /// for an unset span.
  std::vector<TraceStep> trace(const SourceSpan &span) const;
  /// Returns the text of the file after `span`; empty if it is unknown.
  std::string_view text_after(const SourceSpan &span) const;
  /// Returns the position to show to the user: the outermost use if the text comes from an expansion.
  Position outermost(const SourceSpan &span) const;
  /// A physical line's text without its line end; empty when unknown.
  std::string_view file_line(const Position &position) const;

  /// Stores a text for the lifetime of the Source.
  std::string_view keep(std::string text);
  /// The total size of the texts passed to keep().
  std::size_t kept_bytes() const { return kept_bytes_; }
  std::uint32_t add_file(SourceFile file);
  /// Renames each file to "HOST:NAME", for a configuration that was read from another host.
  void set_host(std::string_view host);
  std::uint32_t add_expansion(Expansion expansion);
  /// Reserves memory for about `count` more lines.
  void reserve_lines(std::size_t count);
  void add_line(std::string_view text, std::span<const Piece> pieces);
  /// Returns the index of the new line.
  std::uint32_t add_hidden_line(std::string_view text, std::span<const Piece> pieces);
  /// Appends `other`, for findings that refer to both sources. Texts are not copied, so `other` must outlive this
  /// object. Returns the index of the first appended line.
  std::uint32_t append(const Source &other);

  std::string serialise() const;
  /// The error says what is wrong with the bytes.
  static std::expected<Source, std::string> deserialise(std::string_view bytes);

 private:
  const Piece *piece_at(const SourceSpan &span) const;
  /// Returns the text from the start of that line to the end of the file.
  std::string_view text_from_line(const Position &position) const;

  std::deque<std::string> texts_;
  std::size_t kept_bytes_ = 0;
  std::vector<SourceFile> files_;
  std::vector<Expansion> expansions_;
  std::vector<Piece> pieces_;
  std::vector<Line> lines_;
};

}  // namespace sempervivum::parser
