#include "daemon/ipc/side_process.hpp"

#include <signal.h>
#include <unistd.h>

#include <boost/asio/io_context.hpp>

#include "catch.hpp"

namespace side_process_test {

using namespace sempervivum;
using namespace std::chrono_literals;

namespace {

/// The result of the work within `limit`. `ended` is whether the loop saw the work end.
std::optional<std::string> outcome(const daemon::SideProcess::Work &work, base::Duration limit) {
  boost::asio::io_context io;
  std::optional<std::string> found;
  bool ended = false;
  const auto side = daemon::SideProcess::begin(io, work, limit, [&](std::optional<std::string> result) {
    found = std::move(result);
    ended = true;
  });
  REQUIRE(side);
  io.run_for(10s);
  CHECK(ended);
  return found;
}

}  // namespace

TEST_CASE("a side process delivers its result without blocking the parent") {
  const std::string large(3'000'000, 'x');
  CHECK(outcome([&] { return large + std::to_string(getppid()); }, 10s) == large + std::to_string(getpid()));
}

TEST_CASE("an empty result of a side process is not taken for its death") {
  CHECK(outcome([] { return std::string{}; }, 10s) == "");
}

TEST_CASE("a side process that dies, throws or times out has no result") {
  CHECK_FALSE(outcome(
      []() -> std::string {
        raise(SIGKILL);
        return "never";
      },
      10s));
  CHECK_FALSE(outcome([]() -> std::string { throw std::runtime_error{"no"}; }, 10s));
  CHECK_FALSE(outcome(
      []() -> std::string {
        pause();
        return "never";
      },
      50ms));
}

}  // namespace side_process_test
