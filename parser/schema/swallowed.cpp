#include "parser/schema/swallowed.hpp"

#include <algorithm>
#include <utility>

#include "parser/grammar/characters.hpp"
#include "parser/schema/suggest.hpp"

namespace sempervivum::parser {

namespace {

/// Returns the length of the word at the beginning of `text`, which a blank or a `;` outside of `quotes` ends.
std::size_t length_of_value(std::string_view text, std::string_view quotes) {
  char open = '\0';
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (open == '\0' && (is_blank(c) || c == ';')) return at;
    if (c == '\\')
      ++at;
    else if (c == open)
      open = '\0';
    else if (open == '\0' && quotes.contains(c))
      open = c;
  }
  return text.size();
}

}  // namespace

std::vector<SwallowedKeyword> find_swallowed_keywords(const KeywordTable &table, const Keyword &row,
                                                      std::string_view values) {
  using Kind = Argument::Kind;
  const std::string_view quotes = row.takes.kind == Kind::command || row.takes.kind == Kind::pattern ? "\"'" : "\"";
  constexpr auto begins_word = [](char c) { return !is_blank(c) && c != ';'; };
  bool is_value = row.takes.kind != Kind::none && row.takes.kind != Kind::boolean;
  std::vector<SwallowedKeyword> found;
  for (auto at = find_where(begins_word, values); at != values.npos; at = find_where(begins_word, values, at)) {
    const auto word = values.substr(at, length_of_value(values.substr(at), quotes));
    const bool may_be_keyword = !std::exchange(is_value, false);
    if (may_be_keyword && begins_foreign_comment(word)) break;
    if (const auto *keyword = may_be_keyword ? find_keyword(table, word) : nullptr)
      found.push_back({keyword, static_cast<std::uint32_t>(at)});
    at += word.size();
  }
  return found;
}

}  // namespace sempervivum::parser
