#include "vrrp/router/replay.hpp"

#include <algorithm>
#include <cerrno>
#include <cmath>
#include <cstdio>
#include <expected>
#include <fstream>
#include <map>
#include <optional>
#include <span>
#include <utility>
#include <variant>

#include "base/format.hpp"
#include "base/system_error.hpp"
#include "daemon/api/json.hpp"
#include "daemon/api/recording_json.hpp"
#include "daemon/api/report_lines.hpp"
#include "daemon/ctl/common/client.hpp"
#include "daemon/ctl/common/event_lines.hpp"
#include "daemon/ctl/report/released_texts.hpp"
#include "daemon/ctl/report/report.hpp"

namespace sempervivum::ctl {
namespace {

using daemon::EventRecord;

double seconds(base::Instant at) { return base::in_seconds(at.time_since_epoch()); }

/// The tolerance in seconds. Recorded decisions have microseconds, but from another clock than the inputs.
constexpr double time_tolerance = 1e-3;

/// Whether a decision was made during the last recorded run of its router.
bool is_covered(const Report &report, const EventRecord &decision) {
  const auto recording =
      std::ranges::find(report.runs.rbegin(), report.runs.rend(), decision.name, &vrrp::RecordedRun::name);
  if (recording == report.runs.rend()) return false;
  // A router that resumes after a handover leaves INIT without an input, and a new recording begins after that.
  const auto is_start = [](const vrrp::RecordedInput &one) {
    return std::holds_alternative<vrrp::input::Start>(one.input);
  };
  if (!recording->before.started && std::ranges::none_of(recording->inputs, is_start)) return false;
  if (decision.from == vrrp::State::init && recording->before.state != vrrp::State::init) return false;
  const auto first = std::ranges::find_if(recording->inputs, vrrp::has_time, &vrrp::RecordedInput::input);
  if (first == recording->inputs.end()) return false;
  // Several inputs can have one time. A recording that begins in mid-run may lack the earlier ones of its first time.
  return decision.at >= seconds(first->at) + (recording->before.started ? time_tolerance : -time_tolerance);
}

/// Whether the router was handed over between a decision and the `later` ones of the report. The times cannot tell,
/// because the successor reads the clock for its first inputs while its predecessor still decides.
bool is_of_predecessor(const EventRecord &decision, std::span<const EventRecord> later) {
  return std::ranges::any_of(later, [&](const EventRecord &one) {
    return one.name == decision.name && one.reason == reason_name(vrrp::Why::inherited);
  });
}

bool reproduces(const vrrp::ReplayedDecision &replayed, const EventRecord &recorded) {
  const auto &[at, decision] = replayed;
  if (std::abs(seconds(at) - recorded.at) >= time_tolerance) return false;
  if (decision.from != recorded.from || decision.to != recorded.to) return false;
  return recorded.reason == reason_name(decision.why);
}

/// Returns the recorded decisions with the keys that replayed ones have.
std::vector<EventRecord> as_recorded(std::vector<EventRecord> decisions) {
  for (auto &decision : decisions) {
    decision.id.reset();
    if (decision.reason) continue;
    if (const auto why = reason_of_released_text(decision.text)) decision.reason = std::string{reason_name(*why)};
  }
  std::ranges::stable_sort(decisions, {}, &EventRecord::at);
  return decisions;
}

void print_all(const Invocation &invocation, const std::vector<EventRecord> &all) {
  EventLines lines{base::seconds_since_1970()};
  for (const auto &one : all) lines.widen_for(one);
  for (const auto &one : all) print(lines.text(one, invocation));
}

/// Reads a line and subtracts its length from `budget`. Returns nothing at the end of the input or of the budget.
std::optional<std::string> read_line(std::istream &input, std::size_t &budget) {
  std::string line;
  for (char byte = 0; input.get(byte) && budget > 0; line += byte) {
    --budget;
    if (byte == '\n') return line;
  }
  return input.eof() && !line.empty() ? std::optional{std::move(line)} : std::nullopt;
}

}  // namespace

std::expected<Report, std::string> read_report(std::istream &input, std::size_t max_size) {
  std::size_t header_budget = 4096;
  const auto header = record::from_json<daemon::ReportHeader>(read_line(input, header_budget).value_or(""));
  if (!header || header->report < 1) return std::unexpected(std::string{"this is not a keepalivedctl report"});
  if (header->report > daemon::report_version)
    return std::unexpected(
        base::format("this report is of version {}, and version {} is the latest known here: "
                     "use the keepalivedctl of the machine it comes from",
                     header->report, daemon::report_version));
  Report report;
  report.node = header->node;
  daemon::RecordingReader runs;
  auto budget = max_size;
  while (const auto line = read_line(input, budget)) {
    const auto value = read_json(*line);
    daemon::ReportLine read;
    const bool fits = record::read(value, read);
    if (!value.is_object() || (read.kind == daemon::LineKind::input && !runs.add(value.get_object()))) ++report.damaged;
    if (fits && read.event && read.event->from && read.event->to) report.decisions.push_back(*read.event);
  }
  if (!input.eof()) return std::unexpected(base::format("a report has at most {} MiB", max_size >> 20U));
  report.runs = runs.take();
  report.has_other_rules = runs.has_other_rules();
  return report;
}

ReplayResult replay_report(const Report &report) {
  if (report.has_other_rules) return {.decisions = as_recorded(report.decisions), .unreproduced = {}};
  ReplayResult result;
  std::map<std::string, std::vector<vrrp::ReplayedDecision>> by_instance;
  for (const auto &run : report.runs) {
    for (const auto &replayed : vrrp::replay(run)) {
      result.decisions.push_back(daemon::decision_event(seconds(replayed.at), run.name, replayed.decision));
      by_instance[run.name].push_back(replayed);
    }
  }
  std::ranges::stable_sort(result.decisions, {}, &EventRecord::at);
  for (std::size_t index = 0; index < report.decisions.size(); ++index) {
    const auto &recorded = report.decisions[index];
    const auto is_same = [&](const vrrp::ReplayedDecision &replayed) { return reproduces(replayed, recorded); };
    if (std::ranges::any_of(by_instance[recorded.name], is_same)) continue;
    const auto later = std::span{report.decisions}.subspan(index + 1);
    if (is_covered(report, recorded) && !is_of_predecessor(recorded, later)) result.unreproduced.push_back(recorded);
  }
  return result;
}

int replay(const Invocation &invocation, const std::string &file) {
  std::ifstream stream{file, std::ios::binary};
  const auto report = read_report(stream);
  if (!stream.is_open() || stream.bad())
    return fail_with(exit_usage, base::format("cannot read {}: {}", file, base::errno_text(errno)));
  if (!report) return fail_with(exit_usage, base::format("{}: {}", file, report.error()));
  if (report->damaged > 0) fail_with(0, base::format("{}: {} lines are damaged and left out", file, report->damaged));
  if (report->runs.empty()) return fail_with(exit_usage, base::format("{}: the report has no recorded instance", file));
  if (report->has_other_rules)
    fail_with(0, base::format("{}: the daemon had the rules of another release, so its decisions are shown as recorded",
                              file));
  const auto result = replay_report(*report);
  print_all(invocation, result.decisions);
  for (const auto &one : result.unreproduced)
    fail_with(0, base::format("{}: the replay does not reproduce this decision: {} -> {}: {}", one.name,
                              to_string(*one.from), to_string(*one.to), one.text));
  return result.unreproduced.empty() ? exit_yes : exit_no;
}

}  // namespace sempervivum::ctl
