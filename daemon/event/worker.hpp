/// Jobs that may wait for a disk or the kernel, one after the other in a SideThread.
///
/// What waits is bounded: a job replaces one of the same subject that has not been begun, and of
/// more than `most_waiting` the oldest are lost.
///
/// Thread: one, but put() is for any; nothing here waits for a job but drain() and the destructor.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "base/expected.hpp"
#include "event/side_thread.hpp"

namespace sempervivum::event {

class Worker {
 public:
  static constexpr std::size_t most_waiting = 512;

  struct Job {
    /// Returns what went wrong, or an empty text.
    std::function<std::string()> work;
    /// Told of that in the worker's thread, unless the Worker is gone: the place to post to a loop.
    std::function<void(const std::string &failure)> done = {};
    /// Empty: it replaces none.
    std::string subject = {};
  };

  /// Destruction waits until all jobs are done; with a `patience` no longer than that, and then
  /// `work` must own what it works on.
  explicit Worker(std::optional<std::chrono::milliseconds> patience = std::nullopt,
                  std::size_t capacity = most_waiting);
  ~Worker();

  /// Starts the thread unless it runs. Until it does, jobs wait.
  base::SystemResult<void> begin(const char *thread_name = "worker");
  void put(Job job);
  /// Whether all jobs are done, at the latest after `limit`.
  bool drain(std::chrono::milliseconds limit);

 private:
  struct Queue;

  std::optional<std::chrono::milliseconds> patience_;
  std::size_t capacity_;
  std::shared_ptr<Queue> queue_;
  SideThread thread_;
};

}  // namespace sempervivum::event
