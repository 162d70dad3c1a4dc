#include "vrrp/adverts/deferred_adverts.hpp"

#include <optional>
#include <vector>

#include "catch.hpp"
#include "wire.hpp"

namespace deferred_adverts_test {

using namespace sempervivum::vrrp;
using namespace sempervivum::vrrp::test;
using namespace std::chrono_literals;
using sempervivum::base::Clock;
using sempervivum::base::Family;
using sempervivum::base::Instant;
using sempervivum::base::IpAddress;
using sempervivum::base::Vrid;
using sempervivum::test::ip;
using sempervivum::test::run_until;

namespace {

using Message = std::vector<std::byte>;

IpAddress address(std::string_view text) { return IpAddress::parse(text).value(); }

Message advert(unsigned vrid, unsigned priority) {
  return {std::byte{0x31},
          static_cast<std::byte>(vrid),
          static_cast<std::byte>(priority),
          std::byte{0},
          std::byte{0},
          std::byte{100},
          std::byte{1},
          std::byte{2}};
}

/// A sender at one end of a wire; at the other end a door, and a room behind it.
struct House {
  struct Heard {
    Message message;
    Instant at;
  };

  Family family;
  IpAddress source = address(family == Family::ipv4 ? "10.0.0.1" : "fe80::a");
  boost::asio::io_context loop{};
  sempervivum::event::Timers timers{loop};
  std::vector<Heard> at_once{};
  std::vector<Heard> later{};
  AdvertSocket sender = open("va", [](auto, const Arrival &) {});
  AdvertSocket door = open("vb", into(at_once));
  std::optional<DeferredAdverts> room{std::in_place, timers, door, into(later)};

  static AdvertSocket::Receiver into(std::vector<Heard> &heard) {
    return [&heard](auto bytes, const Arrival &arrival) {
      heard.push_back({Message(bytes.begin(), bytes.end()), arrival.at});
    };
  }
  AdvertSocket open(const char *link, AdvertSocket::Receiver receiver) {
    return AdvertSocket::open(loop, {.family = family, .link = index_of(link), .group = default_group(family)},
                              std::move(receiver))
        .value();
  }

