#include "parser/findings/diagnostics.hpp"

#include <algorithm>
#include <numeric>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "base/format.hpp"
#include "parser/findings/invisible.hpp"

namespace sempervivum::parser {

std::string_view to_string(Severity severity) {
  switch (severity) {
    case Severity::note: return "note";
    case Severity::warning: return "warning";
    case Severity::error: break;
  }
  return "error";
}

namespace {

/// Whether this finding is the root cause of any other finding about the same text.
constexpr bool is_cause(FindingId id) {
  return id == FindingId::unknown_parameter || id == FindingId::unfilled_placeholder ||
         id == FindingId::typographic_quotes;
}
constexpr std::size_t max_causes = 200;

/// These mistakes tend to recur throughout a file, so findings with the same message count as one.
constexpr bool is_shown_once_per_message(FindingId id) {
  return id == FindingId::unknown_parameter || id == FindingId::deprecated || id == FindingId::discouraged;
}

/// All findings of these kinds count as one, whatever their message.
constexpr bool is_shown_once_per_kind(FindingId id) {
  return id == FindingId::no_prefix_length || id == FindingId::own_interface_tracked ||
         id == FindingId::unchecked_real_server;
}

/// Shows a recurring mistake only at its first occurrence. A note hides no warning.
void show_once(std::vector<Finding> &findings) {
  std::set<std::tuple<FindingId, Severity, std::string_view>> shown;
  for (auto &finding : findings) {
    const bool by_message = is_shown_once_per_message(finding.id);
    if (finding.implied || (!by_message && !is_shown_once_per_kind(finding.id))) continue;
    finding.implied =
        !shown.emplace(finding.id, finding.severity, by_message ? std::string_view{finding.message} : "").second;
  }
}

std::string clipped(std::string text) {
  if (text.size() <= Diagnostics::max_text_size) return text;
  auto end = Diagnostics::max_text_size;
  while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xc0U) == 0x80U) --end;
  text.resize(end);
  return text += "...";
}

}  // namespace

Finding &Diagnostics::add(FindingId id, SourceSpan span, std::string message, std::string help) {
  const auto severity = kind_of(id).severity;
  seen_.set(std::to_underlying(id));
  if (keeps_one_ && !findings_.empty()) return overflow_ = Finding{.id = id, .span = span};
  if (full(severity)) {
    ++dropped_[index_of(severity)];
    return overflow_ = Finding{.id = id, .span = span};
  }
  ++kept_[index_of(severity)];
  const bool cause = is_cause(id);
  const bool implied = !cause && overlaps_cause(span);
  if (cause) add_cause(span);
  auto &finding = findings_.emplace_back(Finding{.id = id,
                                                 .severity = severity,
                                                 .span = span,
                                                 .message = clipped(std::move(message)),
                                                 .help = clipped(std::move(help)),
                                                 .implied = implied,
                                                 .cautions = kind_of(id).cautions});
  report_invisible(finding);
  return finding;
}

void Diagnostics::add_cause(SourceSpan span) {
  if (causes_.size() < max_causes) causes_.push_back(span);
}

void Diagnostics::keep_only_next() {
  const auto seen_before = seen_;
  *this = {};
  seen_ = seen_before;
  keeps_one_ = true;
}

/// Text pasted from a web page has invisible characters in every line, so only the most severe finding is shown.
void Diagnostics::report_invisible(Finding &finding) {
  const auto character = first_invisible(finding.message);
  if (!character || finding.implied) return;
  if (invisible_ && findings_[*invisible_].kind().severity >= finding.kind().severity) {
    finding.implied = true;
    return;
  }
  if (invisible_) findings_[*invisible_].implied = true;
  invisible_ = findings_.size() - 1;
  finding.help = base::format("it contains an invisible character, {}: retype it, and look for others",
                              name_of_invisible(*character));
}

bool Diagnostics::overlaps_cause(SourceSpan span) const {
  return span.is_set() && std::ranges::any_of(causes_, [=](const SourceSpan &cause) {
           return cause.line == span.line && cause.offset < span.offset + span.length &&
                  span.offset < cause.offset + cause.length;
         });
}

std::size_t Diagnostics::count(Severity severity) const {
  const auto shown =
      std::ranges::count_if(findings_, [=](const Finding &f) { return !f.implied && f.severity == severity; });
  return static_cast<std::size_t>(shown) + dropped_[index_of(severity)];
}

std::size_t Diagnostics::dropped() const { return std::reduce(dropped_.begin(), dropped_.end()); }

bool Diagnostics::explained(std::string_view keyword, std::uint32_t begin, std::uint32_t end) const {
  return !has_many_findings() && std::ranges::any_of(findings_, [=](const Finding &f) {
    return (f.meant == keyword || f.about == keyword) && f.span.line > begin && f.span.line < end;
  });
}

void Diagnostics::set_last_keyword(std::string_view keyword) {
  if (!findings_.empty()) findings_.back().about = keyword;
}

bool Diagnostics::fatal() const {
  return std::ranges::any_of(all_finding_kinds(),
                             [this](const FindingKind &kind) { return kind.fatal && seen(kind.id); });
}

std::vector<std::string_view> Diagnostics::lacks() const {
  std::vector<std::string_view> names;
  for (const auto &kind : all_finding_kinds())
    if (lacks_.test(std::to_underlying(kind.id))) names.push_back(kind.name);
  return names;
}

KeepalivedClass Diagnostics::worst_class() const {
  auto worst = KeepalivedClass::none;
  for (const auto &kind : all_finding_kinds())
    if (seen(kind.id)) worst = std::max(worst, kind.keepalived_class);
  return worst;
}

void Diagnostics::sort() {
  const auto key = [](const Finding &f) {
    return std::tuple{f.span.line, f.span.offset, f.span.length, f.id, std::string_view{f.message}};
  };
  std::ranges::stable_sort(findings_, {}, key);
  const auto repeated = std::ranges::unique(findings_, {}, key);
  findings_.erase(repeated.begin(), repeated.end());
  show_once(findings_);
}

}  // namespace sempervivum::parser
