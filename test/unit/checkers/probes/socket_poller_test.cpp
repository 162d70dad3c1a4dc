#include "checkers/probes/socket_poller.hpp"

#include <sys/socket.h>

#include <array>
#include <functional>
#include <memory>
#include <string>

#include "catch.hpp"

namespace socket_poller_test {

using namespace sempervivum;
using checkers::Waiter;

namespace {

/// A connection in one process.
struct Pair {
  Pair() {
    std::array<int, 2> ends{};
    REQUIRE(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, ends.data()) == 0);
    near = base::UniqueFd{ends[0]};
    far = base::UniqueFd{ends[1]};
  }
  void say(char word) const { REQUIRE(send(far.number(), &word, 1, 0) == 1); }

  base::UniqueFd near;
  base::UniqueFd far;
};

/// Waits for one word and notes it in `heard`; a look without one in `looks`.
struct Listener final : Waiter {
  Listener(boost::asio::io_context &loop, const Pair &pair, std::string &all)
      : Waiter{loop}, socket{pair.near.borrow()}, heard{all} {
    begin(socket, base::Clock::now());
  }
  void ready(base::Instant) override {
    char word = 0;
    if (recv(socket.number(), &word, 1, 0) == 1) {
      heard += word;
      return unwatch();
    }
    ++looks;
    if (then) then();
    REQUIRE(wait(EPOLLIN));
  }

  base::Fd socket;
  std::string &heard;
  unsigned looks = 0;
  std::function<void()> then;
};

void run_until(boost::asio::io_context &loop, const auto &reached) {
  while (!reached()) loop.run_one();
}

}  // namespace

TEST_CASE("sockets that begin together are looked at together") {
  boost::asio::io_context loop{1};
  const Pair one;
  const Pair other;
  std::string heard;
  const Listener first{loop, one, heard};
  const Listener second{loop, other, heard};
  other.say('2');
  one.say('1');
  run_until(loop, [&] { return heard.size() == 2; });
  CHECK(heard == "12");
  CHECK(first.looks + second.looks == 0);
}

TEST_CASE("a socket gets another look in a moment, and is heard of when it is ready after that") {
  boost::asio::io_context loop{1};
  const Pair pair;
  std::string heard;
  const Listener late{loop, pair, heard};
  run_until(loop, [&] { return late.looks == 2; });
  // Now it is in the epoll set: nobody looks without need.
  loop.poll();
  CHECK(late.looks == 2);
  pair.say('x');
  run_until(loop, [&] { return !heard.empty(); });
  CHECK(late.looks == 2);
}

TEST_CASE("who has gone is not looked at, though somebody else has its descriptor") {
  boost::asio::io_context loop{1};
  const Pair one;
  auto other = std::make_unique<Pair>();
  std::string heard;
  Listener first{loop, one, heard};
  auto gone = std::make_unique<Listener>(loop, *other, heard);
  std::unique_ptr<Listener> heir;
  first.then = [&] {
    if (first.looks > 1) return;
    gone.reset();
    other.reset();
    other = std::make_unique<Pair>();
    heir = std::make_unique<Listener>(loop, *other, heard);
  };
  run_until(loop, [&] { return heir && heir->looks == 1; });
  other->say('y');
  run_until(loop, [&] { return !heard.empty(); });
  CHECK(heard == "y");
}

}  // namespace socket_poller_test
