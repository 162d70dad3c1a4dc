#include "vrrp/track/file_number.hpp"

#include "catch.hpp"

namespace file_number_test {

using namespace sempervivum::vrrp;

TEST_CASE("a tracked file's number times its weight is added within limits, and a very low product is a fault") {
  struct Row {
    int weight, number;
    bool reverse;
    int added;
    bool fault;
  };
  constexpr Row rows[]{{2, 5, false, 10, false},    {2, -5, false, -10, false},
                       {-2, 5, false, -10, false},  {2, 5, true, -10, false},
                       {1, 300, false, 253, false}, {1, -253, false, -253, false},
                       {1, -254, false, 0, true},   {-254, 1, false, 0, true},
                       {3, 0, false, 0, false},     {254, 2147483647, false, 253, false}};
  for (const auto &row : rows) {
    CAPTURE(row.weight, row.number);
    const Track tracks[]{file_track("f", row.weight, row.reverse, row.number)};
    const auto health =
        evaluate({.base_priority = sempervivum::base::Priority{100}, .interface = {}, .tracks = tracks, .others = {}});
    CHECK(health.unclamped == 100 + row.added);
    CHECK(health.faults.empty() != row.fault);
  }
}

TEST_CASE("with weight 0 any number but 0 is a fault, or 0 itself when reversed") {
  const auto faulty = [](bool reverse, int number) {
    const Track tracks[]{file_track("f", 0, reverse, number)};
    return !evaluate(
                {.base_priority = sempervivum::base::Priority{100}, .interface = {}, .tracks = tracks, .others = {}})
                .faults.empty();
  };
  CHECK_FALSE(faulty(false, 0));
  CHECK(faulty(false, 3));
  CHECK(faulty(true, 0));
  CHECK_FALSE(faulty(true, 3));
}

}  // namespace file_number_test
