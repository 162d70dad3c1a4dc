#include "vrrp/adverts/incoming.hpp"

#include "catch.hpp"

namespace incoming_test {

using namespace std::chrono_literals;
using sempervivum::base::Instant;
using sempervivum::vrrp::ArrivalClock;

namespace {

const ArrivalClock both{.present = Instant{1000s}, .wall = 1'700'000'000s};

}  // namespace

TEST_CASE("A packet came as long ago as its stamp says") {
  CHECK(both.arrival(both.wall) == both.present);
  CHECK(both.arrival(both.wall - 70us) == both.present - 70us);
  CHECK(both.arrival(both.wall - 10ms) == both.present - 10ms);
}

TEST_CASE("A packet whose stamp cannot be right has just come") {
  CHECK(both.arrival(both.wall + 1ns) == both.present);
  CHECK(both.arrival(both.wall + 3600s) == both.present);
  CHECK(both.arrival(both.wall - 11ms) == both.present);
  CHECK(both.arrival(0ns) == both.present);
}

TEST_CASE("Who reads late says how old a packet may be") {
  auto late = both;
  late.oldest = 2s;
  CHECK(late.arrival(late.wall - 1999ms) == late.present - 1999ms);
  CHECK(late.arrival(late.wall - 2001ms) == late.present);
}

namespace {

/// Three seconds later, when the wall clock has gained this much.
ArrivalClock later(std::chrono::nanoseconds gained) {
  return ArrivalClock{.present = both.present + 3s, .wall = both.wall + 3s + gained}.since(both);
}

}  // namespace

TEST_CASE("A wall clock that goes faster or slower makes a packet younger at most") {
  CHECK(later(0ns).arrival(later(0ns).wall - 2s) == both.present + 1s);
  const auto fast = later(300ms);
  CHECK(fast.arrival(fast.wall - 2200ms) == both.present + 1100ms);
  const auto slow = later(-300ms);
  CHECK(slow.arrival(slow.wall - 1800ms) == both.present + 1200ms);
}

TEST_CASE("A packet that came before or after the wall clock was set has its age, or has just come") {
  const auto ahead = later(1h);
  CHECK(ahead.arrival(ahead.wall - 1h - 2s) == both.present + 1s);
  CHECK(ahead.arrival(ahead.wall - 2s) == ahead.present);
  const auto back = later(-1h);
  CHECK(back.arrival(back.wall - 2s) == both.present + 1s);
  CHECK(back.arrival(back.wall + 1h - 2s) == back.present);
}

}  // namespace incoming_test
