#include "base/wall_time.hpp"

#include <chrono>
#include <cmath>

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

}  // namespace wall_time_test
