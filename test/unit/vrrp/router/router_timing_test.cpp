#include <vector>

#include "catch.hpp"
#include "router_bench.hpp"

namespace router_timing_test {

using namespace sempervivum;
using namespace sempervivum::vrrp;
using namespace sempervivum::vrrp::test;
using namespace std::chrono_literals;

namespace {

struct Timing {
  Version version;
  std::uint8_t priority;
  base::Duration interval;
  unsigned adverts;
  base::Duration skew;
  base::Duration down;
};

// RFC 3768 and RFC 9568 section 6.1, worked out by hand.
const std::vector<Timing> timings{
    {Version::v2, 100, 1s, 3, 609'375us, 3'609'375us},
    {Version::v2, 255, 1s, 3, 3'906'250ns, 3'003'906'250ns},
    {Version::v2, 1, 1s, 3, 996'093'750ns, 3'996'093'750ns},
    {Version::v2, 100, 10s, 3, 609'375us, 30'609'375us},
    {Version::v2, 100, 1s, 5, 609'375us, 5'609'375us},
    {Version::v3, 100, 1s, 3, 609'375us, 3'609'375us},
    {Version::v3, 100, 100ms, 3, 60'937'500ns, 360'937'500ns},
    {Version::v3, 254, 10ms, 3, 78'125ns, 30'078'125ns},
    {Version::v3, 128, 40s, 3, 20s, 140s},
};

void version3(RouterConfig &config) { config.version = Version::v3; }

}  // namespace

TEST_CASE("skew time and master down interval are the RFC's, to the nanosecond") {
  const auto &timing = GENERATE(from_range(timings));
  Bench bench{[&](RouterConfig &config) {
    config.version = timing.version;
    config.priority = base::Priority{timing.priority};
    config.advert_interval = timing.interval;
    config.down_timer_adverts = timing.adverts;
  }};
  CHECK(bench.router().skew_time() == timing.skew);
  CHECK(bench.router().master_down_interval() == timing.down);
}

TEST_CASE("a version 3 backup adopts the master's advert interval") {
  Bench bench{version3};
  CHECK(bench.run("start; hear 10.0.0.8 102 200") == "master_down@721.875; following BACKUP>BACKUP");
  CHECK(bench.run("hear 10.0.0.8 0") == "master_down@121.875; master_resigned BACKUP>BACKUP");
}

TEST_CASE("a version 2 backup keeps its own advert interval") {
  Bench bench;
  CHECK(bench.run("start; hear 10.0.0.8 102 200") == "master_down@3609.38; following BACKUP>BACKUP");
}

TEST_CASE("a version 3 master that loses an election adopts the winner's interval") {
  Bench bench{version3};
  bench.run("start; expire master_down; hear 10.0.0.8 102 200");
  CHECK(bench.due(Timer::master_down) == Approx(3609.375 + 721.875));
}

TEST_CASE("a version 3 master sends at its own interval, whatever it learned before") {
  Bench bench{version3};
  bench.run("start; hear 10.0.0.8 102 200; expire master_down");
  CHECK(bench.due(Timer::advert) == Approx(721.875 + 1000));
  CHECK(bench.router().master_down_interval() == 3'609'375us);
}

TEST_CASE("the learned advert interval survives a fault") {
  Bench bench{version3};
  CHECK(bench.run("start; hear 10.0.0.8 102 200; fault; clear") ==
        "master_down@721.875; recovered FAULT>BACKUP; notify backup");
}

TEST_CASE("an ignored advert does not change the learned interval") {
  Bench bench{version3};
  bench.run("start; hear 10.0.0.8 99 200");
  CHECK(bench.router().master_down_interval() == 3'609'375us);
}

TEST_CASE("a thousand late wake-ups do not move the schedule") {
  Bench bench;
  bench.run("start; expire master_down");
  const auto first = bench.due(Timer::advert);
  for (int count = 0; count < 1000; ++count) bench.run("expire advert 7");
  CHECK(bench.due(Timer::advert) == Approx(first + 1000 * 1000.0));
}

TEST_CASE("routers in different slots send at different times, each once per interval") {
  Bench bench;
  bench.router().set_stagger_index(1024 + 31);
  CHECK(bench.run("start; expire master_down").find("advert@4585.38") != std::string::npos);
  CHECK(bench.run("expire advert") == "send 100; advert@5585.38");
}

TEST_CASE("short advert intervals have longer slots") {
  const auto [place, lead] = GENERATE(table<std::uint16_t, double>({{63, 0}, {64, 14}, {127, 14}, {128, 28}}));
  Bench bench{[](RouterConfig &config) { config.advert_interval = 100ms; }};
  bench.router().set_stagger_index(place);
  bench.run("start; expire master_down");
  CHECK(bench.due(Timer::advert) == Approx(1009.375 - lead));
}

TEST_CASE("moving to a slot never shortens an interval by half") {
  const auto place = GENERATE(as<std::uint16_t>{}, 32, 31999, 32000, 65535);
  Bench bench;
  bench.router().set_stagger_index(place);
  bench.run("start; expire master_down");
  CHECK(bench.due(Timer::advert) <= 4609.375);
  CHECK(bench.due(Timer::advert) > 4609.375 - 500);
}

TEST_CASE("a router with a startup delay neither receives nor takes over until it ends") {
  Bench bench;
  bench.router().set_startup_delay(base::Instant{10s});
  CHECK(bench.run("start").find("master_down@13609.4") != std::string::npos);
  CHECK(bench.run("hear 10.0.0.8 102 200").empty());
}

TEST_CASE("an owner with a startup delay is master one interval later") {
  Bench bench{[](RouterConfig &config) { config.priority = base::owner_priority; }};
  bench.router().set_startup_delay(base::Instant{10s});
  CHECK(bench.run("start").find("master_down@11000") != std::string::npos);
  CHECK(bench.router().state() == State::backup);
}

TEST_CASE("a backup reports an advert that arrives just before its takeover") {
  Bench bench;
  CHECK(bench.run("start; hear 10.0.0.8 102; wait 1000; hear 10.0.0.8 102") == "master_down@4609.38");
  CHECK(bench.run("wait 2000; hear 10.0.0.8 102") == "master_down@6609.38");
  CHECK(bench.run("wait 3000; hear 10.0.0.8 102") == "master_down@9609.38; near_failover BACKUP>BACKUP");
}

TEST_CASE("no near takeover is reported if one missed advert already causes a takeover") {
  Bench bench{[](RouterConfig &config) { config.down_timer_adverts = 1; }};
  CHECK(bench.run("start; hear 10.0.0.8 102; wait 1500; hear 10.0.0.8 102") == "master_down@3109.38");
}

TEST_CASE("no near takeover is reported for a master that resigned and continues") {
  Bench bench;
  CHECK(bench.run("start; hear 10.0.0.8 102; hear 10.0.0.8 0; wait 500; hear 10.0.0.8 102") == "master_down@4109.38");
}

TEST_CASE("a repeated advert moves the deadline according to the current state") {
  Bench bench;
  CHECK(bench.run("start; hear 10.0.0.8 102; wait 1000; hear 10.0.0.8 102") == "master_down@4609.38");
  SECTION("another priority of ours") {
    bench.run("priority 50");
    CHECK(bench.run("hear 10.0.0.8 102") == "master_down@4804.69");
  }
  SECTION("another priority of the master") {
    CHECK(bench.run("wait 1000; hear 10.0.0.8 103") == "master_down@5609.38");
    CHECK(bench.run("wait 1000; hear 10.0.0.8 102") == "master_down@6609.38");
  }
  SECTION("its resignation") {
    bench.run("hear 10.0.0.8 0");
    CHECK(bench.run("hear 10.0.0.8 102") == "master_down@4609.38");
  }
  SECTION("our own address") {
    bench.router().apply(input::SetOwnAddress{*base::IpAddress::parse("10.0.0.8")});
    bench.run("priority 102");
    CHECK(bench.run("wait 1000; hear 10.0.0.8 102").empty());
  }
  SECTION("a fault, in which adverts are ignored") {
    bench.run("fault");
    CHECK(bench.run("hear 10.0.0.8 102").empty());
  }
  SECTION("a stop, after which adverts are ignored") {
    bench.run("stop");
    CHECK(bench.run("hear 10.0.0.8 102").empty());
  }
}

}  // namespace router_timing_test
