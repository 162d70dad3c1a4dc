#include "vrrp/engine/instance_history.hpp"

#include <algorithm>
#include <variant>
#include <vector>

#include "catch.hpp"
#include "vrrp/driver/instance_driver.hpp"

namespace instance_history_test {

using namespace sempervivum;
using namespace sempervivum::vrrp;
using namespace std::chrono_literals;

namespace {

const auto peer = base::IpAddress::parse("10.0.0.7").value();
const auto third = base::IpAddress::parse("10.0.0.9").value();

/// A started router, whose history follows it as in an Instance.
struct Followed final : RouterObserver {
  explicit Followed(const RouterConfig &config = {}) : router{config, base::IpAddress::parse("10.0.0.8").value()} {
    router.set_observer(this);
    apply(input::Start{});
  }

  void on_input(const Router &, const RouterInput &, base::Instant) override {}
  void on_decision(const Explain &decision, base::Instant at) override { history.on_decision(decision, at); }

  /// Returns the conclusions from the last decision.
  InstanceHistory::Conclusions apply(const RouterInput &input) {
    Effects effects;
    dispatch(router, input, now, effects);
    InstanceHistory::Conclusions last;
    for (const auto &effect : effects)
      if (const auto *decision = std::get_if<Explain>(&effect))
        last = history.on_performed(*decision, circumstances, now);
    return last;
  }

  InstanceHistory::Conclusions hear(std::uint8_t priority, const base::IpAddress &sender = peer) {
    return apply(input::Advert{{sender, base::Priority{priority}, 1s}});
  }

  void expire(Timer timer) {
    now = std::max(now, router.deadline(timer).value());
    apply(input::Expire{timer});
  }

  void take_over() {
    expire(Timer::master_down);
    REQUIRE(router.state() == State::master);
  }

  void advertise_for(base::Duration time) {
    for (const auto end = now + time; now < end;) expire(Timer::advert);
  }

