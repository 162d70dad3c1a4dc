#include "vrrp/protocol/replay.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <cerrno>
#include <cmath>
#include <cstdio>
#include <fstream>
#include <iterator>
#include <optional>
#include <system_error>

#include "daemon/ctl/client.hpp"
#include "daemon/ctl/event_lines.hpp"
#include "daemon/ctl/report.hpp"
#include "daemon/status/json.hpp"
#include "daemon/status/life_json.hpp"

namespace sempervivum::ctl {
namespace {

constexpr double known_version = 1;

void add_event(const boost::json::object &event, Report &report) {
  if (text_of(event, "kind") != "decision") return;
  report.decisions.push_back(
      {number_of(event, "at").value_or(0), std::string{text_of(event, "name")},
       fmt::format("{} -> {}: {}", text_of(event, "from"), text_of(event, "to"), text_of(event, "text"))});
}

namespace json = boost::json;

double seconds(base::Instant at) { return base::in_seconds(at.time_since_epoch()); }

struct Replayed {
  std::string name;
  vrrp::ReplayedDecision what;

  double at() const { return seconds(what.at); }
  std::string text() const {
    return fmt::format("{} -> {}: {}", to_words(what.decision.from), to_words(what.decision.to),
                       to_words(what.decision));
  }
};

/// In the order of time, of all routers.
std::vector<Replayed> replay_all(const Report &report) {
  std::vector<Replayed> all;
  for (const auto &life : report.lives)
    for (const auto &decision : vrrp::replay(life)) all.push_back({life.name, decision});
  std::ranges::stable_sort(all, {}, [](const Replayed &one) { return one.what.at; });
  return all;
}

json::object to_object(const Replayed &one) {
  const auto &decision = one.what.decision;
  return {{"at", std::round(one.at() * 1e6) / 1e6}, {"kind", "decision"},          {"name", one.name},
          {"from", to_words(decision.from)},        {"to", to_words(decision.to)}, {"text", to_words(decision)}};
}

/// When the last life of that name began, as far as it is known; nothing if none is.
std::optional<double> beginning(const Report &report, const std::string &name) {
  using What = vrrp::RouterInput::What;
  const auto is_timed = [](const vrrp::RecordedInput &one) {
    return one.input.what != What::source && one.input.what != What::gate;
  };
  std::optional<double> last;
  for (const auto &life : report.lives) {
    const auto first = std::ranges::find_if(life.inputs, is_timed);
    if (life.name == name && first != life.inputs.end()) last = seconds(first->input.at);
  }
  return last;
}

/// Recorded decisions that the routers do not come to again. Those from before a life cannot be.
std::vector<RecordedDecision> missing(const Report &report, const std::vector<Replayed> &again) {
  /// The daemon tells microseconds.
  constexpr double precision = 1e-3;
  std::vector<RecordedDecision> all;
  for (const auto &recorded : report.decisions) {
    const auto begun = beginning(report, recorded.name);
    const bool known = begun && recorded.at >= *begun - precision;
    const bool found = std::ranges::any_of(again, [&](const Replayed &one) {
      return one.name == recorded.name && std::abs(one.at() - recorded.at) < precision && one.text() == recorded.text;
    });
    if (known && !found) all.push_back(recorded);
  }
  return all;
}

void print_all(const Invocation &invocation, const std::vector<Replayed> &all) {
  EventLines lines{base::seconds_since_1970()};
  for (const auto &one : all) lines.make_room(to_object(one));
  for (const auto &one : all) print(lines.text(to_object(one), invocation));
}

}  // namespace

base::Expected<Report, std::string> read_report(std::string_view text) {
  const auto end = std::min(text.find('\n'), text.size());
  const auto first = read_json(text.substr(0, end));
  const auto version = number_of(as_object(first), "report");
  if (!version) return base::unexpected(std::string{"this is no report of keepalivedctl"});
  if (*version > known_version)
    return base::unexpected(
        fmt::format("this report is of version {}, and version {} is the latest known here: "
                    "use the keepalivedctl of the machine it comes from",
                    *version, known_version));
  Report report;
  report.node = text_of(as_object(first), "node");
  daemon::LifeReader lives;
  for (auto rest = text.substr(std::min(end + 1, text.size())); !rest.empty();) {
    const auto line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(line.size() + 1, rest.size()));
    const auto value = read_json(line);
    const auto &object = as_object(value);
    const auto kind = text_of(object, "kind");
    if (object.empty() || (kind == "input" && !lives.add(object))) ++report.damaged;
    if (kind == "event") add_event(object_of(object, "event"), report);
  }
  report.lives = lives.take();
  return report;
}

int replay(const Invocation &invocation, const std::string &file) {
  std::ifstream stream{file, std::ios::binary};
  const std::string text{std::istreambuf_iterator<char>{stream}, {}};
  if (!stream.is_open() || stream.bad())
    return give_up(exit_usage, fmt::format("cannot read {}: {}", file, std::generic_category().message(errno)));
  const auto report = read_report(text);
  if (!report) return give_up(exit_usage, fmt::format("{}: {}", file, report.error()));
  if (report->damaged > 0) give_up(0, fmt::format("{}: {} lines are damaged and left out", file, report->damaged));
  if (report->lives.empty()) return give_up(exit_usage, fmt::format("{}: nothing is recorded of any router", file));
  const auto all = replay_all(*report);
  print_all(invocation, all);
  const auto lost = missing(*report, all);
  for (const auto &one : lost) give_up(0, fmt::format("{} decided then, and does not now: {}", one.name, one.text));
  return lost.empty() ? exit_yes : exit_no;
}

}  // namespace sempervivum::ctl
