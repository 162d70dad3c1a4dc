#include "bfd/event_filter.hpp"

#include "bfd/wire.hpp"
#include "catch.hpp"

namespace event_filter_test {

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
  EventFilter event_filter{std::nullopt, start_time};
  CHECK(event_filter.next_event(silent, start_time) == BfdEvent::signaled);
  CHECK_FALSE(event_filter.next_event(down, start_time));
  CHECK(event_filter.next_event(up, start_time) == BfdEvent::up);
  CHECK_FALSE(event_filter.next_event(up, start_time));
  CHECK(event_filter.next_event(down, start_time) == BfdEvent::signaled);
}

TEST_CASE("a session can expire only after a packet from the neighbour") {
  EventFilter event_filter{std::nullopt, start_time};
  CHECK(event_filter.next_event(silent, start_time) == BfdEvent::signaled);
  event_filter.next_event(up, start_time);
  CHECK(event_filter.next_event(expired(up), start_time) == BfdEvent::expired);
}

TEST_CASE("after AdminDown the result is kept until the neighbour sends again") {
  EventFilter event_filter{std::nullopt, start_time};
  event_filter.next_event(up, start_time);
  CHECK(event_filter.next_event(switched_off, start_time) == BfdEvent::switched_off);
  CHECK_FALSE(event_filter.next_event(expired(switched_off), start_time + 1h));
  CHECK_FALSE(event_filter.next_event(down, start_time + 2h));
  CHECK(event_filter.next_event(down, start_time + 2h + EventFilter::grace_period) == BfdEvent::signaled);
}

TEST_CASE("a restarted process keeps the verdict on a neighbour that has switched BFD off") {
  EventFilter event_filter{BfdEvent::switched_off, start_time};
  CHECK_FALSE(event_filter.next_event(silent, start_time + 1h));
  CHECK(event_filter.next_event(up, start_time + 2h) == BfdEvent::up);
  CHECK(event_filter.next_event(expired(up), start_time + 3h) == BfdEvent::expired);
}

TEST_CASE("a new process gives sessions a grace period to come back up") {
  EventFilter event_filter{BfdEvent::up, start_time};
  CHECK_FALSE(event_filter.next_event(silent, start_time));
  CHECK(event_filter.next() == start_time + EventFilter::grace_period);
  CHECK(event_filter.next_event(silent, event_filter.next()) == BfdEvent::signaled);
  EventFilter quick{BfdEvent::up, start_time};
  quick.next_event(silent, start_time);
  CHECK_FALSE(quick.next_event(up, start_time + 1s));
  CHECK(quick.next() == Instant::max());
}

TEST_CASE("the grace period ends when the session comes up, but not for one that was only resumed") {
  EventFilter event_filter{BfdEvent::up, start_time};
  event_filter.next_event(silent, start_time);
  event_filter.next_event(up, start_time + 1s);
  CHECK(event_filter.next_event(expired(up), start_time + 2s) == BfdEvent::expired);
  EventFilter resumed{BfdEvent::up, start_time};
  resumed.next_event(up, start_time);
  CHECK_FALSE(resumed.next_event(down, start_time + 1s));
}

TEST_CASE("a stalled process gives sessions the same grace period") {
  EventFilter event_filter{std::nullopt, start_time};
  event_filter.next_event(up, start_time);
  event_filter.start_grace_period(start_time + 1min);
  CHECK_FALSE(event_filter.next_event(down, start_time + 1min));
  CHECK(event_filter.next_event(down, start_time + 1min + EventFilter::grace_period) == BfdEvent::signaled);
}

TEST_CASE("a session counts as up while its port cannot be opened") {
  EventFilter event_filter{std::nullopt, start_time};
  event_filter.next_event(silent, start_time);
  event_filter.watch(false, start_time);
  CHECK(event_filter.next_event(silent, start_time) == BfdEvent::unwatched);
  event_filter.watch(true, start_time);
  CHECK_FALSE(event_filter.next_event(silent, start_time));
  CHECK(event_filter.next_event(silent, start_time + EventFilter::grace_period) == BfdEvent::signaled);
}

}  // namespace event_filter_test
