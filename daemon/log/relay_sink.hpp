/// A non-blocking wrapper around a StreamSink for a process that forks without exec.
///
/// After start(), lines go through a pipe to a thread that writes them. That thread takes no lock and allocates no
/// memory, so a fork is safe at any time, which it is not with an AsyncSink. While the pipe is full, lines are dropped,
/// and their number is logged afterwards. Before start(), and if no thread can be started, lines are written directly.
#pragma once

#include <pthread.h>
#include <sys/types.h>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>

#include "base/fd.hpp"
#include "base/log.hpp"
#include "daemon/log/stream_sink.hpp"

namespace sempervivum::daemon {

class RelaySink final : public base::LogSink {
 public:
  explicit RelaySink(std::unique_ptr<StreamSink> target);
  /// In a forked process it only closes the descriptors.
  ~RelaySink() override;

  void start();
  void write(base::Severity severity, std::string_view line) noexcept override;
  /// Waits until the thread has written all lines, and ends it. If it returns false, the target is stuck, and the
  /// process must exit without running the destructor.
  [[nodiscard]] bool drain(std::chrono::milliseconds limit);

 private:
  static void *relay(void *sink);
  [[nodiscard]] bool put(std::string_view line) const;

  std::unique_ptr<StreamSink> target_;
  base::UniqueFd read_end_;
  base::UniqueFd write_end_;
  std::optional<pthread_t> thread_;
  std::atomic<bool> has_begun_ = false;
  /// The process that has the thread.
  pid_t owner_ = 0;
  std::uint64_t lost_ = 0;
};

}  // namespace sempervivum::daemon
