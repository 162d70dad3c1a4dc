#include "daemon/host/resident_memory.hpp"

#include "catch.hpp"

namespace resident_memory_test {

using sempervivum::daemon::without;
using Ranges = std::vector<sempervivum::daemon::MemoryRange>;

TEST_CASE("what is to stay in memory is cut out of the ranges that are given back") {
  const Ranges both{{10, 20}, {30, 40}};
  CHECK(without(both, {12, 15}) == Ranges{{10, 12}, {15, 20}, {30, 40}});
  CHECK(without(both, {15, 35}) == Ranges{{10, 15}, {35, 40}});
  CHECK(without(both, {10, 20}) == Ranges{{30, 40}});
  CHECK(without(both, {20, 30}) == both);
  CHECK(without(both, {0, 0}) == both);
}

}  // namespace resident_memory_test
