#include "base/descriptor.hpp"

#include <sys/eventfd.h>

#include <boost/asio/io_context.hpp>
#include <functional>
#include <optional>

#include "catch.hpp"

namespace descriptor_test {

using namespace sempervivum::base;

UniqueFd counter(unsigned value) { return UniqueFd{eventfd(value, EFD_NONBLOCK | EFD_SEMAPHORE)}; }

/// Reads `expected` units, one in each wait, and returns how many it got within five seconds.
unsigned read_one_by_one(boost::asio::io_context &io, Descriptor &descriptor, unsigned expected) {
  unsigned got = 0;
  std::function<void()> read_one = [&] {
    eventfd_t value = 0;
    if (eventfd_read(descriptor.number(), &value) == 0) ++got;
    if (got < expected) return descriptor.when_readable(read_one);
    io.stop();
  };
  descriptor.when_readable(read_one);
  io.run_for(std::chrono::seconds{5});
  return got;
}

TEST_CASE("each wait on a descriptor completes while it stays readable") {
  boost::asio::io_context io;
  REQUIRE(prepare_loop(io));
  Descriptor descriptor{io, counter(5)};
  CHECK(read_one_by_one(io, descriptor, 5) == 5);
}

TEST_CASE("a descriptor that epoll refuses is polled") {
  boost::asio::io_context io;
  Descriptor first{io, counter(1000)};
  first.when_writable([] {});
  // epoll takes each descriptor only once.
  Descriptor refused{io, first.borrow()};
  CHECK(read_one_by_one(io, refused, 1000) == 1000);
}

TEST_CASE("no callback follows a cancellation, a close or the destruction") {
  boost::asio::io_context io;
  int calls = 0;
  Descriptor cancelled{io, counter(1)};
  Descriptor closed{io, counter(1)};
  std::optional<Descriptor> destroyed{std::in_place, io, counter(1)};
  for (auto *descriptor : {&cancelled, &closed, &*destroyed}) descriptor->when_readable([&] { ++calls; });
  cancelled.cancel();
  closed.close();
  destroyed.reset();
  io.run();
  CHECK(calls == 0);
}

}  // namespace descriptor_test
