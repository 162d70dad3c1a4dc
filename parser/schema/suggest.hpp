/// "Did you mean": the nearest of some words.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "parser/schema/schema.hpp"

namespace sempervivum::parser {

/// Among more names than this none is looked for: it would take longer than it helps.
inline constexpr std::size_t most_candidates = 1000;

/// Whether two words differ in capitals at most.
bool same_but_case(std::string_view left, std::string_view right);

/// Edits (insert, delete, replace, swap neighbours) from one word to the other, ignoring case.
unsigned edit_distance(std::string_view left, std::string_view right);

/// The candidate nearest to `word`, or empty when none is near enough to be meant.
std::string_view nearest(std::string_view word, std::span<const std::string_view> candidates);

/// "did you mean `priority`?", or empty.
std::string did_you_mean(std::string_view word, std::span<const std::string_view> candidates);

/// For a value that cannot be read: what other languages write here and ours does not (a `;`, `=`,
/// a `$NAME` that nobody defined, a port behind a colon), or else `otherwise`.
std::string value_advice(std::string_view word, std::string otherwise);

/// Whether the text begins with one of the quotes of typesetters, which group nothing.
bool begins_with_typographic_quote(std::string_view word);

/// 24 for 255.255.255.0; nothing for what is no netmask.
std::optional<unsigned> netmask_length(std::string_view word);

/// The word that brings a netmask in other languages.
bool is_netmask(std::string_view word);

/// For a word that is none of a line's options: what may have been meant, or what there is.
std::string option_advice(std::string_view word, std::span<const std::string_view> options);

/// For a line that begins with no keyword: comments and line ends of other languages; or empty.
std::string line_advice(std::string_view word);

/// What to say of a line that begins with no keyword of its block.
struct KeywordAdvice {
  std::string help;
  /// The keyword of the same block that seems to be meant; empty without one.
  std::string_view meant;
  /// It is a keyword, but of another block or by another name here.
  bool misplaced = false;
};

KeywordAdvice advise_on_keyword(const Place &place, std::string_view statement);

/// Whether older guides have the keyword in that block, where it does nothing any more.
bool is_former_keyword(std::string_view title, std::string_view word);

}  // namespace sempervivum::parser
