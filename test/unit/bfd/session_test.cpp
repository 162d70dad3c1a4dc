#include "bfd/session.hpp"

#include "bfd/wire.hpp"
#include "catch.hpp"

namespace session_test {

using namespace sempervivum::bfd;
using namespace sempervivum::bfd::test;

namespace {

/// A session that has just started, and hand-made packets from its neighbour.
struct Bench {
  explicit Bench(const Timing &timing = fast()) : session{timing, 11} { session.start(now, effects); }

  std::string on_packet(State state, const Packet &more = {}) {
    auto packet = more;
    packet.state = state;
    packet.multiplier = 3;
    packet.my_discriminator = 22;
    packet.your_discriminator = 11;
    if (packet.desired_min_tx.count() == 0) packet.desired_min_tx = state == State::up ? 50ms : 1s;
    if (packet.required_min_rx.count() == 0) packet.required_min_rx = 50ms;
    effects.clear();
    session.on_packet(packet, now, effects);
    return text_of(effects);
  }
  std::string wait(sempervivum::base::Duration time) {
    now += time;
    effects.clear();
    session.pass(now, effects);
    return text_of(effects);
  }
  /// Init, then up, and the poll answered.
  void come_up() {
    on_packet(State::down);
    on_packet(State::init);
    on_packet(State::up, {.final = true});
  }

