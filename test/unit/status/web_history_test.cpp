#include <algorithm>

#include "catch.hpp"
#include "daemon/ctl/web/history.hpp"
#include "status/pages.hpp"
#include "vrrp/driver/fault.hpp"

namespace web_history_test {

using namespace sempervivum;
using ctl::web::bar_cells;
using ctl::web::bar_segments;
using ctl::web::Period;
using ctl::web::Phase;
using ctl::web::Segment;
using daemon::EventKind;
using daemon::EventRecord;
using test::now;
using vrrp::State;
using vrrp::Why;
using Periods = std::vector<Period>;
using Segments = std::vector<Segment>;

namespace {

constexpr double day = 86400;

EventRecord decided(double ago, State from, State to, Why why = Why::faulted, const std::string &name = "VI_1") {
  return {.at = now - ago, .name = name, .from = from, .to = to, .reason = std::string{reason_name(why)}};
}

EventRecord faults(double ago, const vrrp::FaultSet &all) {
  return {.at = now - ago, .kind = EventKind::fault, .name = "VI_1", .fault_reasons = all};
}

Period period(double begin_ago, double end_ago, Phase phase) { return {now - begin_ago, now - end_ago, phase}; }

vrrp::InstanceStatus in_state(State state, double ago) { return {.name = "VI_1", .state = state, .since = now - ago}; }

Periods periods_of(const vrrp::InstanceStatus &instance, const std::vector<EventRecord> &events) {
  return ctl::web::History{events}.periods(instance, now);
}

const vrrp::Fault planned{vrrp::FaultReason::maintenance, "alice"};
const vrrp::Fault broken{vrrp::FaultReason::interface_down, "eth0"};
const auto started = decided(900, State::init, State::backup, Why::started);

}  // namespace

TEST_CASE("without events the history has only the current state, for a day at most") {
  CHECK(periods_of(in_state(State::master, 60), {}) == Periods{period(60, 0, Phase::master)});
  CHECK(periods_of(in_state(State::backup, 9 * day), {}) == Periods{period(day, 0, Phase::backup)});
  CHECK(periods_of({.name = "VI_1"}, {}).empty());
}

TEST_CASE("the history follows the decisions of its own instance, and does not guess before the first") {
  const std::vector events{decided(500, State::backup, State::master), decided(450, State::master, State::master),
                           decided(400, State::master, State::fault, Why::faulted, "other"),
                           decided(300, State::master, State::fault), decided(200, State::fault, State::backup)};
  CHECK(periods_of(in_state(State::backup, 200), events) ==
        Periods{period(500, 300, Phase::master), period(300, 200, Phase::fault), period(200, 0, Phase::backup)});
}

TEST_CASE("the history is unknown where events are missing") {
  const auto master = in_state(State::master, 100);
  const auto took_over = decided(100, State::backup, State::master);
  const Periods only_current{period(100, 0, Phase::master)};
  SECTION("the last event has not arrived yet") { CHECK(periods_of(master, {started}) == only_current); }
  SECTION("two events disagree") {
    CHECK(periods_of(master, {started, decided(100, State::init, State::master)}) == only_current);
  }
  SECTION("the daemon has dropped events") {
    CHECK(periods_of(master, {started, {.at = now - 500, .kind = EventKind::lost}, took_over}) == only_current);
  }
  SECTION("the VRRP process has died") {
    const EventRecord death{.at = now - 500, .kind = EventKind::process, .name = "vrrp"};
    CHECK(periods_of(master, {started, death, decided(400, State::init, State::backup), took_over}) ==
          Periods{period(900, 500, Phase::backup), period(400, 100, Phase::backup), period(100, 0, Phase::master)});
  }
  SECTION("the instance was stopped") {
    CHECK(periods_of(master,
                     {started, decided(500, State::backup, State::init), decided(100, State::init, State::master)}) ==
          Periods{period(900, 500, Phase::backup), period(100, 0, Phase::master)});
  }
}

TEST_CASE("a handover does not interrupt the history") {
  const std::vector events{started, decided(500, State::init, State::backup, Why::inherited),
                           decided(100, State::backup, State::master)};
  CHECK(periods_of(in_state(State::master, 100), events) ==
        Periods{period(900, 100, Phase::backup), period(100, 0, Phase::master)});
}

TEST_CASE("periods neither overlap nor lie in the future after the clock has been set back") {
  const std::vector events{started, decided(-50, State::backup, State::fault),
                           decided(100, State::fault, State::master)};
  CHECK(periods_of(in_state(State::master, 100), events) ==
        Periods{period(900, 100, Phase::backup), period(100, 0, Phase::master)});
  CHECK(periods_of(in_state(State::master, -100), {}).empty());
}

TEST_CASE("planned work is MAINT in the history, and a failure beside it stays FAULT") {
  const auto backup = in_state(State::backup, 100);
  const auto recovered = decided(100, State::fault, State::backup);
  SECTION("on a backup") {
    CHECK(periods_of(backup, {started, faults(499.5, {planned}), decided(500, State::backup, State::fault),
                              faults(100.5, {}), recovered}) == Periods{period(900, 500, Phase::backup),
                                                                        period(500, 100, Phase::maintenance),
                                                                        period(100, 0, Phase::backup)});
  }
  SECTION("on a master") {
    CHECK(periods_of(backup, {decided(500, State::master, State::fault, Why::switched_over), recovered}) ==
          Periods{period(500, 100, Phase::maintenance), period(100, 0, Phase::backup)});
  }
  SECTION("during a failure") {
    CHECK(periods_of(backup, {decided(500, State::backup, State::fault), faults(400, {broken, planned}),
                              faults(300, {broken}), recovered}) ==
          Periods{period(500, 401, Phase::fault), period(401, 299, Phase::maintenance), period(299, 100, Phase::fault),
                  period(100, 0, Phase::backup)});
  }
  SECTION("without events") {
    auto instance = in_state(State::fault, 500);
    instance.maintenance = vrrp::OverrideStatus{.since = now - 200};
    CHECK(periods_of(instance, {}) == Periods{period(500, 201, Phase::fault), period(201, 0, Phase::maintenance)});
  }
}

TEST_CASE("the marks of the axis divide the bar evenly, and time without a period is unknown") {
  CHECK(bar_segments({}, now) == Segments{{Phase::unknown, bar_cells}});
  CHECK(bar_segments(Periods{period(4 * 3600, 1800, Phase::backup), period(120, 0, Phase::master)}, now) ==
        Segments{{Phase::unknown, 24}, {Phase::backup, 24}, {Phase::unknown, 24}, {Phase::master, 24}});
}

TEST_CASE("a FAULT of a millisecond stays visible at any age") {
  for (double ago = 0.002; ago < day; ago *= 1.07) {
    const Periods periods{period(day, ago, Phase::master), period(ago, ago - 0.001, Phase::fault),
                          period(ago - 0.001, ago - 0.0015, Phase::backup), period(ago - 0.0015, 0, Phase::master)};
    CAPTURE(ago);
    CHECK(std::ranges::count(bar_segments(periods, now), Segment{Phase::fault, 1}) == 1);
  }
}

TEST_CASE("a brief state does not hide the present one") {
  CHECK(bar_segments(Periods{period(4.9, 4.5, Phase::backup), period(4.5, 0, Phase::master)}, now) ==
        Segments{{Phase::unknown, bar_cells - 2}, {Phase::backup, 1}, {Phase::master, 1}});
}

TEST_CASE("of two brief states in one cell, the more notable one is shown") {
  const Periods periods{period(9.5, 7.8, Phase::backup), period(7.8, 4.5, Phase::master), period(4.5, 0, Phase::fault)};
  CHECK(bar_segments(periods, now) == Segments{{Phase::unknown, bar_cells - 2}, {Phase::master, 1}, {Phase::fault, 1}});
}

TEST_CASE("the bar of an instance that flaps all day has a bounded number of segments") {
  Periods periods;
  for (int ago = 86400; ago > 0; ago -= 10)
    periods.push_back(period(ago, ago - 10, ago % 20 == 0 ? Phase::master : Phase::backup));
  const auto segments = bar_segments(periods, now);
  int cells = 0;
  for (const auto &segment : segments) cells += segment.cells;
  CHECK(cells == bar_cells);
  CHECK(std::ranges::count(segments, 0, &Segment::cells) == 0);
  CHECK(std::ranges::count(segments, Phase::unknown, &Segment::phase) == 0);
}

TEST_CASE("the time in which only a role check fails is that of a standby") {
  const vrrp::Fault role{vrrp::FaultReason::tracked_script_failed, "role"};
  const vrrp::Fault dead{vrrp::FaultReason::tracked_script_failed, "redis"};
  auto instance = in_state(State::fault, 800);
  instance.tracked = {{.name = "role", .ok = false, .standby = true}, {.name = "redis", .ok = true}};
  const std::vector events{started, faults(800, {role}), decided(800, State::backup, State::fault),
                           faults(500, {role, dead}), faults(400, {role})};
  const Periods past{period(900, 800, Phase::backup), period(800, 499, Phase::standby)};
  SECTION("it is a standby now") {
    instance.standby = true;
    CHECK(periods_of(instance, events) ==
          Periods{past[0], past[1], period(499, 401, Phase::fault), period(401, 0, Phase::standby)});
    CHECK(periods_of(instance, {}) == Periods{period(800, 0, Phase::standby)});
  }
  SECTION("the other members of its sync group have been standbys too") {
    instance.group = "G";
    vrrp::InstanceStatus member{.name = "VI_2", .state = State::backup, .since = now - 300, .group = "G"};
    auto all = events;
    all.push_back(decided(800, State::backup, State::fault, Why::faulted, "VI_2"));
    all.push_back(faults(300, {}));
    all.push_back(decided(300, State::fault, State::backup, Why::recovered, "VI_2"));
    CHECK(ctl::web::History{all}.periods(member, now, std::vector{instance}) ==
          Periods{past[1], period(499, 401, Phase::fault), period(401, 300, Phase::standby),
                  period(300, 0, Phase::backup)});
  }
  SECTION("it is none now, as when another member of its sync group has failed") {
    CHECK(periods_of(instance, events) == Periods{past[0], past[1], period(499, 0, Phase::fault)});
  }
}

}  // namespace web_history_test
