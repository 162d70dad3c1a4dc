#include "parser/source/unfilled_text.hpp"

#include <string>

#include "base/format.hpp"
#include "parser/grammar/characters.hpp"
#include "parser/grammar/directives.hpp"
#include "parser/grammar/lines.hpp"

namespace sempervivum::parser {

namespace {

constexpr const char *template_help = "this file is a template; give keepalived the rendered file";

SourceSpan span_in_statement(std::string_view statement, std::uint32_t line, std::string_view part) {
  return {line, static_cast<std::uint32_t>(offset_in(statement, part)), static_cast<std::uint32_t>(part.size())};
}

/// Only the name is shown. What follows it may be a secret, as the default in ${PASSWORD:-sesame} is.
void report_unresolved_use(const grammar::UnresolvedUse &use, SourceSpan span, Diagnostics &diagnostics) {
  if (use.is_shell_syntax)
    diagnostics.add(FindingId::unknown_parameter, span,
                    base::format("${{{}...}} is shell syntax that was not filled in", use.name), template_help);
  else
    diagnostics.add(FindingId::unknown_parameter, span, base::format("there is no parameter ${{{}}}", use.name),
                    base::format("define it above, in a line of its own: `${}=VALUE`", use.name));
}

std::string describe_placeholder(std::string_view shown, bool is_cut) {
  return base::format("the placeholder `{}{}` was not filled in", shown, is_cut ? "..." : "");
}

}  // namespace

void report_unfilled_text(std::string_view statement, std::uint32_t line, Diagnostics &diagnostics) {
  if (const auto use = grammar::find_unresolved_use(statement))
    report_unresolved_use(*use, span_in_statement(statement, line, use->text), diagnostics);
  for (auto found = grammar::find_placeholder(statement); found; found = grammar::find_placeholder(found->rest)) {
    const auto name = grammar::placeholder_name(found->text);
    auto &finding = diagnostics.add(FindingId::unfilled_placeholder, span_in_statement(statement, line, found->text),
                                    describe_placeholder(name, name != found->text), template_help);
    finding.about = statement.substr(0, find_where(is_blank, statement));
  }
}

void report_placeholder(const Fragment &line, const TextReports &reports) {
  reports.add(FindingId::unfilled_placeholder, line, describe_placeholder(line.text, false));
}

}  // namespace sempervivum::parser
