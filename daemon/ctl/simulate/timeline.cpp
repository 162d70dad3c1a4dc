
#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

#include "base/format.hpp"
#include "daemon/ctl/simulate/pages.hpp"

namespace sempervivum::ctl {
namespace {

using base::Instant;
using simulation::ClusterPlan;
using simulation::StateSample;
using simulation::Timeline;

struct SpanText {
  std::string_view name;
  /// The character in the timeline.
  char mark;
};
/// One row for each SpanState.
constexpr auto span_texts = std::to_array<SpanText>({{"INIT", 'I'},
                                                     {"BACKUP", 'b'},
                                                     {"MASTER", 'M'},
                                                     {"FAULT", 'F'},
                                                     {"gone", 'x'},
                                                     {"FAILING", '!'},
                                                     {"FAILING_BACKUP", '?'}});

char mark_of(SpanState state) { return span_texts[std::to_underlying(state)].mark; }

SpanState state_of(const StateSample &sample) {
  if (!sample.is_running) return SpanState::gone;
  // A master that is stopping gracefully still answers for its VIPs.
  if (sample.answers) return SpanState::master;
  switch (sample.state) {
    case vrrp::State::backup: return SpanState::backup;
    case vrrp::State::master: return SpanState::master;
    case vrrp::State::fault: return SpanState::fault;
    case vrrp::State::init: break;
  }
  return SpanState::init;
}

/// Returns the seconds from the event to the last change that it caused.
double last_change(const ClusterPlan &plan, const Timeline &timeline) {
  auto last = timeline.over_at.value_or(timeline.event_at);
  for (const auto &sample : timeline.samples)
    if (std::ranges::contains(plan.routers.front(), sample.ref)) last = std::max(last, sample.at);
  return base::in_seconds(last - timeline.event_at);
}

/// Returns the state that is drawn while a check of the node fails.
SpanState with_failing_check(SpanState state) {
  if (state == SpanState::master) return SpanState::failing_master;
  return state == SpanState::backup ? SpanState::failing_backup : state;
}

/// Draws the timeline as text, with a fixed time for each character.
class Lanes {
 public:
  explicit Lanes(double length) {
    for (const double scale : {20.0, 10.0, 5.0, 2.0, 1.0, 0.5, 0.2, 0.1, 0.05, 0.02, 0.01})
      if (length * scale <= widest) {
        scale_ = scale;
        break;
      }
  }

  std::string ticks(double length) const {
    const double step = std::ceil(10 / scale_);
    std::string line(column(0), ' ');
    for (int count = 0; count * step <= length; ++count) {
      const double tick = count * step;
      line.resize(std::max(line.size(), column(tick)), ' ');
      line += base::format("{:g}{}", tick, tick == 0 ? " s" : "");
    }
    return line;
  }
  std::string lane(const std::vector<Span> &spans) const {
    std::string line;
    for (const auto &span : spans) line.resize(std::max(line.size(), column(span.to)), mark_of(span.state));
    return line;
  }

 private:
  static constexpr double widest = 90;
  std::size_t column(double at) const {
    return static_cast<std::size_t>(std::lround((at + seconds_before_event) * scale_));
  }

