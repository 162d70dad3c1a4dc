#include "parser/schema/unknown_keyword.hpp"

#include <fmt/format.h>

#include <string>
#include <utility>

#include "parser/grammar/words.hpp"
#include "parser/schema/suggest.hpp"

namespace sempervivum::parser {

void report_unknown_keyword(const KeywordTable &table, std::string_view statement, std::uint32_t line,
                            Diagnostics &diagnostics) {
  const auto word = first_word(statement);
  const SourceSpan span{line, 0, static_cast<std::uint32_t>(word.size())};
  if (diagnostics.full(Severity::error)) {
    diagnostics.add(FindingId::unknown_keyword, span, {});
    return;
  }
  if (auto instead = obsolete_keyword_advice(table, statement)) {
    diagnostics.add(FindingId::former_keyword, span,
                    fmt::format("`{}` has had no effect in {} for years", word, table.title), std::move(*instead));
    return;
  }
  const auto advice = diagnostics.has_many_findings() ? KeywordAdvice{} : advise_on_keyword(table, statement);
  const auto where = table.title.empty() ? std::string{"here"} : fmt::format("in {}", table.title);
  auto &finding = diagnostics.add(advice.misplaced ? FindingId::misplaced_keyword : FindingId::unknown_keyword, span,
                                  advice.misplaced ? fmt::format("`{}` has no meaning {}", word, where)
                                                   : fmt::format("unknown keyword `{}` {}", word, where),
                                  advice.help);
  finding.meant = advice.meant;
}

}  // namespace sempervivum::parser
