#include "base/retry.hpp"

#include <boost/asio/io_context.hpp>
#include <optional>

#include "catch.hpp"

namespace retry_test {

using sempervivum::base::Retry;

TEST_CASE("work is repeated until it succeeds, and then the loop is idle") {
  boost::asio::io_context io;
  int calls = 0;
  Retry retry{io, [&] {
                if (++calls < 3) return retry.schedule();
                retry.reset();
              }};
  CHECK_FALSE(retry.is_failing());
  retry.schedule();
  retry.schedule();
  CHECK(retry.is_failing());
  io.run();
  CHECK(calls == 3);
  CHECK_FALSE(retry.is_failing());
}

TEST_CASE("a reset or the destruction cancels a pending retry") {
  boost::asio::io_context io;
  int calls = 0;
  Retry kept{io, [&] { ++calls; }};
  std::optional<Retry> destroyed{std::in_place, io, [&] { ++calls; }};
  kept.schedule();
  destroyed->schedule();
  kept.reset();
  destroyed.reset();
  io.run();
  CHECK(calls == 0);
}

}  // namespace retry_test
