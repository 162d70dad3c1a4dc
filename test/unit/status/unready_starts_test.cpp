#include "daemon/api/unready_starts.hpp"

#include "catch.hpp"
#include "daemon/temporary_directory.hpp"

namespace unready_starts_test {

using namespace sempervivum;

namespace {

/// Starts a daemon at each of these seconds, and returns whether the last one warns. That of `ready` gets ready.
bool warns(std::initializer_list<int> starts, int ready = 0) {
  const test::TemporaryDirectory directory;
  const auto path = directory.write("starts", "damaged");
  bool has_problem = false;
  for (const auto second : starts) {
    const base::Instant now{std::chrono::seconds{second}};
    daemon::UnreadyStarts count{path};
    count.on_start(now);
    has_problem = count.problem(now).has_value();
    if (second == ready) count.on_ready();
  }
  return has_problem;
}

}  // namespace

TEST_CASE("a quick or a slow loop of starts is a warning") {
  CHECK(warns({1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11}));
  CHECK(warns({100, 125, 150, 175}));
}

TEST_CASE("a few starts, or a short burst, are no loop") {
  CHECK_FALSE(warns({100, 120, 140}));
  CHECK_FALSE(warns({100, 101, 102, 103, 104}));
}

TEST_CASE("readiness, a long pause and a reboot end the count of starts") {
  CHECK_FALSE(warns({100, 110, 120, 130, 140}, 130));
  CHECK_FALSE(warns({100, 110, 120, 130, 200}));
  CHECK_FALSE(warns({10, 20, 30, 40, 35}));
}

TEST_CASE("the count goes on through ready daemons that a script stops, until one has stayed up") {
  const test::TemporaryDirectory directory;
  const auto path = directory.path("starts");
  base::Instant now{std::chrono::seconds{100}};
  for (int run = 0; run < 6; ++run, now += std::chrono::seconds{3}) {
    daemon::UnreadyStarts count{path};
    count.on_start(now);
    count.on_ready();
    count.on_stop(now, run == 0);
  }
  daemon::UnreadyStarts last{path};
  last.on_start(now);
  last.on_ready();
  CHECK(daemon::UnreadyStarts{path}.problem(now));
  last.end_if_ready();
  CHECK_FALSE(daemon::UnreadyStarts{path}.problem(now));
}

}  // namespace unready_starts_test
