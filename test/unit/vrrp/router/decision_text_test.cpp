#include <algorithm>
#include <variant>

#include "catch.hpp"
#include "router_bench.hpp"
#include "vrrp/driver/fault.hpp"
#include "vrrp/packets.hpp"
#include "vrrp/router/effect.hpp"

namespace decision_text_test {

using namespace sempervivum;
using namespace sempervivum::vrrp;
using namespace sempervivum::vrrp::test;

namespace {

Explain because(Why why) {
  return {.why = why,
          .from = State::master,
          .to = State::backup,
          .own_priority = base::Priority{101},
          .their_priority = base::Priority{102},
          .sender = address("10.0.0.8")};
}

}  // namespace

TEST_CASE("a decision is one readable line") {
  CHECK(to_string(because(Why::higher_priority)) == "lost to 10.0.0.8: priority 102 > 101");
  CHECK(to_string(because(Why::higher_address)) == "lost to 10.0.0.8: equal priority 101, higher address");
  CHECK(to_string(because(Why::master_silent)) == "master is silent: taking over with priority 101");
  CHECK(to_string(because(Why::preempted)) == "preempts 10.0.0.8: priority 102 < 101");
  CHECK(to_string(because(Why::stopped)) == "stopped");
}

TEST_CASE("a decision names the peer that caused it") {
  Router router{bench_config(), *base::IpAddress::parse("10.0.0.5")};
  Effects effects;
  router.apply(input::Start{}, {}, effects);
  router.apply(input::Expire{Timer::master_down}, *router.deadline(Timer::master_down), effects);
  effects.clear();
  const HeardAdvert better{*base::IpAddress::parse("10.0.0.8"), base::Priority{102}, std::chrono::seconds{1}};
  router.apply(input::Advert{better}, {}, effects);
  const auto decision =
      std::ranges::find_if(effects, [](const Effect &effect) { return std::holds_alternative<Explain>(effect); });
  REQUIRE(decision != effects.end());
  CHECK(to_string(std::get<Explain>(*decision)) == "lost to 10.0.0.8: priority 102 > 100");
}

TEST_CASE("the end of a switchover names the command") {
  auto decision = because(Why::switched_over);
  CHECK(to_string(decision) == "manual failover: 10.0.0.8 is master now with priority 102");
  decision.to = State::fault;
  CHECK(to_string(decision) == "maintenance on: 10.0.0.8 is master now with priority 102");
}

TEST_CASE("a stall is named with its length, if that is known") {
  auto decision = because(Why::stalled_master);
  CHECK(to_string(decision) == "process stalled: staying master");
  decision.stall = std::chrono::milliseconds{4309};
  CHECK(to_string(decision) == "process stalled for at least 4.30 s: staying master");
}

TEST_CASE("the stored names of the reasons do not change") {
  std::string names;
  for (std::size_t why = 0; why < why_count; ++why) names += std::string{reason_name(static_cast<Why>(why))} + " ";
  CHECK(names ==
        "started owner master_silent preempted master_resigned higher_priority higher_address kept_lower_priority "
        "kept_lower_address rival_resigned preempting following priority_changed faulted recovered yielded stopped "
        "stalled woke_late awaiting_group group_faulted group_left group_lost inherited near_failover stalled_alone "
        "no_other_master stalled_owner awaiting_successor stopped_for_successor stopped_without_successor master_lost "
        "switched_over released_by_force master_left checks_first resigned_short_skew lost_short_skew fell_short_skew "
        "fell_whole_skew successor_fails stalled_master stalled_backup ");
}

TEST_CASE("every decision has a unique text with all placeholders filled in") {
  for (int one = 0; one < static_cast<int>(why_count); ++one) {
    const auto words = to_string(because(static_cast<Why>(one)));
    CHECK_FALSE(words.empty());
    CHECK(words.find('{') == words.npos);
    for (int other = 0; other < one; ++other) CHECK(words != to_string(because(static_cast<Why>(other))));
  }
}

TEST_CASE("states have the names that notify scripts receive") {
  CHECK(to_string(State::master) == "MASTER");
  CHECK(to_string(State::backup) == "BACKUP");
  CHECK(to_string(State::fault) == "FAULT");
  CHECK(to_string(State::init) == "INIT");
}

TEST_CASE("a set of faults names each reason and its subject") {
  CHECK(describe(FaultSet{}) == "");
  CHECK(describe(FaultSet{{FaultReason::interface_down, "eth0"}, {FaultReason::tracked_script_failed, "chk"}}) ==
        "interface down (eth0), tracked script failed (chk)");
  CHECK(describe(FaultSet{{FaultReason::no_unicast_peer, ""}}) == "no unicast peer");
}

TEST_CASE("a fault says whether the VIPs are given up, and names its cause") {
  auto decision = because(Why::faulted);
  decision.from = State::master;
  CHECK(to_string(decision, "interface down (eth0)") == "gives up the VIPs: interface down (eth0)");
  CHECK(to_string(decision) == "gives up the VIPs: fault");
  decision.from = State::backup;
  CHECK(to_string(decision, "interface down (eth0)") == "cannot become master: interface down (eth0)");
}

TEST_CASE("an early takeover tells a resignation from a lost BFD session") {
  auto decision = because(Why::checks_first);
  CHECK(to_string(decision) == "master 10.0.0.8 no longer answers BFD: running the track scripts before taking over");
  decision.their_priority = base::resign_priority;
  CHECK(to_string(decision) == "master 10.0.0.8 resigned: running the track scripts before taking over");
}

}  // namespace decision_text_test
