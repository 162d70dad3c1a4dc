#include "parser/schema/setting_locator.hpp"

#include <algorithm>
#include <span>

#include "parser/schema/tree.hpp"
#include "parser/source/fragment.hpp"

namespace sempervivum::parser {

namespace {

SourceSpan value_in(std::uint32_t line, std::string_view statement, std::string_view keyword) {
  const auto value = without_outer_blanks(statement.substr(std::min(keyword.size(), statement.size())));
  const auto shown = value.empty() ? statement : value;
  return {line, static_cast<std::uint32_t>(shown.data() - statement.data()), static_cast<std::uint32_t>(shown.size())};
}

/// Blocks of one kind never nest. If another one begins, the closing brace of the first is missing.
bool begins_same_block(std::span<const Source::Line> lines, std::size_t block, std::size_t at) {
  return at + 1 < lines.size() && lines[at + 1].text == "{" &&
         first_word(lines[at].text) == first_word(lines[block].text);
}

}  // namespace

SourceSpan SettingLocator::of(SourceSpan block, std::string_view keyword) const {
  const auto slash = keyword.find('/');
  if (slash != std::string_view::npos) {
    const auto inner = find(block, keyword.substr(0, slash));
    return inner.is_set() ? of(inner, keyword.substr(slash + 1)) : block;
  }
  const auto found = find(block, keyword);
  return found.is_set() ? found : block;
}

SourceSpan SettingLocator::anywhere(std::string_view block, std::string_view keyword) const {
  SourceSpan found;
  std::size_t depth = 0;
  for (std::uint32_t at = 0; at < source_.lines().size(); ++at) {
    const auto &line = source_.lines()[at];
    if (line.hidden) continue;
    if (line.text == "{") ++depth;
    if (line.text == "}" && depth > 0) --depth;
    if (depth > 0 || first_word(line.text) != block) continue;
    const auto inside = find({at, 0, 0}, keyword);
    if (inside.is_set()) found = inside;
  }
  return found;
}

std::string_view SettingLocator::keyword_at(SourceSpan block, std::uint32_t line) const {
  std::string_view keyword;
  std::size_t depth = 0;
  for (std::size_t at = std::size_t{block.line} + 1; at <= line && at < source_.lines().size(); ++at) {
    const auto text = source_.lines()[at].text;
    if (source_.lines()[at].hidden) continue;
    if (text == "{")
      ++depth;
    else if (depth == 0 || (text == "}" && --depth == 0) || begins_same_block(source_.lines(), block.line, at))
      return {};
    else if (depth == 1 && text != "}")
      keyword = first_word(text);
  }
  return keyword;
}

SourceSpan SettingLocator::find(SourceSpan block, std::string_view keyword) const {
  const auto lines = source_.lines();
  SourceSpan found;
  std::size_t depth = 0;
  for (std::size_t at = block.is_set() ? std::size_t{block.line} + 1 : lines.size(); at < lines.size(); ++at) {
    const auto text = lines[at].text;
    if (lines[at].hidden) continue;
    if (text == "{")
      ++depth;
    else if (depth == 0 || (text == "}" && --depth == 0) || begins_same_block(lines, block.line, at))
      break;
    else if (depth == 1 && text != "}" && first_word(text) == keyword)
      found = value_in(static_cast<std::uint32_t>(at), text, keyword);
  }
  return found;
}

}  // namespace sempervivum::parser
