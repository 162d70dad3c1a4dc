#include "parser/schema/unknown_keyword.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "base/format.hpp"
#include "parser/grammar/words.hpp"
#include "parser/schema/suggest.hpp"

namespace sempervivum::parser {

namespace {

bool would_block_vips(std::string_view keyword) {
  return std::ranges::any_of(all_keyword_tables(), [=](const KeywordTable *table) {
    const auto *row = find_keyword(*table, keyword);
    return row != nullptr && row->blocks_vips;
  });
}

}  // namespace

void report_unknown_keyword(const KeywordTable &table, std::string_view statement, std::uint32_t line,
                            Diagnostics &diagnostics) {
  const auto word = first_word(statement);
  const SourceSpan span{line, 0, static_cast<std::uint32_t>(word.size())};
  if (diagnostics.full(Severity::error)) {
    diagnostics.add(FindingId::unknown_keyword, span, {});
    return;
  }
  if (auto instead = obsolete_keyword_advice(table, statement)) {
    const auto *successor = find_renamed(table, statement);
    auto &finding =
        diagnostics.add(FindingId::former_keyword, span,
                        base::format("`{}` has had no effect in {} for years", word, table.title), std::move(*instead));
    // Without a successor there is no setting that the author has lost.
    finding.lower_to_note_if(successor == nullptr);
    if (successor != nullptr && successor->affects != no_cautions) finding.cautions = successor->affects;
    return;
  }
  auto advice = diagnostics.has_many_findings() ? KeywordAdvice{} : advise_on_keyword(table, statement);
  if (!advice.help.empty() && would_block_vips(advice.misplaced && advice.meant.empty() ? word : advice.meant))
    advice.help += base::format("{} makes the VIPs stop answering, so remove the line unless you want that",
                                advice.help.ends_with('?') ? " That" : "; but that");
  const auto where = table.title.empty() ? std::string{"here"} : base::format("in {}", table.title);
  auto &finding = diagnostics.add(advice.misplaced ? FindingId::misplaced_keyword : FindingId::unknown_keyword, span,
                                  advice.misplaced ? base::format("`{}` has no meaning {}", word, where)
                                                   : base::format("unknown keyword `{}` {}", word, where),
                                  advice.help);
  finding.meant = advice.meant;
}

}  // namespace sempervivum::parser
