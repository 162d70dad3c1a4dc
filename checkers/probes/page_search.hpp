/// Searches a page for a regular expression as the page arrives. Pure.
///
/// A page of any length is searched in at most `window` bytes of memory. Text that can no longer be part of a match is
/// discarded.
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/plan/plan.hpp"
#include "checkers/probes/probe.hpp"

struct pcre2_real_code_8;

namespace sempervivum::checkers {

/// A regular expression, compiled by PCRE2.
///
/// Matching is limited in steps and memory, and exceeding a limit is an error. A long page can still take minutes.
/// The text need not be valid UTF-8: in UTF mode, invalid bytes match nothing.
class Regex {
 public:
  /// Compiles the pattern with its options. The error is PCRE2's message.
  static std::expected<Regex, std::string> compile(const PagePattern &pattern);

  struct Found {
    enum class Kind : std::uint8_t {
      none,
      match,
      /// A partial match begins at `at` and may continue after the text.
      beginning,
      /// The search failed; `why` has PCRE2's message.
      error,
    };
    Kind kind = Kind::none;
    std::size_t at = 0;
    std::string why;
  };
  /// Whether the text is complete or more will follow.
  enum class Subject : std::uint8_t { whole, beginning };
  /// Searches for a match that begins between the offsets `first` and `last`, inclusive.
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
  /// In a page that is longer than the window, only matches of up to half the window are certain to be found.
  static constexpr std::size_t window = std::size_t{4} * 1024 * 1024;

  /// `pattern` must outlive it.
  explicit PageSearch(const PagePattern &pattern) : pattern_{&pattern}, next_{pattern.min_offset} {}

  void add(std::string_view bytes);

  /// Call it after the end of the page. If the search exceeds its limits, the outcome is `untried`.
  Outcome evaluate();

 private:
  /// The outcome of a page with or without a match.
  Outcome outcome(bool found) const;
  bool compile();
  /// Searches `text`, and returns the start of a partial match if there is no complete one.
  std::optional<std::size_t> search(std::string_view text, Regex::Subject subject);
  void discard_searched();

  const PagePattern *pattern_;
  std::optional<Regex> regex_;
  std::string text_;
  /// Where in `text_` the next match may begin.
  std::size_t next_;
  /// The number of bytes that were discarded before `text_`.
  std::size_t discarded_ = 0;
  /// Set as soon as the outcome is known, which may be before the end of the page.
  std::optional<Outcome> decided_;
};

/// Returns all values that regex_options accepts.
std::vector<std::string_view> regex_option_names();

}  // namespace sempervivum::checkers
