/// Decides which of the words that the parser has not understood may be shown. Pure.
///
/// Such a word may be a password in a wrong place. So it is shown only if it resembles what a configuration has
/// anyway: a keyword, a choice, a number, an address, a path, an interface, a placeholder, or the name of a block.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "parser/source/source.hpp"

namespace sempervivum::parser {

/// The part of a line that was not understood.
struct DoubtfulPart {
  /// The part extends from here to the end of the line.
  std::size_t offset = 0;
  /// The line is in a block such as `authentication`, where a number or a name is likely the password.
  bool is_among_secrets = false;
};

class KnownWords {
 public:
  /// `source` must outlive this object.
  explicit KnownWords(const Source &source);

  /// Masks each word of the part that resembles nothing known. `masked` is `clear`, perhaps with other masks.
  void mask_others(std::string_view clear, const DoubtfulPart &part, std::string &masked) const;

 private:
  /// `may_search` allows the slow search for a misspelling.
  bool is_known(std::string_view word, bool is_among_secrets, bool may_search) const;

  /// The names of the blocks, sorted.
  std::vector<std::string_view> names_;
};

}  // namespace sempervivum::parser
