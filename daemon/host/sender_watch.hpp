/// Notices that the sender of a stop signal has exited, and so does not wait for the end of the stop.
///
/// Thread: its own, because a stop passes through several event loops. If no thread can be created, nothing is noticed.
#pragma once

#include <sys/types.h>

#include <condition_variable>
#include <functional>
#include <mutex>

#include "base/log.hpp"
#include "event/side_thread.hpp"

namespace sempervivum::daemon {

class SenderWatch {
 public:
  /// `on_exit` is called at most once, in the thread, and after half a second at the earliest.
  SenderWatch(pid_t sender, base::Log log, std::function<void()> on_exit);
  SenderWatch(const SenderWatch &) = delete;
  SenderWatch &operator=(const SenderWatch &) = delete;
  /// Waits for a call of `on_exit` that is in progress.
  ~SenderWatch();

 private:
  void watch(pid_t sender);

  std::function<void()> on_exit_;
  std::mutex mutex_;
  std::condition_variable ended_;
  bool has_ended_ = false;
  event::SideThread thread_;
};

}  // namespace sempervivum::daemon
