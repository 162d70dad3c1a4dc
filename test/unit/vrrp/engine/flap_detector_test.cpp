#include "vrrp/engine/flap_detector.hpp"

#include <utility>

#include "catch.hpp"

namespace flap_detector_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using vrrp::FlapDetector;
using vrrp::Why;
using enum vrrp::State;

namespace {

struct Step {
  Why why;
  vrrp::State to;
  std::uint8_t own = 100;
  /// 0 if no advert has caused the decision.
  std::uint8_t their = 0;
  bool is_planned = false;
};
using Round = std::vector<Step>;

/// An instance that has just started as backup. Its decisions are a second apart.
struct Node {
  void repeat(int rounds, const Round &round) {
    for (int done = 0; done < rounds; ++done)
      for (const auto &[why, to, own, their, is_planned] : round) {
        now += 1s;
        const auto sender = their == 0 ? std::nullopt : base::IpAddress::parse("10.0.0.8");
        detector.on_decision({why, std::exchange(state, to), to, base::Priority{own}, base::Priority{their}, sender},
                             is_planned, now);
      }
  }
  std::uint32_t flapping() const { return detector.flapping(now).value_or(0); }

  FlapDetector detector;
  vrrp::State state = backup;
  base::Instant now{};
};

const Round check_fails{{Why::preempted, master, 100, 90}, {Why::faulted, fault}, {Why::recovered, backup}};
const Round peer_resigns{{Why::master_left, master}, {Why::higher_priority, backup, 100, 110}};

}  // namespace

TEST_CASE("the third failure makes the VIPs flap, and the failbacks do not count") {
  const auto round = GENERATE(
      Round{check_fails},
      Round{{Why::preempted, master, 100, 90},
            {Why::priority_changed, master, 80},
            {Why::higher_priority, backup, 80, 90}},
      Round{{Why::following, backup, 100, 110},
            {Why::preempted, master, 100, 90},
            {Why::higher_priority, backup, 100, 110}},
      Round{{Why::following, backup, 100, 110}, {Why::master_silent, master}, {Why::higher_priority, backup, 100, 110}},
      Round{{Why::preempted, master, 100, 90}, {Why::stalled, backup}});
  Node node;
  node.repeat(2, round);
  CHECK(node.flapping() == 0);
  node.repeat(1, round);
  CHECK(node.flapping() == 3);
}

TEST_CASE("planned moves never make the VIPs flap on the node that makes them") {
  const auto round =
      GENERATE(Round{{Why::preempted, master, 100, 90}, {Why::switched_over, backup, 100, 90, true}},
               Round{{Why::preempted, master, 100, 90}, {Why::switched_over, fault, 100, 90}, {Why::recovered, backup}},
               Round{{Why::master_silent, master}, {Why::faulted, fault, 100, 0, true}, {Why::recovered, backup}},
               Round{{Why::master_left, master}, {Why::switched_over, backup, 100, 90, true}},
               Round{{Why::master_silent, master},
                     {Why::switched_over, backup, 100, 90, true},
                     {Why::awaiting_group, backup, 100, 0, true}});
  Node node;
  node.repeat(20, round);
  CHECK(node.flapping() == 0);
}

TEST_CASE("a peer must resign ten times to make the VIPs flap") {
  Node node;
  node.repeat(9, peer_resigns);
  CHECK(node.flapping() == 0);
  node.repeat(1, peer_resigns);
  CHECK(node.flapping() == 10);
}

TEST_CASE("the flapping ends when the failures are a quarter of an hour old") {
  Node node;
  node.repeat(3, check_fails);
  node.now += 14min;
  CHECK(node.flapping() == 3);
  node.now += 1min;
  CHECK(node.flapping() == 0);
  node.repeat(1, check_fails);
  CHECK(node.flapping() == 0);
  node.repeat(200, check_fails);
  CHECK(node.flapping() == FlapDetector::max_failovers);
}

}  // namespace flap_detector_test
