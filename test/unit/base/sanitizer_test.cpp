#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <limits>

#include "catch.hpp"

#if __has_feature(undefined_behavior_sanitizer)
TEST_CASE("in a sanitized build, undefined behaviour ends the program") {
  const auto child = fork();
  REQUIRE(child >= 0);
  if (child == 0) {
    // Catch2's handler would write a report of its own, and the log of a test that passes must contain no finding.
    std::signal(SIGABRT, SIG_DFL);
    close(STDERR_FILENO);
    volatile int largest = std::numeric_limits<int>::max();
    largest = largest + 1;
    _exit(0);
  }
  int status = 0;
  REQUIRE(waitpid(child, &status, 0) == child);
  CHECK(status != 0);
}
#endif
