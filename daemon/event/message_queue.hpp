/// A queue of messages for a thread that waits in poll(2).
///
/// Any thread may call put(); only the receiving thread may call the rest. The queue is lock-free, so a realtime thread
/// never waits for one that is not scheduled. The descriptor is readable while messages are queued.
/// put() signals after it has queued the message, so the receiver can also wake up and find the queue empty.
#pragma once

#include <poll.h>
#include <sys/eventfd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <expected>
#include <memory>
#include <system_error>
#include <tuple>
#include <utility>
#include <vector>

#include "base/fd.hpp"
#include "base/system_error.hpp"

namespace sempervivum::event {

/// Selects the constructor that cannot fail.
struct OpenLater {};

template <class Message>
class MessageQueue {
 public:
  /// Throws std::system_error if the descriptor cannot be created.
  MessageQueue() {
    if (const auto opened = open(); !opened)
      throw std::system_error{opened.error().code, std::generic_category(), "eventfd"};
  }
  /// The queue accepts messages, but has no descriptor until open() succeeds.
  explicit MessageQueue(OpenLater) {}
  MessageQueue(const MessageQueue &) = delete;
  MessageQueue &operator=(const MessageQueue &) = delete;
  /// Leaves the descriptor unread: after a fork it also wakes the other process.
  ~MessageQueue() { take_entries(); }

  /// Creates the descriptor unless it exists. Call it before a second thread uses the queue.
  base::SystemResult<void> open() {
    if (!signal_) signal_ = base::UniqueFd{eventfd(last_.load() == nullptr ? 0 : 1, EFD_CLOEXEC | EFD_NONBLOCK)};
    if (!signal_) return std::unexpected(base::SystemError{errno, "create an eventfd"});
    return {};
  }

  void put(Message message) {
    auto entry = std::make_unique<Entry>(Entry{std::move(message), last_.load(std::memory_order_relaxed)});
    while (
        !last_.compare_exchange_weak(entry->before, entry.get(), std::memory_order_release, std::memory_order_relaxed))
      continue;
    // The list owns the entry now.
    std::ignore = entry.release();
    eventfd_write(signal_.number(), 1);
  }

  /// Removes and returns all queued messages, oldest first.
  std::vector<Message> take() {
    eventfd_t count = 0;
    eventfd_read(signal_.number(), &count);
    return take_entries();
  }

  /// Blocks until the descriptor is readable.
  void wait() const {
    pollfd source{signal_.number(), POLLIN, 0};
    poll(&source, 1, -1);
  }

  base::Fd descriptor() const { return signal_.borrow(); }

 private:
  struct Entry {
    Message message;
    /// The previous entry, which this one owns once it is queued.
    Entry *before;
  };

  std::vector<Message> take_entries() {
    std::vector<Message> all;
    for (std::unique_ptr<Entry> entry{last_.exchange(nullptr, std::memory_order_acquire)}; entry;
         entry.reset(entry->before))
      all.push_back(std::move(entry->message));
    std::ranges::reverse(all);
    return all;
  }

  std::atomic<Entry *> last_ = nullptr;
  base::UniqueFd signal_;
};

}  // namespace sempervivum::event
