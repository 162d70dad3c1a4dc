/// Looks for a regular expression in a page that comes in pieces. Pure.
///
/// The whole page is looked through, however long it is, in no more memory than
/// `window`: of a longer page what cannot be part of a match any more is let go.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/expected.hpp"
#include "checkers/plan/plan.hpp"
#include "checkers/probes/probe.hpp"

struct pcre2_real_code_8;

namespace sempervivum::checkers {

/// A page's regular expression, through PCRE2.
///
/// Matching is bounded (steps and memory), so that no page and no pattern can hold
/// the daemon up; one that would need more ends in an error. Text need not be what its
/// pattern takes it for: bytes that are no UTF-8 match nothing.
class Regex {
 public:
  /// With its options; the error is PCRE2's words.
  static base::Expected<Regex, std::string> compile(const PagePattern &pattern);

  struct Found {
    enum class Kind : std::uint8_t {
      none,
      match,
      /// None yet, but one may begin at `at` and go on behind the text.
      beginning,
      /// It cannot be told; `why` has PCRE2's words.
      error,
    };
    Kind kind = Kind::none;
    std::size_t at = 0;
    std::string why;
  };
  /// Whether the text is all there is, or only its beginning.
  enum class Subject : std::uint8_t { whole, beginning };
  /// A match that begins at `first` or later, at `last` at the latest.
  Found search(std::string_view text, std::size_t first, std::optional<std::size_t> last, Subject subject) const;

  /// How many bytes before its beginning a match may look at.
  std::size_t look_back() const;

 private:
  struct Free {
    void operator()(pcre2_real_code_8 *code) const;
  };
  explicit Regex(pcre2_real_code_8 *code) : code_{code} {}

  std::unique_ptr<pcre2_real_code_8, Free> code_;
};

class PageSearch {
 public:
  /// The longest match that is found in a page longer than that is half as long.
  static constexpr std::size_t window = std::size_t{4} * 1024 * 1024;

  /// `pattern` must outlive it.
  explicit PageSearch(const PagePattern &pattern) : pattern_{&pattern}, next_{pattern.min_offset} {}

  void add(std::string_view bytes);

  /// After the page's end. A pattern that takes too long says nothing of the server.
  Outcome judge();

 private:
  /// The outcome of a page with or without a match.
  Outcome outcome(bool found) const;
  bool compile();
  /// Where a match may begin that goes on behind `text`, if there is none in it.
  std::optional<std::size_t> search(std::string_view text, Regex::Subject subject);
  void sift();

  const PagePattern *pattern_;
  std::optional<Regex> regex_;
  std::string text_;
  /// Where in `text_` the next match may begin.
  std::size_t next_;
  /// How much of the page was before `text_`.
  std::size_t gone_ = 0;
  /// Known before the page's end.
  std::optional<Outcome> decided_;
};

/// Every word that regex_options takes.
std::vector<std::string_view> regex_option_words();

}  // namespace sempervivum::checkers
