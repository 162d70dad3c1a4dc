#include "parser/output/render.hpp"

#include <algorithm>

#include "base/escape.hpp"
#include "base/format.hpp"
#include "parser/findings/invisible.hpp"
#include "parser/schema/secret_mask.hpp"

namespace sempervivum::parser {

namespace {

struct Palette {
  std::string_view error, warning, note, caret, bold, reset;
};
constexpr Palette plain{};
constexpr Palette coloured{"\x1b[1;31m", "\x1b[1;35m", "\x1b[1;36m", "\x1b[1;32m", "\x1b[1m", "\x1b[0m"};

std::string_view colour_of(const Palette &palette, Severity severity) {
  switch (severity) {
    case Severity::note: return palette.note;
    case Severity::warning: return palette.warning;
    case Severity::error: break;
  }
  return palette.error;
}

std::string where(const Position &position, const Source &source) {
  const auto &name = source.files()[position.file].name;
  return base::format("{}:{}:{}", printable(name), position.line, position.column);
}

/// The part of a line that is shown.
struct Excerpt {
  std::string_view text;
  std::size_t caret = 0;  // bytes before the caret
};

Excerpt excerpt(std::string_view line, std::size_t column, std::size_t width) {
  const auto begin = column > width * 3 / 4 ? column - width / 2 : 0;
  return {line.substr(std::min(begin, line.size()), width), column - begin};
}

class Renderer {
 public:
  Renderer(const Diagnostics &diagnostics, const Source &source, const RenderOptions &options)
      : source_{source}, mask_{source, diagnostics}, options_{options}, palette_{options.colours ? coloured : plain} {}

  void finding(const Finding &finding) {
    const auto trace = source_.trace(finding.span);
    if (!trace.empty()) put("{}{}:{} ", palette_.bold, where(trace.front().position, source_), palette_.reset);
    const auto &kind = finding.kind();
    put("{}{}:{} {}{}{} [{}]\n", colour_of(palette_, finding.severity), to_string(finding.severity), palette_.reset,
        palette_.bold, printable(finding.message), palette_.reset, kind.name);
    if (!trace.empty()) source_line(finding.span, trace.front().position);
    if (!finding.help.empty()) put("  help: {}\n", printable(finding.help));
    if (const auto caution = caution_text(cautions_of(finding)); !caution.empty()) put("  help: {}\n", caution);
    for (const auto &related : finding.related) relation(related);
    print_trace(trace);
  }

  void summary(const Diagnostics &diagnostics) {
    std::string line;
    for (const auto severity : {Severity::error, Severity::warning, Severity::note}) {
      const auto count = diagnostics.count(severity);
      if (count == 0) continue;
      if (!line.empty()) line += ", ";
      line += base::format("{} {}{}", count, to_string(severity), count == 1 ? "" : "s");
    }
    if (diagnostics.dropped() > 0) line += base::format("; {} of them not shown", diagnostics.dropped());
    put("{}\n", line);
  }

  std::string take() { return std::move(out_); }

 private:
  template <class... Args>
  void put(base::FormatString<Args...> format, Args &&...args) {
    out_ += base::format(format, std::forward<Args>(args)...);
  }

  void source_line(const SourceSpan &span, const Position &position) {
    auto line = mask_.file_line(position);
    auto column = std::size_t{position.column} - 1;
    if (line.empty()) {  // a snapshot has no files: show the statement
      line = mask_.statement(span.line);
      column = span.offset;
    }
    if (column > line.size()) return;
    const auto shown = excerpt(line, column, options_.width);
    const auto before = printable(shown.text.substr(0, shown.caret));
    const auto under = printable(shown.text.substr(std::min(shown.caret, shown.text.size()), span.length));
    const auto length = std::max<std::size_t>(characters(under), 1);
    put("    {}\n    {:{}}{}^{:~<{}}{}\n", printable(shown.text), "", characters(before), palette_.caret, "",
        length - 1, palette_.reset);
  }

  void relation(const Related &related) {
    const auto trace = source_.trace(related.span);
    if (trace.empty()) return;
    put("  {}: {}note:{} {}\n", where(trace.front().position, source_), palette_.note, palette_.reset,
        printable(related.message));
  }

