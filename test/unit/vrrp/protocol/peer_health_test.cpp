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

}  // namespace peer_health_test
