#include "vrrp/driver/peer_health.hpp"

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

TEST_CASE("a planned move refuses a peer whose priority shows a failing check") {
  struct Row {
    const char *what;
    std::uint8_t own;
    std::vector<int> weights;
    std::vector<std::uint8_t> heard;
    bool fails;
  };
  const std::vector<Row> rows{
      {"100 and 80, spaced by the weight", 100, {-20}, {80}, false},
      {"spaced by a positive weight", 120, {20}, {100}, false},
      {"spaced by one of two weights", 100, {-20, -30}, {70}, false},
      {"equal files, both healthy", 100, {-20}, {100}, false},
      {"a second attempt proves nothing", 100, {-20}, {80, 80}, false},
      {"a peer that has recovered", 100, {-20}, {60, 80}, false},
      {"a peer that has failed and recovered", 100, {-20}, {80, 60, 80}, false},
      {"a peer that has recovered and fails again", 100, {-20}, {60, 80, 60}, true},
      {"spaced by a small weight", 100, {-10}, {90}, false},
      {"100 and 90", 100, {-20}, {90}, false},
      {"100 and 90, but it was 100", 100, {-10}, {100, 90}, true},
      {"100 and 90 with a failing check", 100, {-20}, {70}, true},
      {"101 and 100", 103, {2}, {102}, false},
      {"101 and 100 with a failing check", 103, {2}, {100}, true},
      {"150 and 100", 150, {-60}, {100}, false},
      {"150 and 100, spaced by the weight", 150, {-50}, {100}, false},
      {"150 and 140 with a failing check", 150, {-40}, {100}, true},
      {"150 and 100 with a positive weight", 210, {60}, {160}, false},
      {"150 and 100, heard to recover", 150, {-40}, {60, 100}, false},
      {"no weights", 100, {}, {100, 80}, false},
  };
  for (const auto &[what, own, weights, heard, fails] : rows) {
    INFO(what);
    vrrp::PeerHealth peers;
    vrrp::HeardAdvert advert{base::IpAddress::parse("10.0.0.8").value(), {}, {}};
    for (const auto priority : heard) {
      advert.priority = base::Priority{priority};
      peers.record(advert, weights);
    }
    CHECK(peers.seems_to_fail(advert, base::Priority{own}, weights) == fails);
  }
}

}  // namespace peer_health_test
