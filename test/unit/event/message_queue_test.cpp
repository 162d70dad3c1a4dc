#include "event/message_queue.hpp"

#include <fcntl.h>

#include <map>
#include <memory>
#include <thread>

#include "catch.hpp"
#include "without_descriptors.hpp"

namespace message_queue_test {

using namespace sempervivum;

namespace {

struct NumberedMessage {
  int sender = 0;
  int number = 0;
};

bool readable(base::Fd descriptor) {
  pollfd source{descriptor.number(), POLLIN, 0};
  return poll(&source, 1, 0) == 1;
}

}  // namespace

TEST_CASE("a message queue is readable while it has messages, and returns them in order") {
  event::MessageQueue<int> message_queue;
  CHECK_FALSE(readable(message_queue.descriptor()));
  for (const int message : {1, 2, 3}) message_queue.put(message);
  CHECK(readable(message_queue.descriptor()));
  CHECK(message_queue.take() == std::vector{1, 2, 3});
  CHECK_FALSE(readable(message_queue.descriptor()));
  CHECK(message_queue.take().empty());
}

TEST_CASE("messages from concurrent threads all arrive, in each thread's order") {
  constexpr int senders = 4;
  constexpr int letters = 5000;
  event::MessageQueue<NumberedMessage> message_queue;
  std::vector<std::thread> threads;
  for (int sender = 0; sender < senders; ++sender)
    threads.emplace_back([&message_queue, sender] {
      for (int number = 0; number < letters; ++number) message_queue.put({sender, number});
    });
  std::map<int, int> next;
  for (int count = 0; count < senders * letters;) {
    message_queue.wait();
    for (const auto &letter : message_queue.take()) {
      REQUIRE(letter.number == next[letter.sender]++);
      ++count;
    }
  }
  for (auto &thread : threads) thread.join();
  // A sender may have signalled after its last message was taken.
  CHECK(message_queue.take().empty());
  CHECK_FALSE(readable(message_queue.descriptor()));
}

TEST_CASE("unread messages are destroyed with the queue") {
  const auto message = std::make_shared<int>(1);
  {
    event::MessageQueue<std::shared_ptr<int>> message_queue;
    message_queue.put(message);
    message_queue.put(message);
    CHECK(message.use_count() == 3);
  }
  CHECK(message.use_count() == 1);
}

TEST_CASE("a destroyed queue leaves the wake-up pending on a shared descriptor, as after a fork") {
  auto message_queue = std::make_unique<event::MessageQueue<int>>();
  const base::UniqueFd shared{fcntl(message_queue->descriptor().number(), F_DUPFD_CLOEXEC, 0)};
  message_queue->put(1);
  message_queue.reset();
  CHECK(readable(shared.borrow()));
}

TEST_CASE("a queue that cannot have a descriptor throws, or keeps its messages until it has one") {
  event::MessageQueue<int> late{event::OpenLater{}};
  {
    const test::WithoutDescriptors shortage;
    CHECK_THROWS_AS(event::MessageQueue<int>{}, std::system_error);
    CHECK_FALSE(late.open());
    late.put(1);
  }
  REQUIRE(late.open());
  late.wait();
  CHECK(late.take() == std::vector{1});
}

}  // namespace message_queue_test
