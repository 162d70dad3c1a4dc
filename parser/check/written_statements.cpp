#include "parser/check/written_statements.hpp"

#include <cstdint>

#include "parser/grammar/characters.hpp"
#include "parser/grammar/words.hpp"

namespace sempervivum::parser {

namespace {

void read_brace_layout(const Source &source, std::uint32_t brace, WrittenStatement &statement) {
  const auto after = source.text_after({brace, 0, 1});
  const auto rest = without_outer_blanks(after.substr(0, after.find('\n')));
  statement.has_block = true;
  statement.has_joined_brace = source.text_after(statement.span).starts_with('{');
  statement.has_text_after_brace = rest.find_first_not_of("#!\\") == 0;
}

}  // namespace

std::vector<WrittenStatement> written_statements(const Source &source) {
  std::vector<WrittenStatement> statements;
  std::vector<std::string_view> blocks{""};
  for (std::uint32_t at = 0; at < source.lines().size(); ++at) {
    const auto &line = source.lines()[at];
    if (line.hidden) continue;
    if (line.text == "}") {
      if (blocks.size() > 1) blocks.pop_back();
    } else if (line.text != "{") {
      statements.push_back(
          {{at, 0, static_cast<std::uint32_t>(line.text.size())}, first_word(line.text), blocks.back()});
    } else if (!statements.empty()) {
      read_brace_layout(source, at, statements.back());
      blocks.push_back(statements.back().keyword);
    }
  }
  return statements;
}

}  // namespace sempervivum::parser
