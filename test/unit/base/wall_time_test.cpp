#include "base/wall_time.hpp"

#include <chrono>
#include <cmath>
#include <ctime>

#include "base/local_time.hpp"
#include "catch.hpp"

namespace wall_time_test {

using namespace sempervivum;
using namespace std::chrono_literals;

/// The time of a process that is preempted for 20 ms before one reading of a clock.
struct PreemptedProcess {
  int readings_until_preemption = 0;
  base::Duration elapsed{};

  base::Duration read() {
    if (readings_until_preemption-- == 0) elapsed += 20ms;
    return elapsed;
  }
};

struct FakeClock {
  PreemptedProcess *process;
  base::Duration start;

  base::Instant now() const { return base::Instant{start + process->read()}; }
};

TEST_CASE("a preemption between the readings of the two clocks does not shift wall-clock times") {
  PreemptedProcess process{.readings_until_preemption = GENERATE(range(0, 9))};
  const FakeClock monotonic{&process, 1h};
  const FakeClock wall{&process, 1000h};
  CHECK(base::wall_epoch(monotonic, wall) == base::Instant{1h - 1000h});
}

TEST_CASE("converting an instant to wall-clock time keeps its age") {
  const auto hour_ago = base::wall_time(base::Clock::now() - 1h);
  CHECK(std::abs(base::seconds_since_1970() - 3600 - hour_ago) < 60);
}

TEST_CASE("a local time is formatted with strftime's conversions and English names") {
  std::tm parts{};
  parts.tm_year = 2001 - 1900;
  parts.tm_mon = 1;
  parts.tm_mday = 3;
  parts.tm_hour = 16;
  parts.tm_min = 5;
  parts.tm_isdst = -1;
  CHECK(base::local_time_text(std::mktime(&parts), "%a %b %e, %F %T") == "Sat Feb  3, 2001-02-03 16:05:00");
}

}  // namespace wall_time_test
