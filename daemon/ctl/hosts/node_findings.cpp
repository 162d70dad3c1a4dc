#include "daemon/ctl/hosts/node_findings.hpp"

#include <algorithm>
#include <map>
#include <ranges>
#include <tuple>

#include "base/format.hpp"

namespace sempervivum::ctl {
namespace {

/// Finds the text at a position of a file. A repetition has several, and the first counts.
class SpanIndex {
 public:
  explicit SpanIndex(const parser::Source &source) : source_{source} {
    for (const auto &[index, line] : std::views::enumerate(source.lines()))
      for (const auto &piece : source.pieces(line))
        starts_.try_emplace({source.files()[piece.position.file].name, piece.position.line, piece.position.column},
                            parser::SourceSpan{static_cast<std::uint32_t>(index), piece.offset});
  }

  parser::SourceSpan find(const NodeFinding &finding) const {
    auto found = starts_.upper_bound({finding.file, finding.line, finding.column});
    if (found == starts_.begin()) return {};
    const auto &[file, line, column] = (--found)->first;
    if (file != finding.file || line != finding.line) return {};
    auto span = found->second;
    const auto size = static_cast<std::uint32_t>(source_.lines()[span.line].text.size());
    span.offset = std::min(span.offset + (finding.column - column), size);
    span.length = std::min(finding.length, size - span.offset);
    return span;
  }

 private:
  const parser::Source &source_;
  std::map<std::tuple<std::string_view, std::uint32_t, std::uint32_t>, parser::SourceSpan> starts_;
};

/// In JSON the help ends with the caution, which a Finding has apart.
void take_help(const NodeFinding &given, parser::Finding &finding) {
  parser::Cautions cautions;
  for (const auto one : {parser::advert_caution, parser::check_caution})
    if (std::ranges::contains(given.cautions, parser::caution_names(one).front())) cautions |= one;
  finding.cautions = cautions;
  if (const auto text = parser::caution_text(cautions); !text.empty() && finding.help.ends_with(text)) {
    finding.help.resize(finding.help.size() - text.size());
    finding.help.resize(finding.help.find_last_not_of("; ") + 1);
  }
}

}  // namespace

std::vector<std::string> add_node_findings(const NodeFindings &of_node, parser::Loaded &file) {
  const auto place_of = [&file](parser::FindingId id, const parser::SourceSpan &span) {
    const auto steps = file.source.trace(span);
    const auto position = steps.empty() ? parser::Position{} : steps.front().position;
    return std::tuple{id, position.file, position.line, position.column};
  };
  std::map<decltype(place_of({}, {})), parser::Severity> known;
  for (const auto &finding : file.diagnostics.findings())
    if (!finding.implied) known.emplace(place_of(finding.id, finding.span), finding.severity);
  const SpanIndex spans{file.source};
  std::vector<std::string> unknown;
  for (const auto &given : of_node.findings) {
    const auto kind = std::ranges::find(parser::all_finding_kinds(), given.id, &parser::FindingKind::name);
    if (kind == parser::all_finding_kinds().end()) {
      unknown.push_back(
          base::format("{}:{}: {}: {} [{}]", given.file, given.line, given.severity, given.message, given.id));
      continue;
    }
    const auto span = spans.find(given);
    const auto place = place_of(kind->id, span);
    const bool is_note = given.severity == to_string(parser::Severity::note);
    if (known.contains(place)) {
      if (is_note || known.at(place) != parser::Severity::note) continue;
      file.diagnostics.mark_implied([&](const parser::Finding &one) { return place_of(one.id, one.span) == place; });
    }
    auto &finding = file.diagnostics.add(kind->id, span, given.message, given.help);
    finding.lower_to_note_if(is_note);
    take_help(given, finding);
  }
  file.diagnostics.sort();
  return unknown;
}

}  // namespace sempervivum::ctl
