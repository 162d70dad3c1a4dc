/// Suggestions for misspelt words, and hints for other common mistakes.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "parser/schema/schema.hpp"

namespace sempervivum::parser {

/// With more candidates than this nothing is suggested, because the search would be too slow.
inline constexpr std::size_t max_candidates = 1000;

/// Returns the first candidate that the fewest edits (insert, delete, replace, swap adjacent letters) make of `word`,
/// ignoring case; empty if none is close enough.
std::string_view nearest(std::string_view word, std::span<const std::string_view> candidates);
/// The same with a limit of the caller's.
std::string_view nearest(std::string_view word, std::span<const std::string_view> candidates, std::size_t max_edits);

/// "did you mean `priority`?", or empty.
std::string did_you_mean(std::string_view word, std::span<const std::string_view> candidates);

/// Returns a hint for an invalid value that uses the syntax of another language (a `;`, an `=`, an undefined `$NAME`),
/// or else `otherwise`.
std::string value_advice(std::string_view word, std::string otherwise);
/// As value_advice(), for a number, which may have a comma or a unit of time.
std::string number_advice(std::string_view word, const Argument &takes, std::string otherwise);
/// As value_advice(), for an address, which may have a port after a colon.
std::string address_advice(std::string_view word, const Keyword &row, std::string otherwise);
/// Proposes the address with the prefix length of `mask`. Returns an empty string if `mask` is no netmask.
std::string netmask_advice(std::string_view address, std::string_view mask);

/// Whether the word begins with a typographic quote. Such quotes do not group words.
bool begins_with_typographic_quote(std::string_view word);

/// Returns 24 for 255.255.255.0, and nullopt if the word is not a netmask.
std::optional<unsigned> netmask_length(std::string_view word);

/// Whether the word is `netmask` or `mask`, which introduce a netmask in other tools.
bool is_netmask_keyword(std::string_view word);

/// Returns a hint for a word that is none of a keyword's choices: the probable spelling, or the list of choices.
std::string choice_advice(std::string_view word, std::span<const std::string_view> choices);

/// Whether the word begins a comment in another language, as `//` does.
bool begins_foreign_comment(std::string_view word);

/// Returns the row that has replaced the statement's keyword, or null.
const Keyword *find_renamed(const KeywordTable &table, std::string_view statement);

/// Returns what to write instead of a deprecated keyword.
std::string successor_advice(const Keyword &row);

/// Returns a hint for an unknown option: the probable spelling, or the list of valid options.
std::string option_advice(std::string_view word, std::span<const std::string_view> options);

/// Returns a hint for a line with merge markers, or the comments or separators of another language; otherwise empty.
std::string line_advice(std::string_view word);

/// Returns how many bytes at the beginning of the statement spell `keyword` with a blank in it, as `auth pass` and
/// `smtp_ server` do. Returns 0 if the statement does not begin that way.
std::size_t split_keyword_size(std::string_view statement, std::string_view keyword);
/// Returns the longest keyword of the table that the statement spells that way, or null.
const Keyword *find_split_keyword(const KeywordTable &table, std::string_view statement);
std::string split_keyword_advice(const Keyword &meant);

/// Advice for a line that does not begin with a keyword of its block.
struct KeywordAdvice {
  std::string help;
  /// The keyword of the same block that was probably meant; empty if there is none.
  std::string_view meant;
  /// The word is a keyword of another block, or has a different name in this one.
  bool misplaced = false;
};

KeywordAdvice advise_on_keyword(const KeywordTable &table, std::string_view statement);

/// If the statement has an obsolete keyword of that block, which old guides still show but which has no effect, returns
/// what to write instead.
std::optional<std::string> obsolete_keyword_advice(const KeywordTable &table, std::string_view statement);

}  // namespace sempervivum::parser
