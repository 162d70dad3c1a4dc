#include "vrrp/track/source_presence.hpp"

#include "catch.hpp"
#include "vrrp/plans.hpp"

namespace source_presence_test {

using namespace sempervivum;
using namespace sempervivum::vrrp;
using namespace std::chrono_literals;
using enum SourceLocation;

namespace {

const base::Instant start{1h};

/// A master with adverts every second, whose source address is on an interface.
struct PresenceFixture {
  PresenceFixture() {
    plan.source = test::ip_address("192.0.2.2");
    router.state = State::master;
    router.config.advert_interval = router.master_interval = 1s;
    router.config.down_timer_adverts = 3;
    REQUIRE(is_present(interface, 0s));
  }

  bool is_present(SourceLocation place, base::Duration at) { return presence.observe(place, plan, router, start + at); }

  InstancePlan plan = test::instance("A", 1);
  RouterState router;
  SourcePresence presence;
};

}  // namespace

TEST_CASE_METHOD(PresenceFixture, "a lost source counts as present until shortly before a backup can take over") {
  CHECK_FALSE(presence.next_check());
  CHECK(is_present(nowhere, 10s));
  CHECK(is_present(nowhere, 11800ms));
  CHECK(presence.next_check() == start + 11900ms);
  CHECK_FALSE(is_present(nowhere, 11900ms));
  CHECK(is_present(interface, 12s));
  CHECK(is_present(nowhere, 13s));
}

TEST_CASE_METHOD(PresenceFixture, "the grace period of a backup follows its master and its master down timer") {
  router.state = State::backup;
  SECTION("a master with a shorter interval") { router.master_interval = 100ms; }
  SECTION("a takeover that is due") { router.deadlines[static_cast<std::size_t>(Timer::master_down)] = start + 290ms; }
  CHECK(is_present(nowhere, 0s));
  CHECK(is_present(nowhere, 189ms));
  CHECK_FALSE(is_present(nowhere, 190ms));
}

TEST_CASE_METHOD(PresenceFixture, "some losses of the source have no grace period") {
  SECTION("with track_src_ip") { plan.track_source = true; }
  SECTION("in FAULT") { router.state = State::fault; }
  SECTION("after a reload that names another source") { plan.source = test::ip_address("192.0.2.3"); }
  SECTION("if one missing advert causes a takeover") { router.config.down_timer_adverts = 1; }
  CHECK_FALSE(is_present(nowhere, 1s));
}

TEST_CASE_METHOD(PresenceFixture, "a local route is polled, and its loss counts from when it was last seen") {
  CHECK(is_present(local_route, 10s));
  CHECK(presence.next_check() == start + 10500ms);
  CHECK(is_present(nowhere, 10500ms));
  CHECK_FALSE(is_present(nowhere, 11900ms));
}

TEST_CASE_METHOD(PresenceFixture, "routes that cannot be read keep their last result") {
  CHECK(is_present(local_route, 1s));
  CHECK(is_present(unknown, 10s));
  CHECK(is_present(unknown, 20s));
  CHECK_FALSE(is_present(nowhere, 30s));
  CHECK_FALSE(is_present(unknown, 31s));
}

TEST_CASE_METHOD(PresenceFixture,
                 "track_src_ip does not trust the local route of an address that has just been removed") {
  plan.track_source = true;
  CHECK_FALSE(is_present(local_route, 1s));
  CHECK(is_present(local_route, 2s));
}

}  // namespace source_presence_test
