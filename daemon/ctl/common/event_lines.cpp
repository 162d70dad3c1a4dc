#include "daemon/ctl/common/event_lines.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "base/format.hpp"
#include "base/local_time.hpp"
#include "base/text.hpp"
#include "daemon/ctl/common/released_records.hpp"
#include "daemon/ctl/common/tables.hpp"

namespace sempervivum::ctl {
namespace {

std::string local_time(double at, const char *format) {
  return base::local_time_text(static_cast<std::time_t>(at), format);
}

std::string name_of(const daemon::EventRecord &event) { return event.name.empty() ? "-" : event.name; }

std::string state_text(std::optional<vrrp::State> state) { return state ? record::to_text(*state) : ""; }

/// Returns the states of a decision, or the kind of any other event.
std::string transition_or_kind(const daemon::EventRecord &event) {
  if (!event.to) return record::to_text(event.kind);
  return event.from == event.to ? state_text(event.to) : state_text(event.from) + " -> " + state_text(event.to);
}

std::string event_json(const daemon::EventRecord &event, std::string_view node) {
  auto text = record::to_json(event);
  if (node.empty()) return text;
  auto object = read_json(text).as_object();
  object["node"] = std::string{node};
  return record::to_json(boost::json::value(std::move(object)));
}

}  // namespace

EventLines::EventLines(double now) : day_{local_time(now, "%F")} {}

void EventLines::widen_for(const daemon::EventRecord &event, std::string_view node) {
  node_width_ = std::max(node_width_, node.size());
  name_width_ = std::max(name_width_, name_of(event).size());
}

std::string EventLines::line(const daemon::EventRecord &event, std::string_view node) {
  widen_for(event, node);
  const auto at = event.at;
  auto day = local_time(at, "%F");
  const auto heading = day == day_ ? std::string{} : day + "\n";
  day_ = std::move(day);
  const auto milliseconds = static_cast<int>(std::floor((at - std::floor(at)) * 1000));
  const auto node_column = node.empty() ? std::string{} : base::format("{:<{}}  ", node, node_width_);
  return base::format("{}{}.{:03}  {}{:<{}}  {:<16}  {}\n", heading, local_time(at, "%T"), milliseconds, node_column,
                      name_of(event), name_width_, transition_or_kind(event), event.text);
}

std::string EventLines::text(const daemon::EventRecord &event, const Invocation &invocation, std::string_view node) {
  if (invocation.format != Format::text) return event_json(event, node);
  return invocation.style.csv ? event_csv(event, node) : line(event, node);
}

std::vector<daemon::EventRecord> parse_events(std::string_view lines) {
  std::vector<daemon::EventRecord> events;
  while (!lines.empty())
    if (auto event = read_event(base::take_field(lines, '\n'))) events.push_back(std::move(*event));
  return events;
}

std::string event_csv(const daemon::EventRecord &event, std::string_view node) {
  Row row{{base::format("{:.6f}", event.at), record::to_text(event.kind), event.name, state_text(event.from),
           state_text(event.to), event.text}};
  if (!node.empty()) row.cells.emplace_back(node);
  return csv({row});
}

}  // namespace sempervivum::ctl
