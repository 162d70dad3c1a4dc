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

TEST_CASE_METHOD(PresenceFixture, "a lost source counts as present in every state") {
  router.state = GENERATE(State::master, State::backup, State::fault);
  CHECK(is_present(nowhere, 10s));
  CHECK(is_present(nowhere, 1h));
  CHECK_FALSE(presence.next_check());
}

TEST_CASE_METHOD(PresenceFixture, "some losses of the source count at once") {
  SECTION("with track_src_ip") { plan.track_source = true; }
  SECTION("after a reload that names another source") { plan.source = test::ip_address("192.0.2.3"); }
  CHECK_FALSE(is_present(nowhere, 1s));
  CHECK(is_present(interface, 2s));
}

TEST_CASE_METHOD(PresenceFixture, "track_src_ip polls a local route, and keeps the result if routes cannot be read") {
  plan.track_source = true;
  CHECK_FALSE(is_present(nowhere, 0s));
  CHECK(is_present(local_route, 10s));
  CHECK(presence.next_check() == start + 10500ms);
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