  void send(unsigned vrid, unsigned priority) {
    REQUIRE(send_advert(sender, advert(vrid, priority), source, default_group(family)));
  }
  void defer(unsigned vrid, unsigned priority, Instant until = Clock::now() + 1h) {
    room->defer({Vrid{static_cast<std::uint8_t>(vrid)}, fingerprint(advert(vrid, priority), source)}, until);
  }
  bool is_let_wait(unsigned vrid) const { return room->is_waiting(Vrid{static_cast<std::uint8_t>(vrid)}); }
  /// Until the kernel knows: an advert that has been let wait does not come at once any more.
  void settle(unsigned vrid, unsigned priority) {
    const auto comes_at_once = [&] {
      at_once.clear();
      send(vrid, priority);
      pass(5ms);
      return !at_once.empty();
    };
    int tries = 0;
    while (comes_at_once()) REQUIRE(++tries < 1000);
    room->hear_deferred();
    at_once.clear();
    later.clear();
  }
  void pass(sempervivum::base::Duration time) {
    bool passed = false;
    sempervivum::event::Alarm alarm{timers, [&passed](Instant) { passed = true; }};
    alarm.arm(Clock::now() + time);
    REQUIRE(run_until(loop, [&] { return passed; }));
  }
  bool hears(const std::vector<Heard> &heard, std::size_t count) {
    return run_until(loop, [&] { return heard.size() >= count; });
  }
};

}  // namespace

TEST_CASE("usual adverts wait until they are called in, and count from their arrival") {
  IN_NETWORK_NAMESPACE
  lay_wire();
  House house{GENERATE(Family::ipv4, Family::ipv6)};
  house.defer(1, 100);
  house.settle(1, 100);
  const auto before = Clock::now();
  house.send(1, 100);
  const auto after = Clock::now();
  house.send(1, 100);
  house.send(1, 0);
  REQUIRE(house.hears(house.at_once, 1));
  CHECK(house.at_once.front().message == advert(1, 0));
  CHECK(house.later.empty());
  house.pass(30ms);
  house.room->hear_deferred();
  REQUIRE(house.later.size() == 2);
  CHECK(house.later.front().message == advert(1, 100));
  CHECK(house.later.front().at >= before);
  CHECK(house.later.front().at <= after + 1ms);
  house.room->hear_deferred();
  CHECK(house.later.size() == 2);
}

TEST_CASE("others are heard at once all the while") {
  IN_NETWORK_NAMESPACE
  lay_wire();
  House house{Family::ipv4};
  house.defer(1, 100);
  house.defer(9, 100);
  house.settle(9, 100);
  for (unsigned vrid = 0; vrid < 12; ++vrid) house.send(vrid, 100);
  REQUIRE(house.hears(house.at_once, 10));
  house.room->hear_deferred();
  CHECK(house.later.size() == 2);
  CHECK(house.at_once.size() == 10);
}

TEST_CASE("who is let in again hears what waited, and everything else at once") {
  IN_NETWORK_NAMESPACE
  lay_wire();
  House house{GENERATE(Family::ipv4, Family::ipv6)};
  house.defer(1, 100);
  house.defer(2, 100);
  house.settle(2, 100);
  house.send(1, 100);
  house.room->stop_deferring(Vrid{1});
  CHECK_FALSE(house.is_let_wait(1));
  REQUIRE(house.hears(house.later, 1));
  while (house.loop.poll_one() != 0) continue;
  house.send(1, 100);
  house.send(2, 100);
  REQUIRE(house.hears(house.at_once, 1));
  CHECK(house.later.size() == 1);
  house.room->stop_deferring(Vrid{2});
  REQUIRE(house.hears(house.later, 2));
}

TEST_CASE("an advert that is overdue is listened for") {
  IN_NETWORK_NAMESPACE
  lay_wire();
  House house{Family::ipv4};
  house.defer(1, 100, Clock::now() + 1100ms);
  house.defer(2, 100);
  house.settle(2, 100);
  house.send(1, 100);
  REQUIRE(run_until(house.loop, [&] { return !house.is_let_wait(1); }));
  CHECK(house.later.size() == 1);
  house.send(1, 100);
  REQUIRE(house.hears(house.at_once, 1));
  CHECK(house.is_let_wait(2));
}

TEST_CASE("where adverts were lost, those that are left have just come") {
  IN_NETWORK_NAMESPACE
  lay_wire();
  House house{Family::ipv4};
  house.defer(1, 100);
  house.settle(1, 100);
  // More than there is room for, whatever the kernel takes for each.
  constexpr std::size_t many = 30'000;
  for (std::size_t count = 0; count < many; ++count)
    static_cast<void>(send_advert(house.sender, advert(1, 100), house.source, default_group(house.family)));
  house.pass(30ms);
  const auto called = Clock::now();
  house.room->hear_deferred();
  REQUIRE_FALSE(house.later.empty());
  CHECK(house.later.size() < many);
  CHECK(house.later.front().at >= called);
}

TEST_CASE("all virtual routers there can be wait, and a change among them is no matter") {
  IN_NETWORK_NAMESPACE
  lay_wire();
  House house{GENERATE(Family::ipv4, Family::ipv6)};
  for (unsigned vrid = 1; vrid < 255; ++vrid) house.defer(vrid, 100);
  house.settle(254, 100);
  house.defer(255, 100);
  house.settle(255, 100);
  house.room->stop_deferring(Vrid{7});
  house.pass(5ms);
  CHECK(house.is_let_wait(255));
  for (unsigned vrid = 1; vrid < 256; ++vrid) house.send(vrid, 100);
  REQUIRE(house.hears(house.at_once, 1));
  house.room->hear_deferred();
  CHECK(house.later.size() == 254);
  CHECK(house.at_once.size() == 1);
}

}  // namespace deferred_adverts_test
