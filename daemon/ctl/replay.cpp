#include "vrrp/protocol/replay.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cmath>
#include <cstdio>
#include <fstream>
#include <optional>
#include <string_view>
#include <utility>

#include "base/expected.hpp"
#include "daemon/api/json.hpp"
#include "daemon/api/recording_json.hpp"
#include "daemon/api/report_lines.hpp"
#include "daemon/ctl/client.hpp"
#include "daemon/ctl/event_lines.hpp"
#include "daemon/ctl/report.hpp"

namespace sempervivum::ctl {
namespace {

using daemon::EventRecord;

double seconds(base::Instant at) { return base::in_seconds(at.time_since_epoch()); }

/// Returns the replayed decisions of all routers, sorted by time.
std::vector<EventRecord> replay_all(const Report &report) {
  std::vector<EventRecord> all;
  for (const auto &recording : report.runs)
    for (const auto &[at, decision] : vrrp::replay(recording))
      all.push_back({.at = seconds(at),
                     .name = recording.name,
                     .from = decision.from,
                     .to = decision.to,
                     .text = to_words(decision)});
  std::ranges::stable_sort(all, {}, &EventRecord::at);
  return all;
}

/// The tolerance in seconds. Recorded decisions have microseconds, but from another clock than the inputs.
constexpr double time_tolerance = 1e-3;

/// Whether a decision was made during the last recorded run of its router.
bool is_covered(const Report &report, const EventRecord &decision) {
  using What = vrrp::RouterInput::What;
  const auto recording =
      std::ranges::find(report.runs.rbegin(), report.runs.rend(), decision.name, &vrrp::RecordedRun::name);
  if (recording == report.runs.rend()) return false;
  // A router that resumes after a handover leaves INIT without an input, and a new recording begins after that.
  const auto is_start = [](const vrrp::RecordedInput &one) { return one.input.what == What::start; };
  if (!recording->before.started && std::ranges::none_of(recording->inputs, is_start)) return false;
  if (decision.from == vrrp::State::init && recording->before.state != vrrp::State::init) return false;
  const auto first = std::ranges::find_if(recording->inputs, [](const vrrp::RecordedInput &one) {
    return one.input.what != What::source && one.input.what != What::gate;
  });
  return first != recording->inputs.end() && decision.at >= seconds(first->input.at) - time_tolerance;
}

/// How the texts of some decisions began in earlier releases, and how they begin now.
constexpr std::array<std::pair<std::string_view, std::string_view>, 4> former_wordings{{
    {"cannot take part:", "cannot become master:"},
    {"has heard nobody:", "has heard no other master:"},
    {"made room:", "handed over:"},
    {"made room although nobody has taken over:", "released the VIPs although no peer has taken over:"},
}};

std::string in_current_wording(std::string text) {
  for (const auto &[former, current] : former_wordings)
    if (text.starts_with(former)) text.replace(0, former.size(), current);
  return text;
}

/// Returns the recorded decisions that the replay does not reproduce, except those older than the recorded inputs.
std::vector<EventRecord> unreproduced(const Report &report, const std::vector<EventRecord> &replayed) {
  std::vector<EventRecord> all;
  for (const auto &recorded : report.decisions) {
    const auto text = in_current_wording(recorded.text);
    const bool found = std::ranges::any_of(replayed, [&](const EventRecord &one) {
      return one.name == recorded.name && std::abs(one.at - recorded.at) < time_tolerance &&
             one.from == recorded.from && one.to == recorded.to && one.text == text;
    });
    if (!found && is_covered(report, recorded)) all.push_back(recorded);
  }
  return all;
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

base::Expected<Report, std::string> read_report(std::istream &input, std::size_t max_size) {
  std::size_t header_budget = 4096;
  const auto header = record::from_json<daemon::ReportHeader>(read_line(input, header_budget).value_or(""));
  if (!header || header->report < 1) return base::unexpected(std::string{"this is not a keepalivedctl report"});
  if (header->report > daemon::report_version)
    return base::unexpected(
        fmt::format("this report is of version {}, and version {} is the latest known here: "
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
  if (!input.eof()) return base::unexpected(fmt::format("a report has at most {} MiB", max_size >> 20U));
  report.runs = runs.take();
  return report;
}

int replay(const Invocation &invocation, const std::string &file) {
  std::ifstream stream{file, std::ios::binary};
  const auto report = read_report(stream);
  if (!stream.is_open() || stream.bad())
    return fail_with(exit_usage, fmt::format("cannot read {}: {}", file, base::errno_text(errno)));
  if (!report) return fail_with(exit_usage, fmt::format("{}: {}", file, report.error()));
  if (report->damaged > 0) fail_with(0, fmt::format("{}: {} lines are damaged and left out", file, report->damaged));
  if (report->runs.empty()) return fail_with(exit_usage, fmt::format("{}: the report has no recorded instance", file));
  const auto all = replay_all(*report);
  print_all(invocation, all);
  const auto lost = unreproduced(*report, all);
  for (const auto &one : lost)
    fail_with(0, fmt::format("{}: the replay does not reproduce this decision: {} -> {}: {}", one.name,
                             to_words(*one.from), to_words(*one.to), one.text));
  return lost.empty() ? exit_yes : exit_no;
}

}  // namespace sempervivum::ctl
