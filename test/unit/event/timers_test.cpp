#include "event/timers.hpp"

#include "catch.hpp"

namespace timers_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using event::between_ticks;

namespace {

constexpr base::Instant second{1000s};

}  // namespace

TEST_CASE("what is to be regular is a quarter of a millisecond away from any tick") {
  for (auto deadline = second; deadline < second + 2ms; deadline += 7us) {
    const auto past = event::between_ticks(deadline).time_since_epoch() % 1ms;
    CHECK((past == 250us || past == 750us));
  }
}

TEST_CASE("it waits for less than half a millisecond") {
  CHECK(event::between_ticks(second + 250us) == second + 250us);
  CHECK(event::between_ticks(second + 250us + 1ns) == second + 750us);
  CHECK(event::between_ticks(second + 750us) == second + 750us);
  CHECK(event::between_ticks(second + 999us) == second + 1250us);
}

TEST_CASE("what is regular stays so") {
  const auto first = event::between_ticks(second + 123us);
  CHECK(event::between_ticks(second + 123us + 10ms) == first + 10ms);
}

}  // namespace timers_test
