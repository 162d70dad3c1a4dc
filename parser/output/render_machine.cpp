#include "parser/output/render_machine.hpp"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "base/format.hpp"
#include "parser/output/json.hpp"
#include "parser/output/render.hpp"

namespace sempervivum::parser {

namespace {

void write_cautions(JsonWriter &json, const Finding &finding) {
  json.key("cautions").begin_array();
  for (const auto name : caution_names(cautions_of(finding))) json.string(name);
  json.end_array();
}

class JsonFindings {
 public:
  std::string render(std::span<const SourceFindings> all) {
    json_.begin_object().member("version", findings_version);
    summary(all);
    json_.key("findings").begin_array();
    for (const auto &[diagnostics, source] : all)
      for (const auto &finding : diagnostics.findings())
        if (!finding.implied) one(finding, source);
    json_.end_array().end_object();
    return json_.take();
  }

 private:
  void summary(std::span<const SourceFindings> all) {
    json_.key("summary").begin_object();
    const auto total = [&](std::string_view key, const auto &count) {
      std::size_t sum = 0;
      for (const auto &one : all) sum += count(one.diagnostics);
      json_.member(key, static_cast<std::int64_t>(sum));
    };
    total("errors", [](const Diagnostics &one) { return one.count(Severity::error); });
    total("warnings", [](const Diagnostics &one) { return one.count(Severity::warning); });
    total("notes", [](const Diagnostics &one) { return one.count(Severity::note); });
    total("not_shown", [](const Diagnostics &one) { return one.dropped(); });
    json_.end_object();
  }

  void position(const Position &position, const Source &source) {
    json_.member("file", source.files()[position.file].name);
    json_.member("line", position.line).member("column", position.column);
  }

  void one(const Finding &finding, const Source &source) {
    const auto trace = source.trace(finding.span);
    json_.begin_object().member("id", finding.kind().name).member("severity", to_string(finding.severity));
    if (!trace.empty()) {
      position(trace.front().position, source);
      json_.member("length", finding.span.length);
    }
    json_.member("message", finding.message);
    if (const auto help = help_line(finding); !help.empty()) json_.member("help", help);
    if (cautions_of(finding) != no_cautions) write_cautions(json_, finding);
    if (!finding.meant.empty()) json_.member("suggestion", finding.meant);
    related(finding, source);
    write_trace(trace, source);
    json_.end_object();
  }

  void related(const Finding &finding, const Source &source) {
    if (finding.related.empty()) return;
    json_.key("related").begin_array();
    for (const auto &other : finding.related) {
      json_.begin_object();
      const auto trace = source.trace(other.span);
      if (!trace.empty()) position(trace.front().position, source);
      json_.member("message", other.message).end_object();
    }
    json_.end_array();
  }

  void write_trace(const std::vector<TraceStep> &trace, const Source &source) {
    if (trace.size() < 2) return;
    json_.key("trace").begin_array();
    for (std::size_t i = 1; i < trace.size(); ++i) {
      const bool expanded = trace[i].kind == TraceStep::Kind::expanded_from;
      json_.begin_object().member("kind", expanded ? "expanded_from" : "included_from");
      position(trace[i].position, source);
      if (expanded) json_.member("name", trace[i].name);
      json_.end_object();
    }
    json_.end_array();
  }

  JsonWriter json_;
};

/// Percent-encodes all but unreserved characters and slashes (RFC 3986).
std::string uri(std::string_view name) {
  constexpr std::string_view plain = "/-._~";
  std::string out{name.starts_with('/') ? "file://" : ""};
  for (const char c : name) {
    const bool letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
    if (letter || plain.contains(c))
      out += c;
    else
      out += base::format("%{:02X}", static_cast<unsigned char>(c));
  }
  return out;
}

/// A single brace begins or ends a placeholder in a message (SARIF 2.1.0, 3.11.5).
std::string with_doubled_braces(std::string_view text) {
  std::string doubled;
  for (const char c : text) doubled.append(c == '{' || c == '}' ? 2 : 1, c);
  return doubled;
}

class Sarif {
 public:
  std::string render(std::span<const SourceFindings> all, std::string_view program_version) {
    json_.begin_object();
    json_.member("$schema", "https://json.schemastore.org/sarif-2.1.0.json").member("version", "2.1.0");
    json_.key("runs").begin_array().begin_object();
    driver(program_version);
    json_.member("columnKind", "unicodeCodePoints");
    json_.key("results").begin_array();
    for (const auto &[diagnostics, source] : all)
      for (const auto &finding : diagnostics.findings())
        if (!finding.implied) result(finding, source);
    json_.end_array().end_object().end_array().end_object();
    return json_.take();
  }

