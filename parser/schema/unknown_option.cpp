#include "parser/schema/unknown_option.hpp"

#include <algorithm>
#include <utility>

#include "base/format.hpp"
#include "parser/schema/suggest.hpp"

namespace sempervivum::parser {

namespace {

/// Reports `// some words` once. The words are still read as options, so the line works as meant only if none is one.
void report_foreign_comment(std::span<const Word> comment, const KeywordTable &table, const Keyword &owner,
                            Diagnostics &diagnostics) {
  const auto &marker = comment.front();
  const auto is_option = [&](const Word &word) { return find_keyword(table, word.text) != nullptr; };
  const bool is_harmless = !table.strict && !table.whole && std::ranges::none_of(comment, is_option);
  diagnostics
      .add(is_harmless ? FindingId::tolerated : FindingId::unknown_option, marker.span,
           base::format("`{}` and the words after it are read as options of `{}`", marker.text, owner.name),
           line_advice(marker.text))
      .lower_to_note_if(is_harmless);
  diagnostics.add_cause(join(marker.span, comment.back().span));
}

}  // namespace

void skip_unknown_option(Arguments &arguments, std::span<const Word> line, const KeywordTable &table,
                         const Keyword &owner, Diagnostics &diagnostics) {
  const auto rest = line.last(arguments.left());
  const auto &word = *arguments.take();
  if (begins_foreign_comment(word.text)) return report_foreign_comment(rest, table, owner, diagnostics);
  const auto names = names_of(table);
  const auto &mask = is_netmask_keyword(word.text) && rest.size() > 1 ? rest[1] : word;
  auto help = table.addresses ? netmask_advice(line.front().text, mask.text) : std::string{};
  if (help.empty()) help = option_advice(word.text, names);
  diagnostics.add(FindingId::unknown_option, word.span,
                  base::format("`{}` is not an option of `{}`", word.text, owner.name), std::move(help));
  const auto meant = nearest(word.text, names);
  const auto *row = meant.empty() ? nullptr : find_keyword(table, meant);
  const bool misspelt = row && row->shape == Shape::value && row->takes.kind != Argument::Kind::none;
  if (misspelt || is_netmask_keyword(word.text)) arguments.take();
}

}  // namespace sempervivum::parser
