#include "vrrp/adverts/heard_routers.hpp"

#include "catch.hpp"

namespace heard_routers_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using vrrp::HeardRouters;
using vrrp::Rejection;
using vrrp::RejectReason;
using vrrp::SecondMaster;

namespace {

base::IpAddress router(int number) { return *base::IpAddress::parse("10.0.0." + std::to_string(number)); }
base::Instant at(int seconds) { return base::Instant{std::chrono::seconds{seconds}}; }
constexpr base::Priority priority{100};

}  // namespace

TEST_CASE("a peer is recorded with its last advert, whether or not that was accepted") {
  HeardRouters heard;
  heard.record(router(1), priority, at(1));
  heard.record_rejected(router(1), {RejectReason::auth_failure}, at(2));
  REQUIRE(heard.all().size() == 1);
  CHECK(heard.all()[0].at == at(2));
  CHECK(heard.all()[0].rejected.value().reason == RejectReason::auth_failure);
  heard.record(router(1), priority, at(3));
  CHECK_FALSE(heard.all()[0].rejected);
  CHECK(heard.all()[0].priority == priority);
}

TEST_CASE("a sender is a master from its second dropped advert on, whatever the reason") {
  for (std::size_t index = 0; index < vrrp::reject_reason_count; ++index) {
    const Rejection rejection{static_cast<RejectReason>(index), Rejection::Sender::master, 1s};
    INFO(rejection.text());
    HeardRouters heard;
    CHECK_FALSE(heard.record_rejected(router(1), rejection, at(1)));
    CHECK_FALSE(heard.record_rejected(router(2), rejection, at(2)));
    CHECK(heard.record_rejected(router(1), rejection, at(2)));
    CHECK_FALSE(heard.record_rejected(router(1), rejection, at(9)));
  }
}

TEST_CASE("a sender that claims none of our VIPs is never a master") {
  using enum Rejection::Sender;
  const Rejection rejection{RejectReason::checksum, GENERATE(other, other_cluster, carp), 1s};
  HeardRouters heard;
  for (int second = 1; second <= 3; ++second) CHECK_FALSE(heard.record_rejected(router(1), rejection, at(second)));
}

TEST_CASE("the copy of an accepted advert is not recorded, but a later replay is") {
  const Rejection replay{GENERATE(RejectReason::auth_ext_replay, RejectReason::auth_sequence),
                         Rejection::Sender::master, 1s};
  HeardRouters heard;
  heard.record(router(1), priority, at(1));
  heard.record_rejected(router(1), replay, at(1) + 1ms);
  CHECK_FALSE(heard.all()[0].rejected);
  heard.record_rejected(router(1), replay, at(2));
  CHECK(heard.all()[0].rejected);
}

TEST_CASE("a full table evicts the router that has been silent longest") {
  HeardRouters heard;
  for (int number = 1; number <= 8; ++number) heard.record(router(number), priority, at(10 + number));
  heard.record(router(10), priority, at(30));
  CHECK(heard.all().size() == HeardRouters::max_routers);
  CHECK(heard.all().front().address == router(10));
}

TEST_CASE("a second master appears once, however often it is heard, until it has been silent for a while") {
  SecondMaster rivals;
  const base::Instant start{};
  CHECK(rivals.appears(start, 3600ms));
  CHECK_FALSE(rivals.appears(start + 1s, 3600ms));
  CHECK_FALSE(rivals.appears(start + 4s, 3600ms));
  CHECK(rivals.appears(start + 8s, 3600ms));
}

TEST_CASE("an advert of the master that was just preempted does not count as a second master, but a later one does") {
  const auto preempted = *base::IpAddress::parse("10.0.0.8");
  const base::Instant now{std::chrono::hours{1}};
  SecondMaster rivals;
  CHECK_FALSE(rivals.has_crossed(preempted, now));
  rivals.on_preempted(preempted, now);
  CHECK(rivals.has_crossed(preempted, now + std::chrono::milliseconds{1}));
  CHECK_FALSE(rivals.has_crossed(*base::IpAddress::parse("10.0.0.9"), now));
  CHECK_FALSE(rivals.has_crossed(preempted, now + SecondMaster::time_to_yield));
}

}  // namespace heard_routers_test
