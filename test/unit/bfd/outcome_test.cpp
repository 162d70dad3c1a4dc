#include "bfd/outcome.hpp"

#include "bfd/wire.hpp"
#include "catch.hpp"

namespace outcome_test {

using namespace sempervivum::bfd;
using namespace sempervivum::bfd::test;
using sempervivum::base::BfdEvent;

namespace {

Session in_state(State ours, State theirs, bool heard = true) {
  Session session{fast(), 11};
  Effects effects;
  const auto on_packet = [&](State state) {
    session.on_packet({.state = state,
                       .multiplier = 3,
                       .my_discriminator = 22,
                       .your_discriminator = 11,
                       .desired_min_tx = 50ms,
                       .required_min_rx = 50ms},
                      start_time, effects);
  };
  if (ours == State::up) on_packet(State::init);
  if (heard) on_packet(theirs);
  return session;
}

/// The session after its neighbour has been silent for the detection time.
Session expired(Session session) {
  Effects effects;
  session.pass(start_time + session.detection_time(), effects);
  REQUIRE_FALSE(session.has_neighbor());
  return session;
}

const auto up = in_state(State::up, State::up);
const auto silent = in_state(State::down, State::down, false);
const auto down = in_state(State::down, State::down);
const auto switched_off = in_state(State::up, State::admin_down);

}  // namespace

TEST_CASE("the first result of a session and each change are reported") {
  Outcome outcome{std::nullopt, start_time};
  CHECK(outcome.next_event(silent, start_time) == BfdEvent::signaled);
  CHECK_FALSE(outcome.next_event(down, start_time));
  CHECK(outcome.next_event(up, start_time) == BfdEvent::up);
  CHECK_FALSE(outcome.next_event(up, start_time));
  CHECK(outcome.next_event(down, start_time) == BfdEvent::signaled);
}

TEST_CASE("only a neighbour that was heard can expire") {
  Outcome outcome{std::nullopt, start_time};
  CHECK(outcome.next_event(silent, start_time) == BfdEvent::signaled);
  outcome.next_event(up, start_time);
  CHECK(outcome.next_event(expired(up), start_time) == BfdEvent::expired);
}

TEST_CASE("after AdminDown the result is kept until the neighbour sends again") {
  Outcome outcome{std::nullopt, start_time};
  outcome.next_event(up, start_time);
  CHECK(outcome.next_event(switched_off, start_time) == BfdEvent::switched_off);
  CHECK_FALSE(outcome.next_event(expired(switched_off), start_time + 1h));
  CHECK_FALSE(outcome.next_event(down, start_time + 2h));
  CHECK(outcome.next_event(down, start_time + 2h + Outcome::grace_period) == BfdEvent::signaled);
}

TEST_CASE("a restarted process keeps the verdict on a neighbour that has switched BFD off") {
  Outcome outcome{BfdEvent::switched_off, start_time};
  CHECK_FALSE(outcome.next_event(silent, start_time + 1h));
  CHECK(outcome.next_event(up, start_time + 2h) == BfdEvent::up);
  CHECK(outcome.next_event(expired(up), start_time + 3h) == BfdEvent::expired);
}

TEST_CASE("a new process gives sessions a grace period to come back up") {
  Outcome outcome{BfdEvent::up, start_time};
  CHECK_FALSE(outcome.next_event(silent, start_time));
  CHECK(outcome.next() == start_time + Outcome::grace_period);
  CHECK(outcome.next_event(silent, outcome.next()) == BfdEvent::signaled);
  Outcome quick{BfdEvent::up, start_time};
  quick.next_event(silent, start_time);
  CHECK_FALSE(quick.next_event(up, start_time + 1s));
  CHECK(quick.next() == Instant::max());
}

TEST_CASE("the grace period ends when the session comes up, but not for one that was only resumed") {
  Outcome outcome{BfdEvent::up, start_time};
  outcome.next_event(silent, start_time);
  outcome.next_event(up, start_time + 1s);
  CHECK(outcome.next_event(expired(up), start_time + 2s) == BfdEvent::expired);
  Outcome resumed{BfdEvent::up, start_time};
  resumed.next_event(up, start_time);
  CHECK_FALSE(resumed.next_event(down, start_time + 1s));
}

TEST_CASE("a stalled process gives sessions the same grace period") {
  Outcome outcome{std::nullopt, start_time};
  outcome.next_event(up, start_time);
  outcome.start_grace_period(start_time + 1min);
  CHECK_FALSE(outcome.next_event(down, start_time + 1min));
  CHECK(outcome.next_event(down, start_time + 1min + Outcome::grace_period) == BfdEvent::signaled);
}

TEST_CASE("a session counts as up while its port cannot be opened") {
  Outcome outcome{std::nullopt, start_time};
  outcome.next_event(silent, start_time);
  outcome.watch(false, start_time);
  CHECK(outcome.next_event(silent, start_time) == BfdEvent::unwatched);
  outcome.watch(true, start_time);
  CHECK_FALSE(outcome.next_event(silent, start_time));
  CHECK(outcome.next_event(silent, start_time + Outcome::grace_period) == BfdEvent::signaled);
}

}  // namespace outcome_test
