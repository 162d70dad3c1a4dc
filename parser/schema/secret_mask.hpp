/// Masks secrets in findings: in the source lines shown with them, and in the text that their messages quote. A secret
/// is traced back to the parameter or list that it comes from. A word that was not understood is masked too, unless
/// known_words.hpp accepts it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "parser/findings/diagnostics.hpp"
#include "parser/schema/known_words.hpp"
#include "parser/source/source.hpp"

namespace sempervivum::parser {

class SecretMask {
 public:
  /// `source` must outlive this object. The findings identify the unknown keywords.
  SecretMask(const Source &source, const Diagnostics &diagnostics);

  /// Source::file_line() with its secrets masked, and without its comment.
  std::string_view file_line(const Position &position);
  /// A logical line with its secrets masked.
  std::string_view statement(std::uint32_t line) { return masked_statement(line).text; }
  /// Masks the secrets of the line of `span` where `text` quotes them in backticks.
  std::string message(const SourceSpan &span, std::string text);
  /// Whether the line is no statement, and is masked as a whole because it may be a secret.
  bool is_stray_secret(std::uint32_t line) const { return stray_secrets_.contains(line); }

 private:
  struct MaskedLine {
    MaskedLine(std::string_view clear, std::string masked);
    /// Returns where the word begins in `text`, if it has a secret.
    std::optional<std::size_t> find_secret(std::string_view word) const;

    std::string text;
    /// Where each word with a secret begins in `text`.
    std::map<std::string_view, std::size_t> secret_words;
  };
  struct MaskedFileLine {
    MaskedLine line;
    /// The size of the line without its comment.
    std::size_t shown_size;
  };
  /// A file's index and a line's number.
  using FileLine = std::pair<std::uint32_t, std::uint32_t>;

  void find_doubtful_parts(const Diagnostics &diagnostics);
  void find_stray_secrets(const Diagnostics &diagnostics);
  bool follows_definition(std::uint32_t line) const;
  std::string mask_statement(std::uint32_t line) const;
  void note_origins(std::uint32_t line);
  void mask_cut_definition(const SourceSpan &sign);
  const MaskedLine &masked_statement(std::uint32_t line);
  const MaskedFileLine &masked_file_line(const Position &position);

  const Source &source_;
  /// The statements with an unknown keyword, and the keyword that was probably meant.
  std::map<std::uint32_t, std::string_view> unknown_;
  /// What was not understood, in the logical and in the physical lines.
  std::map<std::uint32_t, DoubtfulPart> doubtful_statements_;
  std::map<FileLine, DoubtfulPart> doubtful_file_lines_;
  /// Set if there is such a part.
  std::optional<KnownWords> known_words_;
  std::set<std::uint32_t> stray_secrets_;
  /// From where on a physical line is masked whole, as from the first of those.
  std::map<FileLine, std::size_t> stray_offsets_;
  /// Offset and length of the secrets that cannot be recognised from their physical line alone.
  std::map<FileLine, std::set<std::pair<std::size_t, std::size_t>>> origins_;
  std::map<std::uint32_t, MaskedLine> statements_;
  std::map<FileLine, MaskedFileLine> file_lines_;
};

/// Masks the messages of all findings, so that no output has to.
void mask_secrets(const Source &source, Diagnostics &diagnostics);

}  // namespace sempervivum::parser