  base::Instant now{1h};
  Router router;
  InstanceHistory history{router};
  InstanceHistory::Circumstances circumstances;
};

}  // namespace

TEST_CASE("the history counts transitions, and keeps the decision that explains the state") {
  Followed node;
  node.take_over();
  node.hear(200);
  node.apply(input::SetPriority{base::Priority{90}});
  const auto &counters = node.history.counters();
  CHECK(counters.transitions == 3);
  CHECK(counters.became_master == 1);
  CHECK(counters.released_master == 1);
  CHECK(counters.second_masters == 0);
  CHECK(node.history.last_decision().value().why == Why::higher_priority);
  CHECK(node.history.mastered_by() == Why::master_silent);
}

TEST_CASE("the history names a resignation as the reason of a takeover") {
  Followed node;
  node.hear(0);
  CHECK_FALSE(node.history.mastered_by());
  node.take_over();
  CHECK(node.history.mastered_by() == Why::master_resigned);
}

TEST_CASE("a split brain is reported once, and again after a pause of a master down interval") {
  Followed node;
  node.take_over();
  const auto first = node.hear(50).alert;
  CHECK(first.warning == "split brain: 10.0.0.7 is master as well (priority 50), our priority is 100");
  CHECK(first.second_master == "10.0.0.7 is master as well (priority 50)");
  node.advertise_for(3s);
  CHECK_FALSE(node.hear(50, third).alert.warning);
  CHECK(node.history.second_master_address() == third);
  CHECK(node.history.second_master_at() == node.now);
  node.advertise_for(4s);
  CHECK(node.hear(50).alert.warning);
  CHECK(node.history.counters().second_masters == 2);
  CHECK(node.history.counters().second_master_adverts == 3);
}

TEST_CASE("only a preempted master has a second in which to yield") {
  Followed node;
  node.hear(50);
  node.take_over();
  CHECK_FALSE(node.hear(50).alert.warning);
  SECTION("another sender") { CHECK(node.hear(50, third).alert.warning); }
  SECTION("a second later") {
    node.advertise_for(1s);
    CHECK(node.hear(50).alert.warning);
  }
}

TEST_CASE("a refused successor may yield under another address") {
  Followed node;
  node.apply(input::TakeBack{{peer, base::Priority{50}, 1s}});
  CHECK(node.history.mastered_by() == Why::preempted);
  CHECK_FALSE(node.hear(50, third).alert.warning);
}

TEST_CASE("the prompt of a master that had fallen silent is no split brain") {
  Followed node;
  node.circumstances.last_advert = HeardAdvert{peer, base::Priority{200}, 1s};
  node.take_over();
  CHECK_FALSE(node.hear(1).alert.warning);
  CHECK(node.hear(1, third).alert.warning);
}

TEST_CASE("an owner that ignores adverts still detects a second master") {
  RouterConfig config;
  config.priority = base::owner_priority;
  config.owner_ignore_adverts = GENERATE(true, false);
  Followed node{config};
  const HeardAdvert advert{peer, base::Priority{50}, 1s};
  CHECK_FALSE(node.history.on_advert(advert, node.now).warning);
  CHECK_FALSE(node.history.on_advert({peer, base::resign_priority, 1s}, node.now + 1s).warning);
  CHECK(node.history.on_advert(advert, node.now + 1s).warning.has_value() == config.owner_ignore_adverts);
}

TEST_CASE("the dropped adverts of a master are a split brain only for a master") {
  Followed node;
  const Rejection rejection{.reason = RejectReason::checksum, .sender = Rejection::Sender::master};
  CHECK_FALSE(node.history.on_rejected_master(peer, rejection, node.now).warning);
  node.take_over();
  CHECK(node.history.on_rejected_master(peer, rejection, node.now).second_master ==
        "10.0.0.7 is master as well (" + std::string{rejection.text()} + ")");
}

TEST_CASE("a prompt that follows a takeover at once is no split brain, and a later one is") {
  Followed node;
  node.take_over();
  const bool is_late = GENERATE(false, true);
  if (is_late) node.advertise_for(10s);
  CHECK(node.hear(prompt_priority.value()).alert.second_master.has_value() == is_late);
}

TEST_CASE("every near failover is counted, and one a minute is logged") {
  Followed node;
  node.hear(200);
  std::vector<int> logged_at;
  for (int second = 3; second <= 66; second += 3) {
    node.now += 3s;
    if (node.hear(200).is_logged) logged_at.push_back(second);
  }
  CHECK(logged_at == std::vector{3, 63});
  CHECK(node.history.counters().near_failovers == 22);
  CHECK(node.history.near_failover_at() == node.now);
  CHECK(node.history.last_decision().value().why == Why::following);
}

TEST_CASE("the end of a stall is remembered until a prompt or a takeover") {
  Followed node;
  node.take_over();
  node.now += 10s;
  node.hear(200);
  node.expire(Timer::advert);
  CHECK(node.history.woke_at() == node.now);
  SECTION("a prompt") { node.history.on_prompt_sent(); }
  SECTION("a takeover") { node.take_over(); }
  CHECK_FALSE(node.history.woke_at());
}

TEST_CASE("faults count as flapping, except in maintenance") {
  Followed node;
  node.circumstances.in_maintenance = GENERATE(true, false);
  for (std::uint32_t round = 0; round < FlapDetector::failure_limit; ++round) {
    node.take_over();
    node.apply(input::SetFault{true});
    node.apply(input::SetFault{false});
  }
  CHECK(node.history.flaps().flapping(node.now).has_value() != node.circumstances.in_maintenance);
}

TEST_CASE("a finding is logged when it is new, and counted when it becomes an error") {
  Followed node;
  node.take_over();
  DoctorFinding finding{.kind = FindingKind::address_in_use, .is_error = false, .other = "a host", .text = "in use"};
  const auto first = node.history.set_findings({finding}, node.now).at(0);
  CHECK(first.warning == "in use");
  CHECK_FALSE(first.second_master);

  finding.is_error = true;
  const auto second = node.history.set_findings({finding}, node.now).at(0);
  CHECK_FALSE(second.warning);
  CHECK(second.second_master == "in use");

  CHECK(node.history.set_findings({finding}, node.now + 1s).empty());
  CHECK(node.history.second_master_at() == node.now + 1s);
  CHECK(node.history.counters().second_masters == 1);
}

TEST_CASE("a finding that proves a second master is a split brain, and ends with the state") {
  Followed node;
  node.take_over();
  const auto alerts = node.history.set_findings({{.other = "10.0.0.7", .split_brain = "filtered"}}, node.now);
  CHECK(alerts.at(0).warning == "split brain: 10.0.0.7 is master as well (filtered), our priority is 100");
  CHECK(node.history.findings().size() == 1);
  node.hear(200);
  CHECK(node.history.findings().empty());
}

}  // namespace instance_history_test
