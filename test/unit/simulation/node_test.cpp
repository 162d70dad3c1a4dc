#include "vrrp/simulation/node.hpp"

#include "catch.hpp"
#include "simulation/files.hpp"

namespace node_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using simulation::Node;
using vrrp::State;

namespace {

const base::IpAddress own = *base::IpAddress::parse("10.0.0.7");
const base::IpAddress other = *base::IpAddress::parse("10.0.0.8");
const base::Instant start{1h};

void run(Node &node, base::Instant end) {
  while (node.next() <= end) node.run(node.next());
}

}  // namespace

TEST_CASE("a node configured from a file takes over, and yields to a higher priority") {
  const Files files{{instance("priority 100")}};
  const auto plans = files.plans();
  REQUIRE(plans.size() == 1);
  Node node{plans[0].nodes[0].plan, {own}};
  node.start(start);
  run(node, start + 3600ms);
  CHECK(node.state(0) == State::backup);
  run(node, start + 3610ms);
  CHECK(node.state(0) == State::master);
  CHECK(node.answers(0));
  node.on_advert(0, {.sender = other, .priority = base::Priority{101}, .interval = 1s}, start + 5s);
  CHECK(node.state(0) == State::backup);
  CHECK(to_string(node.decisions().back().explanation) == "lost to 10.0.0.8: priority 101 > 100");
}

TEST_CASE("a master that has lost its link resigns when it is back, if its peers still wait for it") {
  const Files files{{instance("priority 100")}};
  const auto plans = files.plans();
  Node node{plans[0].nodes[0].plan, {own}};
  node.start(start);
  // Its last advert is sent after 3.61 s.
  run(node, start + 4s);
  node.set_link("eth0", false, start + 4s);
  node.outbox().clear();
  SECTION("in time") {
    node.set_link("eth0", true, start + 6500ms);
    REQUIRE(node.outbox().size() == 1);
    CHECK(node.outbox().front().priority == base::resign_priority);
    CHECK(node.state(0) == State::backup);
  }
  SECTION("not if that would delay the takeover") {
    node.set_link("eth0", true, start + 6700ms);
    CHECK(node.outbox().empty());
  }
  SECTION("not if it has heard the next master") {
    node.on_advert(0, {.sender = other, .priority = base::Priority{90}, .interval = 1s}, start + 5s);
    node.set_link("eth0", true, start + 5s);
    CHECK(node.outbox().empty());
  }
}

TEST_CASE("a failing check changes the priority after fall runs") {
  const Files files{{script("weight -20\n fall 2") + instance("priority 100\n track_script { chk }")}};
  const auto plans = files.plans();
  Node node{plans[0].nodes[0].plan, {own}};
  node.start(start);
  run(node, start + 10s);
  REQUIRE(node.priority(0) == base::Priority{100});
  node.set_script("chk", false, start + 11s);
  run(node, start + 12s);
  CHECK(node.priority(0) == base::Priority{100});
  run(node, start + 13s);
  CHECK(node.priority(0) == base::Priority{80});
}

TEST_CASE("an interface counts as down when its delay is over") {
  const Files files{{"interface_up_down_delays { eth0 1 0 }\n" + instance("priority 100")}};
  const auto plans = files.plans();
  Node node{plans[0].nodes[0].plan, {own}};
  node.start(start);
  run(node, start + 5s);
  node.set_link("eth0", false, start + 5s);
  CHECK(node.state(0) == State::master);
  CHECK_FALSE(node.answers(0));
  run(node, start + 6s);
  CHECK(node.state(0) == State::fault);
}

TEST_CASE("an injected fault outside the plan survives a daemon restart") {
  const Files files{{instance("priority 100")}};
  const auto plans = files.plans();
  Node node{plans[0].nodes[0].plan, {own}};
  node.start(start);
  run(node, start + 5s);
  const vrrp::Fault no_socket{vrrp::FaultReason::no_socket, "eth0"};
  node.set_fault(no_socket, true, start + 5s);
  CHECK(node.state(0) == State::fault);
  node.crash();
  node.start(start + 6s);
  run(node, start + 12s);
  CHECK(node.state(0) == State::fault);
  node.set_fault(no_socket, false, start + 12s);
  CHECK(node.state(0) == State::backup);
}

TEST_CASE("inputs can be injected into a router, and a node ends with its last router") {
  const Files files{{instance("priority 100")}};
  const auto plans = files.plans();
  Node node{plans[0].nodes[0].plan, {own}};
  node.start(start);
  run(node, start + 5s);
  node.dispatch(0, vrrp::input::Yield{}, start + 5s);
  CHECK(node.state(0) == State::backup);
  node.dispatch(0, vrrp::input::Stop{}, start + 6s);
  CHECK_FALSE(node.is_running());
}

TEST_CASE("members of a sync group move together") {
  const Files files{{"vrrp_sync_group G { group { VI_1\n VI_2 } }\n" + instance("priority 100") +
                     instance("priority 100", "VI_2", 52)}};
  const auto plans = files.plans();
  REQUIRE(plans.size() == 1);
  Node node{plans[0].nodes[0].plan, {own, own}};
  node.start(start);
  run(node, start + 5s);
  REQUIRE(node.state(1) == State::master);
  node.on_advert(0, {.sender = other, .priority = base::Priority{101}, .interval = 1s}, start + 5s);
  CHECK(node.state(1) == State::backup);
}

TEST_CASE("a stopped sync group keeps its VIPs for a successor, unless it has a stop script") {
  const bool has_stop_script = GENERATE(false, true);
  const std::string notify = has_stop_script ? "notify_stop /bin/stopped\n" : "";
  const Files files{{"vrrp_sync_group G { group { VI_1\n VI_2 }\n" + notify + "}\n" + instance("priority 100") +
                     instance("priority 100", "VI_2", 52)}};
  const auto plans = files.plans();
  Node node{plans[0].nodes[0].plan, {own, own}};
  node.start(start);
  run(node, start + 5s);
  REQUIRE(node.answers(0));
  node.stop(start + 5s);
  CHECK(node.answers(0) == !has_stop_script);
  CHECK(node.answers(1) == !has_stop_script);
}

}  // namespace node_test
