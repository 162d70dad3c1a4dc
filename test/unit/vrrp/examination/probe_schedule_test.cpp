#include "vrrp/examination/probe_schedule.hpp"

#include "catch.hpp"

namespace probe_schedule_test {

using namespace sempervivum;
using namespace std::chrono_literals;

namespace {

constexpr base::Instant start{1h};

vrrp::ProbeSchedule schedule_of(std::size_t probes, base::Duration interval, base::Duration duration) {
  return {std::vector<vrrp::AddressProbe>(probes), interval, start, duration};
}

}  // namespace

TEST_CASE("probes are sent in three rounds, a second apart") {
  auto schedule = schedule_of(2, 0s, 3300ms);
  for (const auto time : {0ms, 5ms, 1000ms, 1005ms, 2000ms, 2005ms}) {
    CHECK(schedule.due(start) == start + time);
    schedule.advance(start + time);
  }
  CHECK_FALSE(schedule.due(start));
  CHECK(schedule.end() == start + 3300ms);
}

TEST_CASE("a late unpaced probe of the first round postpones the end") {
  auto schedule = schedule_of(1, 0s, 1200ms);
  REQUIRE(schedule.due(start + 1100ms));
  schedule.advance(start + 1100ms);
  CHECK(schedule.end() == start + 1600ms);
  CHECK_FALSE(schedule.due(start + 1101ms));
}

TEST_CASE("paced probes get the time for one instance, and none is sent too late for its reply") {
  const auto schedule = schedule_of(20, 1s, 1200ms);
  CHECK(schedule.end() == start + 6600ms);
  CHECK(schedule.due(start + 6100ms));
  CHECK_FALSE(schedule.due(start + 6101ms));
}

TEST_CASE("without probes nothing is due") { CHECK_FALSE(schedule_of(0, 0s, 1200ms).due(start)); }

}  // namespace probe_schedule_test
