#include "parser/schema/setting_locator.hpp"

#include <algorithm>
#include <span>

#include "parser/grammar/characters.hpp"
#include "parser/grammar/words.hpp"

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

/// Calls `visit` with the index of each statement directly inside the block that starts at `block`, up to but not
/// including the line `end`. Returns whether the block ends before that line.
bool walk_block(std::span<const Source::Line> lines, std::size_t block, std::size_t end, auto visit) {
  std::size_t depth = 0;
  for (auto at = block + 1; at < std::min(end, lines.size()); ++at) {
    const auto text = lines[at].text;
    if (lines[at].hidden) continue;
    if (text == "{") {
      ++depth;
      continue;
    }
    if (depth > 0 && text == "}") --depth;
    if (depth == 0 || begins_same_block(lines, block, at)) return true;
    if (depth == 1 && text != "}") visit(at);
  }
  return false;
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
  const auto lines = source_.lines();
  std::string_view keyword;
  const auto remember = [&](std::size_t at) { keyword = first_word(lines[at].text); };
  const bool ended = walk_block(lines, block.line, std::size_t{line} + 1, remember);
  return ended ? std::string_view{} : keyword;
}

SourceSpan SettingLocator::find(SourceSpan block, std::string_view keyword) const {
  if (!block.is_set()) return {};
  const auto lines = source_.lines();
  SourceSpan found;
  walk_block(lines, block.line, lines.size(), [&](std::size_t at) {
    const auto text = lines[at].text;
    if (first_word(text) == keyword) found = value_in(static_cast<std::uint32_t>(at), text, keyword);
  });
  return found;
}

}  // namespace sempervivum::parser
