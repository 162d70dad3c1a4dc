#include "checkers/probes/deadline.hpp"

#include <functional>
#include <memory>
#include <vector>

#include "catch.hpp"

namespace deadline_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using checkers::timers_of;
using event::Deadline;

namespace {

/// Records its number when it expires.
struct RecordingDeadline final : Deadline {
  RecordingDeadline(boost::asio::io_context &loop, int own, std::vector<int> &passed)
      : Deadline{timers_of(loop)}, number{own}, all{passed} {}
  void pass(base::Instant) override {
    all.push_back(number);
    if (then) then();
  }

  int number;
  std::vector<int> &all;
  std::function<void()> then;
};

}  // namespace

TEST_CASE("deadlines expire in order, except those cancelled, moved or destroyed") {
  boost::asio::io_context loop{1};
  std::vector<int> passed;
  RecordingDeadline late{loop, 3, passed};
  RecordingDeadline early{loop, 1, passed};
  RecordingDeadline cancelled{loop, 9, passed};
  RecordingDeadline moved{loop, 2, passed};
  auto gone = std::make_unique<RecordingDeadline>(loop, 8, passed);
  const auto now = base::Clock::now();
  late.arm(now + 6ms);
  early.arm(now + 2ms);
  cancelled.arm(now + 1ms);
  gone->arm(now + 1ms);
  moved.arm(now);
  moved.arm(now + 4ms);
  cancelled.cancel();
  gone.reset();
  loop.run();
  CHECK(passed == std::vector{1, 2, 3});
  CHECK_FALSE(late.is_armed());
}

TEST_CASE("an expiring deadline may rearm itself and cancel others") {
  boost::asio::io_context loop{1};
  std::vector<int> passed;
  RecordingDeadline again{loop, 1, passed};
  auto other = std::make_unique<RecordingDeadline>(loop, 2, passed);
  const auto now = base::Clock::now();
  again.then = [&] {
    other.reset();
    if (passed.size() < 3) again.arm(base::Clock::now());
  };
  again.arm(now);
  other->arm(now + 1us);
  loop.run();
  CHECK(passed == std::vector{1, 1, 1});
}

TEST_CASE("many deadlines that expire at once do not starve the event loop") {
  boost::asio::io_context loop{1};
  std::vector<int> passed;
  std::vector<std::unique_ptr<RecordingDeadline>> deadlines;
  for (int number = 0; number < 100; ++number)
    deadlines.push_back(std::make_unique<RecordingDeadline>(loop, number, passed));
  const auto past = base::Clock::now() - 1ms;
  for (const auto &deadline : deadlines) deadline->arm(past);
  while (passed.empty()) loop.run_one();
  CHECK(passed.size() < deadlines.size());
  loop.run();
  CHECK(passed.size() == deadlines.size());
}

}  // namespace deadline_test