  /// Prints the expansions and then the includes that produced the text.
  void print_trace(const std::vector<TraceStep> &trace) {
    for (const auto &step : trace) {
      if (step.kind == TraceStep::Kind::expanded_from)
        put("  expanded from {} at {}\n", step.name, where(step.position, source_));
      if (step.kind == TraceStep::Kind::included_from) put("  included from {}\n", where(step.position, source_));
    }
  }

  const Source &source_;
  SecretMask mask_;
  const RenderOptions &options_;
  const Palette &palette_;
  std::string out_;
};

}  // namespace

std::size_t characters(std::string_view text) {
  return static_cast<std::size_t>(
      std::ranges::count_if(text, [](char c) { return (static_cast<unsigned char>(c) & 0xc0U) != 0x80U; }));
}

std::string printable(std::string_view text) {
  auto shown = with_named_invisibles(text);
  for (auto &c : shown)
    if (static_cast<unsigned char>(c) < 0x20 || c == 0x7f) c = ' ';
  return base::for_terminal(shown);
}

std::string render(const Diagnostics &diagnostics, const Source &source, const RenderOptions &options) {
  if (std::ranges::all_of(diagnostics.findings(), &Finding::implied)) return {};
  Renderer renderer{diagnostics, source, options};
  // Errors come last, so that they are visible just above the prompt.
  for (const auto severity : {Severity::note, Severity::warning, Severity::error})
    for (const auto &finding : diagnostics.findings())
      if (!finding.implied && finding.severity == severity) renderer.finding(finding);
  renderer.summary(diagnostics);
  return renderer.take();
}

std::string help_line(const Finding &finding) {
  const auto caution = caution_text(cautions_of(finding));
  if (finding.help.empty() || caution.empty()) return finding.help + caution;
  return base::format("{}{} {}", finding.help, finding.help.ends_with('?') ? "" : ";", caution);
}

std::string render_line(const Finding &finding, const Source &source) {
  const auto trace = source.trace(finding.span);
  const auto &kind = finding.kind();
  const auto place = trace.empty() ? std::string{} : where(trace.front().position, source) + ": ";
  auto help = help_line(finding);
  if (!help.empty()) help.insert(0, "; ");
  return base::format("{}{}: {} [{}]", place, to_string(finding.severity), printable(finding.message + help),
                      kind.name);
}

// The output format and exit code of keepalived's `-t`.

namespace {

constexpr int exit_ok = 0;
constexpr int exit_missing_parameter = 2;
constexpr int exit_fatal_class = 4;
constexpr int exit_config_error = 5;
constexpr int exit_security = 6;

/// If the network namespace is missing, keepalived exits early with status 0.
int exit_code(const Diagnostics &diagnostics) {
  if (diagnostics.seen(FindingId::include_unreadable)) return exit_security;
  if (diagnostics.seen(FindingId::unknown_namespace)) return exit_ok;
  if (diagnostics.seen(FindingId::missing_parameter)) return exit_missing_parameter;
  const auto worst = diagnostics.worst_class();
  if (worst == KeepalivedClass::security) return exit_security;
  if (worst > KeepalivedClass::fatal) return exit_config_error;
  return worst <= KeepalivedClass::logged_only ? exit_ok : exit_fatal_class;
}

std::string line_of(const Finding &finding, const Source &source) {
  if (!finding.span.is_set()) return printable(finding.message) + "\n";
  const auto at = source.outermost(finding.span);
  return base::format("({}: Line {}) {}\n", printable(source.files()[at.file].name), at.line,
                      printable(finding.message));
}

}  // namespace

ConfigTestResult render_test(const Diagnostics &diagnostics, const Source &source) {
  ConfigTestResult verdict;
  for (const auto &finding : diagnostics.findings()) {
    // Warnings and notes that keepalived does not print are omitted.
    const bool printed =
        finding.kind().keepalived_class != KeepalivedClass::none || finding.kind().severity != Severity::note;
    const bool ours =
        finding.kind().keepalived_class == KeepalivedClass::none && finding.kind().severity == Severity::warning;
    if (printed && !ours) verdict.text += line_of(finding, source);
  }
  verdict.exit_code = exit_code(diagnostics);
  return verdict;
}

}  // namespace sempervivum::parser
