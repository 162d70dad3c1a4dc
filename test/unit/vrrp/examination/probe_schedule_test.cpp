#include "vrrp/examination/probe_schedule.hpp"

#include "catch.hpp"

namespace probe_schedule_test {

using namespace sempervivum;
using namespace std::chrono_literals;

namespace {

constexpr base::Instant start{1h};

vrrp::ProbeSchedule schedule_of(std::size_t probes, const vrrp::ProbeRate &rate, base::Duration duration) {
  return {std::vector<vrrp::AddressProbe>(probes), rate, start, duration};
}

/// Sends each probe when it is due, and returns the times.
std::vector<base::Duration> times_of(vrrp::ProbeSchedule schedule) {
  std::vector<base::Duration> times;
  for (auto due = schedule.due(start); due; due = schedule.due(*due)) {
    times.push_back(*due - start);
    schedule.advance(*due);
  }
  return times;
}

}  // namespace

TEST_CASE("probes are sent in three rounds, a second apart") {
  const auto schedule = schedule_of(2, {}, 3300ms);
  CHECK(times_of(schedule) == std::vector<base::Duration>{0ms, 250ms, 1000ms, 1250ms, 2000ms, 2250ms});
  CHECK(schedule.end() == start + 3300ms);
}

TEST_CASE("probes keep a configured interval, also between their rounds") {
  CHECK(times_of(schedule_of(2, {.interval = 700ms}, 3300ms)) ==
        std::vector<base::Duration>{0ms, 700ms, 1400ms, 2100ms, 2800ms});
}

TEST_CASE("many probes get eight seconds, however long their interval is") {
  CHECK(times_of(schedule_of(500, {}, 1200ms)).size() == 32);
  CHECK(times_of(schedule_of(500, {.interval = 1ms}, 1200ms)).back() == 7750ms);
  CHECK(times_of(schedule_of(500, {.interval = 1s}, 1200ms)).size() == 8);
  CHECK(schedule_of(500, {.interval = 1h}, 1200ms).end() == start + 1200ms);
}

TEST_CASE("a late probe of the first round postpones the next one and the end") {
  auto schedule = schedule_of(2, {}, 1200ms);
  REQUIRE(schedule.due(start + 1100ms));
  schedule.advance(start + 1100ms);
  REQUIRE(schedule.due(start + 1101ms) == start + 1350ms);
  schedule.advance(start + 1350ms);
  CHECK(schedule.end() == start + 1850ms);
  CHECK_FALSE(schedule.due(start + 1351ms));
}

TEST_CASE("probes that wait for turns get the time for one instance, and none is sent too late for its reply") {
  const auto schedule = schedule_of(20, {.interval = 5s, .waits_for_turns = true}, 1200ms);
  CHECK(schedule.end() == start + 30500ms);
  CHECK(schedule.due(start + 30000ms));
  CHECK_FALSE(schedule.due(start + 30001ms));
}

TEST_CASE("without probes nothing is due") { CHECK_FALSE(schedule_of(0, {}, 1200ms).due(start)); }

}  // namespace probe_schedule_test
