/// Runs jobs that may block on a disk or the kernel, one at a time in a SideThread.
///
/// The queue is bounded. A job replaces a queued job with the same subject, and when the queue is full the oldest job
/// is dropped.
///
/// Any thread may call put(); only one may call the rest. Only drain() and the destructor wait for a job.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "base/system_error.hpp"
#include "event/side_thread.hpp"

namespace sempervivum::event {

class Worker {
 public:
  static constexpr std::size_t default_capacity = 512;

  struct Job {
    /// Returns an error text, or an empty string on success.
    std::function<std::string()> work;
    /// Called with that result in the worker thread, unless the Worker has been destroyed. Use it to post to an event
    /// loop.
    std::function<void(const std::string &failure)> done = {};
    /// A job without a subject replaces no other job.
    std::string subject = {};
  };

  /// The destructor waits until all jobs are done, but at most for `timeout` if that is given. In that case `work`
  /// must own its data.
  explicit Worker(std::optional<std::chrono::milliseconds> timeout = std::nullopt,
                  std::size_t capacity = default_capacity);
  ~Worker();

  /// Starts the thread unless it is running. Jobs stay queued until then.
  base::SystemResult<void> begin(const char *thread_name = "worker");
  void put(Job job);
  /// Waits up to `limit` for all jobs to finish, and returns whether they have.
  [[nodiscard]] bool drain(std::chrono::milliseconds limit);

 private:
  struct Queue;

  std::optional<std::chrono::milliseconds> timeout_;
  std::size_t capacity_;
  std::shared_ptr<Queue> queue_;
  SideThread thread_;
};

}  // namespace sempervivum::event
