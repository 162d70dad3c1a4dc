#include "vrrp/protocol/peer_health.hpp"

#include <cstdint>
#include <vector>

#include "catch.hpp"

namespace peer_health_test {

using namespace sempervivum;

TEST_CASE("only a drop that a failed check explains counts as a failure of the peer") {
  struct Row {
    const char *what;
    std::uint8_t from, to, own;
    std::vector<int> weights;
    bool failure;
  };
  const std::vector<Row> rows{
      {"a negative weight", 100, 40, 150, {-60}, true},
      {"a negative weight too small for a failover", 100, 80, 150, {-20}, true},
      {"a negative weight that reaches the lowest priority", 30, 1, 150, {-60}, true},
      {"a positive weight that would cause a failover", 160, 100, 210, {60}, true},
      {"a weight that only the peer has", 100, 40, 150, {}, true},
      {"a small positive weight", 107, 105, 157, {2, 5}, false},
      {"a small edit of the priority", 102, 100, 152, {-60}, false},
      {"no drop", 100, 100, 100, {-60}, false},
  };
  for (const auto &[what, from, to, own, weights, failure] : rows) {
    INFO(what);
    CHECK(vrrp::is_failure_drop(base::Priority{from}, base::Priority{to}, base::Priority{own}, weights) == failure);
  }
}

TEST_CASE("a planned move refuses a peer whose priority shows a failing check, and accepts the usual pairs") {
  struct Row {
    const char *what;
    std::uint8_t configured, healthy;
    std::vector<int> weights;
    std::vector<std::uint8_t> heard;
    bool refused;
    bool ends_hold;
  };
  const std::vector<Row> rows{
      {"equal files", 100, 100, {-20}, {80}, true, false},
      {"equal files with a positive weight", 100, 120, {20}, {100}, true, false},
      {"equal files, one of two checks", 100, 100, {-20, -30}, {70}, true, false},
      {"equal files, both healthy", 100, 100, {-20}, {100}, false, false},
      {"a second attempt proves nothing", 100, 100, {-20}, {80, 80}, true, false},
      {"a peer that has recovered", 100, 100, {-20}, {60, 80}, false, false},
      {"a peer that has failed and recovered", 100, 100, {-20}, {80, 60, 80}, false, false},
      {"a peer that has recovered and fails again", 100, 100, {-20}, {60, 80, 60}, true, true},
      {"100 and 90", 100, 100, {-10}, {90}, false, false},
      {"100 and 90, but it was 100", 100, 100, {-10}, {100, 90}, true, true},
      {"100 and 90 with a failing check", 100, 100, {-20}, {70}, true, true},
      {"101 and 100", 101, 103, {2}, {102}, false, false},
      {"101 and 100 with a failing check", 101, 103, {2}, {100}, true, true},
      {"100 and 99 with a tracked file", 100, 100, {1}, {99}, false, false},
      {"150 and 100", 150, 150, {-50}, {100}, false, false},
      {"150 and 100 with a small weight", 150, 150, {-30}, {100}, false, false},
      {"150 and 100 with a positive weight", 150, 200, {50}, {150}, false, false},
      {"no weights", 100, 100, {}, {100, 80}, false, false},
  };
  for (const auto &[what, configured, healthy, weights, heard, refused, ends_hold] : rows) {
    INFO(what);
    vrrp::PeerHealth peers;
    vrrp::HeardAdvert advert{base::IpAddress::parse("10.0.0.8").value(), {}, {}};
    for (const auto priority : heard) {
      advert.priority = base::Priority{priority};
      peers.record(advert, weights);
    }
    const vrrp::OwnPriority own{base::Priority{configured}, base::Priority{healthy}};
    CHECK(peers.may_fail(advert, own, weights) == refused);
    CHECK(peers.seems_to_fail(advert, own, weights) == ends_hold);
  }
}

}  // namespace peer_health_test