  Instant now = start_time;
  Effects effects;
  Session session;
};

}  // namespace

TEST_CASE("the session state follows the state that the neighbour reports") {
  Bench bench;
  CHECK(text_of(bench.effects) == "send Down");
  CHECK(bench.on_packet(State::up).find('>') == std::string::npos);
  CHECK(bench.on_packet(State::down) == "Down>Init; send Init");
  CHECK(bench.on_packet(State::init).starts_with("Init>Up; poll; send Up P"));
  CHECK(bench.on_packet(State::up, {.poll = true}).starts_with("send Up F"));
  CHECK(bench.on_packet(State::down) == "Up>Down; send Down");
  CHECK(bench.session.diagnostic() == Diagnostic::neighbor_signaled_down);
  CHECK(bench.on_packet(State::init).starts_with("Down>Up"));
  CHECK(bench.on_packet(State::admin_down) == "Up>Down; send Down");
}

TEST_CASE("a neighbour that is silent for the detection time is down") {
  Bench bench;
  bench.come_up();
  CHECK(bench.session.detection_time() == 150ms);
  bench.on_packet(State::up);
  CHECK(bench.wait(149ms).find("expired") == std::string::npos);
  CHECK(bench.wait(1ms).starts_with("expired; Up>Down; send Down"));
  CHECK(bench.session.diagnostic() == Diagnostic::detection_time_expired);
  CHECK_FALSE(bench.session.has_neighbor());
}

TEST_CASE("a stalled session listens once more before it declares the neighbour down") {
  Bench bench;
  bench.come_up();
  bench.on_packet(State::up);
  CHECK(bench.wait(400ms) == "overslept; send Up");
  CHECK(bench.wait(150ms).starts_with("expired"));
}

TEST_CASE("a longer interval extends the detection time at once, with or without a poll (RFC 5880 section 6.8.4)") {
  Bench bench;
  bench.come_up();
  CHECK(bench.on_packet(State::up, {.desired_min_tx = 300ms}) == "detection 900");
  CHECK(bench.on_packet(State::up, {.poll = true, .desired_min_tx = 400ms}) == "send Up F; detection 1200");
}

TEST_CASE("a link failure is detected as fast right after interval negotiation as later") {
  auto waiting = fast(10ms);
  waiting.passive = true;
  for (const auto &other : {fast(10ms), waiting})
    for (auto after = 0us; after < 30ms; after += 100us) {
      INFO("cut " << after.count() << " us after the start");
      Wire wire{fast(10ms), other};
      wire.run(after);
      const auto agreed = [&](std::size_t end) { return wire.end(end).detection_time() == 30ms; };
      const std::array expected{agreed(0), agreed(1)};
      wire.lose(1000);
      wire.run(31ms);
      for (const std::size_t end : {0U, 1U}) CHECK((wire.end(end).state() == State::down || !expected[end]));
    }
}

TEST_CASE("a neighbour that has not yet learned the shorter interval is polled and must reply") {
  Bench bench;
  bench.on_packet(State::down);
  bench.on_packet(State::init);
  CHECK(bench.on_packet(State::up, {.poll = true}) == "send Up F; detection 150");
  // That was lost, so it goes on once a second.
  for (int packet = 0; packet < 20; ++packet) {
    bench.on_packet(State::up, {.final = true});
    CHECK(bench.wait(50ms) == "send Up P");
  }
  bench.on_packet(State::up, {.poll = true});
  CHECK(bench.wait(50ms) == "send Up");
  CHECK(bench.wait(100ms).starts_with("expired"));
}

TEST_CASE("the interval is the slower of both ends, minus 10 to 25 % jitter") {
  Bench bench{fast(50ms)};
  bench.come_up();
  bench.on_packet(State::up, {.required_min_rx = 200ms});
  CHECK(bench.session.interval() == 200ms);
  const auto wait = bench.session.next() - bench.now;
  CHECK(wait >= 150ms);
  CHECK(wait <= 180ms);
  bench.on_packet(State::up, {.demand = true});
  CHECK(bench.session.next() - bench.now == 150ms);  // it only listens now
}

TEST_CASE("a passive end sends nothing until it receives a packet") {
  auto timing = fast();
  timing.passive = true;
  Bench bench{timing};
  CHECK(bench.effects.empty());
  CHECK(bench.session.next() == Instant::max());
  CHECK(bench.on_packet(State::down) == "Down>Init; send Init");
  for (int second = 0; second < 5; ++second) bench.wait(1s);
  CHECK(bench.session.state() == State::down);
  CHECK(bench.session.next() == Instant::max());
}

TEST_CASE("a session comes up with any combination of intervals") {
  for (const auto &[left, right] : {std::pair{fast(10ms), fast(10ms)}, std::pair{fast(10ms, 5), fast(300ms, 3)},
                                    std::pair{fast(1s, 1), fast(50ms, 3)}, std::pair{fast(2s), fast(50ms)}}) {
    Wire wire{left, right};
    wire.run(3s);
    CHECK(wire.both(State::up));
    wire.run(30s);
    CHECK(wire.falls == std::array{0, 0});
  }
}

TEST_CASE("new intervals are negotiated without the session going down") {
  Wire wire{fast(50ms), fast(50ms)};
  wire.run(5s);
  for (const auto interval : {300ms, 10ms, 50ms, 2000ms, 50ms}) {
    wire.reconfigure(0, fast(interval));
    wire.run(10s);
    CHECK(wire.both(State::up));
    CHECK(wire.end(1).detection_time() == 3 * std::max<std::chrono::microseconds>(interval, 50ms));
    CHECK_FALSE(wire.end(0).polls());
  }
  CHECK(wire.falls == std::array{0, 0});
}

TEST_CASE("a session survives packet loss but not a link failure") {
  for (unsigned seed = 1; seed <= 50; ++seed) {
    INFO("seed " << seed);
    Wire wire{fast(50ms, 5), fast(50ms, 5), seed};
    wire.lose(100);
    wire.run(20s);
    wire.lose(1000);
    wire.run(251ms);
    CHECK(wire.both(State::down));
    wire.lose(0);
    wire.run(4s);
    CHECK(wire.both(State::up));
  }
}

TEST_CASE("a stalled end re-establishes the session without blaming its neighbour") {
  Wire wire{fast(50ms), fast(50ms)};
  wire.run(5s);
  wire.stop(0);
  wire.run(10s);
  CHECK(wire.end(1).state() == State::down);
  wire.resume(0);
  wire.run(4s);
  CHECK(wire.both(State::up));
}

TEST_CASE("a resumed session continues with the discriminator that its neighbour knows") {
  Bench bench;
  bench.session = Session{fast(), 99};
  bench.session.resume(bench.now);
  CHECK(bench.wait(50ms).empty());
  CHECK(bench.on_packet(State::up).starts_with("Init>Up; poll; send Up P"));
  CHECK(bench.session.discriminator() == 11);
}

TEST_CASE("a resumed session that hears nothing starts anew before its neighbour's detection time ends") {
  Bench bench;
  bench.session = Session{fast(), 99};
  bench.session.resume(bench.now);
  CHECK(bench.wait(75ms) == "send Down");
  bench.on_packet(State::up);
  CHECK(bench.session.state() == State::down);
  CHECK(bench.session.discriminator() == 99);
}

}  // namespace session_test
