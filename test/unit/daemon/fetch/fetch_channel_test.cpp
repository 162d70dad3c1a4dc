#include "daemon/fetch/fetch_channel.hpp"

#include <sys/eventfd.h>
#include <sys/resource.h>
#include <sys/socket.h>

#include <optional>

#include "catch.hpp"
#include "namespace.hpp"

namespace fetch_channel_test {

using namespace sempervivum;
using namespace sempervivum::daemon;

namespace {

/// Each descriptor is an eventfd whose counter identifies it.
struct ChannelPair {
  explicit ChannelPair(FetchChannel::Limits limits = {1 << 20, true}) {
    std::array<int, 2> ends{};
    REQUIRE(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends.data()) == 0);
    sender.emplace(io, base::UniqueFd{ends[0]}, limits, FetchChannel::Callbacks{{}, [](FetchChannel::End) {}});
    const auto on_message = [this](std::string_view message, base::UniqueFd file) {
      eventfd_t counter = 0;
      if (file) eventfd_read(file.number(), &counter);
      received.emplace_back(message, counter);
    };
    receiver.emplace(io, base::UniqueFd{ends[1]}, limits,
                     FetchChannel::Callbacks{on_message, [this](FetchChannel::End how) { end = how; }});
  }

  void send(const std::string &message, unsigned counter) {
    sender->send(message, counter == 0 ? base::UniqueFd{} : base::UniqueFd{eventfd(counter, 0)});
    sent.emplace_back(message, counter);
  }

  bool deliver() {
    return test::run_until(io, [this] { return received.size() == sent.size() || end; });
  }

  boost::asio::io_context io{1};
  std::optional<FetchChannel> sender, receiver;
  std::vector<std::pair<std::string, eventfd_t>> sent, received;
  std::optional<FetchChannel::End> end;
};

}  // namespace

TEST_CASE("each message arrives with its own descriptor, also when the socket is full") {
  ChannelPair pair;
  for (unsigned number = 1; number <= 300; ++number)
    pair.send(std::string(number % 50 == 0 ? 300'000 : number, 'x'), number % 3 == 0 ? 0 : number);
  REQUIRE(pair.deliver());
  CHECK((pair.received == pair.sent));
}

TEST_CASE("a receiver that lacks descriptors never gives a message the descriptor of another") {
  ChannelPair pair;
  REQUIRE(pair.deliver());
  const int lowest = base::UniqueFd{eventfd(0, 0)}.number();
  for (unsigned number = 1; number <= 128; ++number) pair.send(std::to_string(number), number);
  rlimit before{};
  REQUIRE(getrlimit(RLIMIT_NOFILE, &before) == 0);
  const rlimit lowered{static_cast<rlim_t>(lowest) + 10, before.rlim_max};
  REQUIRE(setrlimit(RLIMIT_NOFILE, &lowered) == 0);
  const bool is_delivered = pair.deliver();
  REQUIRE(setrlimit(RLIMIT_NOFILE, &before) == 0);
  REQUIRE(is_delivered);
  for (const auto &[message, counter] : pair.received) CHECK((counter == 0 || std::to_string(counter) == message));
  CHECK(pair.received[63].second == 0);
  CHECK(pair.received[64].second == 65);
}

TEST_CASE("the checker's end takes no descriptor, and no long message") {
  ChannelPair pair{{.max_message_size = 4, .accepts_files = false}};
  pair.send("four", 1);
  pair.send("fifth", 0);
  REQUIRE(pair.deliver());
  CHECK(pair.received == decltype(pair.received){{"four", 0}});
  CHECK(pair.end == FetchChannel::End::message_too_long);
}

}  // namespace fetch_channel_test