 private:
  void driver(std::string_view program_version) {
    json_.key("tool").begin_object().key("driver").begin_object();
    json_.member("name", "sempervivum").member("version", program_version);
    json_.key("rules").begin_array();
    for (const auto &kind : all_finding_kinds()) rule(kind);
    json_.end_array().end_object().end_object();
  }

  void rule(const FindingKind &kind) {
    json_.begin_object().member("id", kind.name);
    text("shortDescription", kind.meaning);
    json_.key("defaultConfiguration").begin_object().member("level", to_string(kind.severity)).end_object();
    json_.end_object();
  }

  void text(std::string_view key, std::string_view value) {
    json_.key(key).begin_object().member("text", with_doubled_braces(value)).end_object();
  }

  struct Location {
    std::string uri;
    std::uint32_t line = 0;
    /// In characters.
    std::int64_t column = 0;
    std::int64_t length = 0;
    std::string message;

    bool operator==(const Location &) const = default;
  };

  static Location locate(const Source &source, const Position &position, std::uint32_t length, std::string message) {
    const auto line = source.file_line(position);
    const auto before = line.substr(0, std::min<std::size_t>(position.column - 1, line.size()));
    return {.uri = uri(source.files()[position.file].name),
            .line = position.line,
            .column = static_cast<std::int64_t>(characters(before)) + 1,
            .length = static_cast<std::int64_t>(characters(line.substr(before.size(), length))),
            .message = std::move(message)};
  }

  void location(const Location &place) {
    json_.begin_object().key("physicalLocation").begin_object();
    json_.key("artifactLocation").begin_object().member("uri", place.uri).end_object();
    json_.key("region").begin_object().member("startLine", place.line).member("startColumn", place.column);
    if (place.length > 0) json_.member("endColumn", place.column + place.length);
    json_.end_object().end_object();
    if (!place.message.empty()) text("message", place.message);
    json_.end_object();
  }

  void result(const Finding &finding, const Source &source) {
    json_.begin_object().member("ruleId", finding.kind().name).member("level", to_string(finding.severity));
    const auto help = help_line(finding);
    text("message", help.empty() ? finding.message : finding.message + "; " + help);
    if (cautions_of(finding) != no_cautions) {
      write_cautions(json_.key("properties").begin_object(), finding);
      json_.end_object();
    }
    const auto trace = source.trace(finding.span);
    if (!trace.empty()) {
      json_.key("locations").begin_array();
      location(locate(source, trace.front().position, finding.span.length, {}));
      json_.end_array();
    }
    related(finding, trace, source);
    json_.end_object();
  }

  /// The SARIF schema forbids duplicate items, which ~SEQ and ~LST can produce.
  void related(const Finding &finding, const std::vector<TraceStep> &trace, const Source &source) {
    if (finding.related.empty() && trace.size() < 2) return;
    std::vector<Location> written;
    const auto once = [&](const Location &place) {
      if (!std::ranges::contains(written, place)) location(written.emplace_back(place));
    };
    json_.key("relatedLocations").begin_array();
    for (const auto &other : finding.related) {
      const auto place = source.trace(other.span);
      if (!place.empty()) once(locate(source, place.front().position, other.span.length, other.message));
    }
    for (std::size_t i = 1; i < trace.size(); ++i) {
      const bool expanded = trace[i].kind == TraceStep::Kind::expanded_from;
      once(locate(source, trace[i].position, 0, expanded ? "expanded from " + trace[i].name : "included from here"));
    }
    json_.end_array();
  }

  JsonWriter json_;
};

}  // namespace

std::string render_json(const Diagnostics &diagnostics, const Source &source) {
  return render_json(std::array{SourceFindings{diagnostics, source}});
}

std::string render_json(std::span<const SourceFindings> all) { return JsonFindings{}.render(all); }

std::string render_sarif(const Diagnostics &diagnostics, const Source &source, std::string_view program_version) {
  return render_sarif(std::array{SourceFindings{diagnostics, source}}, program_version);
}

std::string render_sarif(std::span<const SourceFindings> all, std::string_view program_version) {
  return Sarif{}.render(all, program_version);
}

}  // namespace sempervivum::parser
