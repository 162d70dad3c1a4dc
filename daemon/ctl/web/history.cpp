#include "daemon/ctl/web/history.hpp"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <limits>
#include <optional>

#include "daemon/options/child.hpp"

namespace sempervivum::ctl::web {
namespace {

using daemon::EventKind;
using daemon::EventRecord;
using vrrp::State;
using Events = std::span<const EventRecord *const>;

constexpr std::array<std::string_view, 6> phase_names{"unknown", "BACKUP", "STANDBY", "MASTER", "MAINT", "FAULT"};
/// The daemon records a maintenance or a fault and the change of state that it causes at most this many seconds apart.
constexpr double event_margin = 1;

/// An instance in INIT may as well have been stopped or removed.
Phase phase_of(State state) {
  switch (state) {
    case State::backup: return Phase::backup;
    case State::master: return Phase::master;
    case State::fault: return Phase::fault;
    case State::init: break;
  }
  return Phase::unknown;
}

bool is_decision(const EventRecord &event) { return event.from && event.to; }
bool has_reason(const EventRecord &event, vrrp::Why why) { return event.reason.value_or("") == reason_name(why); }

/// A handover continues the state, although its event comes from INIT.
State state_before(const EventRecord &decision) {
  return has_reason(decision, vrrp::Why::inherited) ? *decision.to : *decision.from;
}

/// Returns until when the state after `decision` is known to have lasted. `next` is null after the last decision.
double known_until(const EventRecord &decision, const EventRecord *next, std::span<const double> deaths) {
  const auto death = std::ranges::find_if(deaths, [&](double at) { return at > decision.at; });
  if (death != deaths.end() && (next == nullptr || *death <= next->at)) return *death;
  return next != nullptr && state_before(*next) == *decision.to ? next->at : decision.at;
}

/// Goes back from the present. Each period ends where the later one begins, even if the clock has been set back.
std::vector<Period> state_periods(const vrrp::InstanceStatus &instance, Events events, std::span<const double> deaths,
                                  double now) {
  std::vector<Period> periods;
  double limit = now;
  const auto prepend = [&](double begin, double end, State state) {
    const Period period{std::max(begin, now - axis_ages.front()), std::min(end, limit), phase_of(state)};
    if (period.begin < period.end && period.phase != Phase::unknown) periods.push_back(period);
    limit = std::min(limit, begin);
  };
  if (instance.since) prepend(*instance.since, now, instance.state);
  const EventRecord *next = nullptr;
  for (auto event = events.rbegin(); event != events.rend(); ++event) {
    if (!is_decision(**event)) continue;
    prepend((*event)->at, known_until(**event, next, deaths), *(*event)->to);
    next = *event;
  }
  std::ranges::reverse(periods);
  return periods;
}

/// Returns whether the instance is in maintenance after the event, if the event tells. A backup enters FAULT for a
/// maintenance with the same decision as for a failure, so only its list of faults tells the two apart.
std::optional<bool> tells_of_maintenance(const EventRecord &event) {
  if (event.kind == EventKind::fault)
    return event.fault_reasons &&
           std::ranges::contains(*event.fault_reasons, vrrp::FaultReason::maintenance, &vrrp::Fault::reason);
  if (!is_decision(event) || event.from == event.to) return std::nullopt;
  if (event.to != State::fault) return event.from == State::fault ? std::optional{false} : std::nullopt;
  const bool is_switchover =
      has_reason(event, vrrp::Why::switched_over) || has_reason(event, vrrp::Why::released_by_force);
  return is_switchover ? std::optional{true} : std::nullopt;
}

/// Returns the times of maintenance, with the margin.
std::vector<Period> maintenances(const vrrp::InstanceStatus &instance, Events events, double now) {
  constexpr double open = std::numeric_limits<double>::infinity();
  std::vector<Period> all;
  for (const auto *event : events) {
    const bool is_open = !all.empty() && std::isinf(all.back().end);
    if (tells_of_maintenance(*event).value_or(is_open) == is_open) continue;
    if (is_open)
      all.back().end = event->at + event_margin;
    else
      all.push_back({event->at - event_margin, open, Phase::maintenance});
  }
  if (const auto &current = instance.maintenance)
    all.push_back({current->since.value_or(instance.since.value_or(now)) - event_margin, open, Phase::maintenance});
  return all;
}

enum class Faults : std::uint8_t { none, only_roles, others };

Faults kind_of(const vrrp::FaultSet &faults, const vrrp::InstanceStatus &instance) {
  const auto is_of_role = [&](const vrrp::Fault &fault) {
    const auto is_its_check = [&](const auto &check) { return check.tells_role() && check.name == fault.subject; };
    return fault.reason == vrrp::FaultReason::tracked_script_failed &&
           std::ranges::any_of(instance.tracked, is_its_check);
  };
  if (faults.empty()) return Faults::none;
  return std::ranges::all_of(faults, is_of_role) ? Faults::only_roles : Faults::others;
}

/// Appends a period of FAULT, divided into the parts that were planned and those that were not.
void append_fault(std::vector<Period> &periods, Period rest, std::span<const Period> planned) {
  for (const auto &work : planned) {
    const Period part{std::max(work.begin, rest.begin), std::min(work.end, rest.end), work.phase};
    if (part.begin >= part.end) continue;
    if (rest.begin < part.begin) periods.push_back({rest.begin, part.begin, Phase::fault});
    periods.push_back(part);
    rest.begin = part.end;
  }
  if (rest.begin < rest.end) periods.push_back(rest);
}

/// Returns the position of an age on the bar, from 0 to bar_cells.
double position_of(double age) {
  constexpr double cells_per_step = static_cast<double>(bar_cells) / (axis_ages.size() - 1);
  double position = 0;
  for (std::size_t step = 1; step < axis_ages.size(); ++step) {
    const auto passed = (axis_ages[step - 1] - age) / (axis_ages[step - 1] - axis_ages[step]);
    position += cells_per_step * std::clamp(passed, 0.0, 1.0);
  }
  return position;
}

}  // namespace

std::string_view to_string(Phase phase) { return phase_names[static_cast<std::size_t>(phase)]; }

History::History(std::span<const EventRecord> events) {
  for (const auto &event : events) {
    // The dropped events may lie anywhere among the earlier ones.
    if (event.kind == EventKind::lost) events_.clear();
    if (event.kind == EventKind::process && event.name == daemon::vrrp_child) deaths_.push_back(event.at);
    if (event.kind == EventKind::decision || event.kind == EventKind::fault) events_[event.name].push_back(&event);
  }
}

/// Returns the times in which only role checks kept the instance or its sync group in FAULT, with the margin.
std::vector<Period> History::standby_times(const vrrp::InstanceStatus &instance, double now,
                                           std::span<const vrrp::InstanceStatus> others) const {
  // The pointers to the events are in the order of the list.
  std::map<const EventRecord *, Faults> changes;
  const auto add_changes = [&](const vrrp::InstanceStatus &member) {
    if (!events_.contains(member.name)) return;
    for (const auto *event : events_.at(member.name))
      if (event->kind == EventKind::fault)
        changes.emplace(event, kind_of(event->fault_reasons.value_or(vrrp::FaultSet{}), member));
  };
  add_changes(instance);
  for (const auto &other : others)
    if (instance.group && other.group == instance.group) add_changes(other);
  std::vector<Period> all;
  std::map<std::string_view, Faults> of_members;
  std::optional<double> begin;
  double since = instance.since.value_or(now);
  for (const auto &[event, faults] : changes) {
    if (begin) all.push_back({*begin - event_margin, event->at + event_margin, Phase::standby});
    of_members[event->name] = faults;
    const auto worst = std::ranges::max_element(of_members, {}, [](const auto &one) { return one.second; })->second;
    begin = worst == Faults::only_roles ? std::optional{event->at} : std::nullopt;
    since = std::max(since, event->at);
  }
  // Only the status tells of a role check that hangs.
  if (instance.standby) all.push_back({begin.value_or(since) - event_margin, now, Phase::standby});
  return all;
}

std::vector<Period> History::periods(const vrrp::InstanceStatus &instance, double now,
                                     std::span<const vrrp::InstanceStatus> others) const {
  const auto found = events_.find(instance.name);
  const auto events = found == events_.end() ? Events{} : Events{found->second};
  auto planned = maintenances(instance, events, now);
  std::ranges::copy(standby_times(instance, now, others), std::back_inserter(planned));
  std::ranges::sort(planned, {}, &Period::begin);
  std::vector<Period> all;
  for (const auto &period : state_periods(instance, events, deaths_, now)) {
    if (period.phase == Phase::fault)
      append_fault(all, period, planned);
    else
      all.push_back(period);
  }
  // A decision that keeps the state divides a period.
  std::vector<Period> joined;
  for (const auto &period : all) {
    if (!joined.empty() && joined.back().phase == period.phase && joined.back().end >= period.begin)
      joined.back().end = period.end;
    else
      joined.push_back(period);
  }
  return joined;
}

std::vector<Segment> bar_segments(std::span<const Period> periods, double now) {
  std::array<Phase, bar_cells> filling{};
  std::array<Phase, bar_cells> brief{};
  for (const auto &period : periods) {
    const auto begin = position_of(now - period.begin);
    const auto first = std::lround(begin);
    const auto last = std::lround(position_of(now - period.end));
    std::fill(filling.begin() + first, filling.begin() + last, period.phase);
    if (last - first > 1) continue;
    // Periods that fill at most one cell compete for it. The last cell is kept for the present.
    const auto nearest = first == last ? std::min(static_cast<long>(begin), bar_cells - 2L) : first;
    auto &cell = period.end >= now ? brief.back() : brief[static_cast<std::size_t>(nearest)];
    cell = std::max(cell, period.phase);
  }
  std::vector<Segment> segments;
  for (std::size_t cell = 0; cell < filling.size(); ++cell) {
    const auto phase = brief[cell] == Phase::unknown || filling[cell] == Phase::fault ? filling[cell] : brief[cell];
    if (segments.empty() || segments.back().phase != phase) segments.push_back({phase});
    ++segments.back().cells;
  }
  return segments;
}

}  // namespace sempervivum::ctl::web