  double scale_ = 0.01;
};

struct Line {
  Instant at;
  std::string text;
};

/// Replaces the source addresses of the nodes with their names.
std::string with_names(std::string text, const ClusterPlan &plan, const Timeline &timeline) {
  for (const auto &ref : plan.routers.front()) {
    const auto address = timeline.sources[ref.node][ref.instance].to_string();
    const auto at = text.find(" " + address);
    if (at == std::string::npos) continue;
    const auto end = at + 1 + address.size();
    const bool is_whole = end == text.size() || text[end] == ':' || text[end] == ' ';
    if (is_whole) text.replace(at + 1, address.size(), plan.nodes[ref.node].name);
  }
  return text;
}

std::vector<Line> lines_of(const ClusterPlan &plan, const Timeline &timeline) {
  std::vector<Line> lines;
  for (const auto &ref : plan.routers.front())
    for (const auto &decision : timeline.decisions[ref.node])
      if (decision.instance == ref.instance && decision.at >= timeline.event_at)
        lines.push_back({decision.at, base::format("{}  {}", plan.nodes[ref.node].name,
                                                   with_names(to_string(decision.explanation), plan, timeline))});
  std::ranges::stable_sort(lines, {}, &Line::at);
  return lines;
}

}  // namespace

std::string_view name_of(SpanState state) { return span_texts[std::to_underlying(state)].name; }

std::vector<std::vector<Span>> spans_of(const ClusterPlan &plan, const Timeline &timeline) {
  const double end = last_change(plan, timeline) + 2;
  std::vector<std::vector<Span>> all(plan.nodes.size());
  for (const auto &ref : plan.routers.front()) {
    auto &spans = all[ref.node];
    spans.push_back({.state = SpanState::gone, .from = -seconds_before_event, .to = end});
    for (const auto &sample : timeline.samples) {
      if (sample.ref != ref) continue;
      const double at = std::max(base::in_seconds(sample.at - timeline.event_at), -seconds_before_event);
      if (at == spans.back().from) spans.pop_back();
      if (!spans.empty()) spans.back().to = at;
      if (!spans.empty() && spans.back().state == state_of(sample))
        spans.back().to = end;
      else
        spans.push_back({.state = state_of(sample), .from = at, .to = end});
    }
  }
  return all;
}

std::optional<double> fails_from(const Timeline &timeline, std::size_t node) {
  if (!timeline.fails_from[node]) return std::nullopt;
  return std::max(base::in_seconds(*timeline.fails_from[node] - timeline.event_at), -seconds_before_event);
}

std::vector<std::vector<Span>> drawn_spans(const ClusterPlan &plan, const Timeline &timeline) {
  auto all = spans_of(plan, timeline);
  for (std::size_t node = 0; node < all.size(); ++node) {
    const auto failure = fails_from(timeline, node);
    if (!failure) continue;
    for (const auto &span : std::exchange(all[node], {})) {
      const auto failing = with_failing_check(span.state);
      const double healthy_to = failing == span.state ? span.to : std::clamp(*failure, span.from, span.to);
      if (healthy_to > span.from) all[node].push_back({span.state, span.from, healthy_to});
      if (healthy_to < span.to) all[node].push_back({failing, healthy_to, span.to});
    }
  }
  return all;
}

std::string simulated_timeline(const simulation::ClusterForecast &cluster, const simulation::Forecast &forecast) {
  const auto &plan = cluster.plan;
  const auto spans = drawn_spans(plan, forecast.worst);
  std::size_t widest = 0;
  for (const auto &node : plan.nodes) widest = std::max(widest, node.name.size());
  const double length = last_change(plan, forecast.worst) + 2;
  const Lanes lanes{length + seconds_before_event};
  std::string text = base::format("{}: {}\n\n{:{}}  {}\n", title_of(cluster), title_of(plan, forecast.scenario), "",
                                  widest, lanes.ticks(length));
  for (const auto &ref : plan.routers.front())
    text += base::format("{:{}}  {}{}\n", plan.nodes[ref.node].name, widest, lanes.lane(spans[ref.node]),
                         forecast.is_outage_endless ? "..." : "");
  text += "\nM master  ! master whose check fails  b backup  ? backup whose check fails\n";
  text += "F fault  I waits for its first checks  x not running\n\n";
  for (const auto &[at, line] : lines_of(plan, forecast.worst))
    text += base::format("{:7.3f} s  {}\n", base::in_seconds(at - forecast.worst.event_at), line);
  const auto words = text_of(cluster, forecast);
  text += base::format("\nnew master: {}   after: {}   outage: {}   split brain: {}\n", words.masters,
                       words.after.value_or(no_duration), words.outage.value_or(no_duration),
                       words.split_brain.value_or(no_duration));
  return words.why_no_failover ? text + no_failover_prefix + *words.why_no_failover + "\n" : text;
}

}  // namespace sempervivum::ctl
