/// A helper thread for work that may block.
///
/// It runs under SCHED_OTHER even if the process is realtime. If it is still running when its owner is destroyed, it is
/// detached. Its work must therefore share ownership of its data, and a process with a detached thread must exit
/// without running the libraries' exit handlers.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <thread>

#include "base/system_error.hpp"

namespace sempervivum::event {

#ifdef __SANITIZE_THREAD__
inline constexpr bool has_thread_sanitizer = true;
#else
inline constexpr bool has_thread_sanitizer = false;
#endif

/// The stack size in bytes, including what libraries need. The system's default of 8 MiB is too large, because
/// `vrrp_no_swap` may lock the whole stack in memory. ThreadSanitizer keeps almost 1 MiB of its own there.
constexpr std::size_t side_stack_size = std::size_t{has_thread_sanitizer ? 1536 : 512} * 1024;

/// Makes `side_stack_size` the stack size of all later threads of this process and its children, including those of
/// libraries.
void use_side_stacks();

class SideThread {
 public:
  SideThread() = default;
  SideThread(const SideThread &) = delete;
  SideThread &operator=(const SideThread &) = delete;
  ~SideThread();

  /// Starts the thread; call it again only after a failure. Fails if no thread can be created.
  base::SystemResult<void> begin(std::function<void()> work, const char *name = "helper");
  bool begun() const { return thread_.joinable(); }

  /// Waits up to `timeout` for the thread to end, and returns whether it has. Returns true if it was never started.
  [[nodiscard]] bool join_within(std::chrono::milliseconds timeout);
  /// Waits for the thread to end, without a timeout.
  void join() {
    if (begun()) thread_.join();
  }

 private:
  struct End;

  std::shared_ptr<End> end_;
  std::thread thread_;
};

/// Whether the process has any thread other than the calling one.
bool other_threads_running();

}  // namespace sempervivum::event
