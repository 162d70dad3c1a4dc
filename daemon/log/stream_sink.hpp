/// Writes log lines with a timestamp to the console or a file.
///
/// Writing may block, so a running daemon uses a StreamSink only through an AsyncSink or a RelaySink.
#pragma once

#include <atomic>
#include <chrono>
#include <memory>
#include <string_view>

#include "base/fd.hpp"
#include "base/log.hpp"
#include "event/worker.hpp"

namespace sempervivum::daemon {

class StreamSink final : public base::LogSink {
 public:
  /// Writes to a descriptor that it does not own (stderr).
  explicit StreamSink(base::Fd borrowed) : target_{borrowed} {}
  explicit StreamSink(base::UniqueFd owned) : owned_{std::move(owned)}, target_{owned_.borrow()} {}

  void write(base::Severity severity, std::string_view line) noexcept override;
  /// Writes a line that already has its timestamp and newline.
  void write_raw(std::string_view bytes) noexcept;

  /// Returns the errno once each time that writes begin to fail (as on a full disk), and otherwise 0. Thread-safe.
  int take_failure() noexcept { return failure_.exchange(0); }

 private:
  void record_failure(int error) noexcept;

  base::UniqueFd owned_;
  base::Fd target_;
  bool failing_ = false;
  std::atomic<int> failure_{0};
};

/// A non-blocking wrapper around a sink that may block.
///
/// Lines go through a bounded queue to one worker thread. If the worker cannot keep up (a stopped terminal, a full or
/// dead disk), the oldest lines are dropped. Create it after the last fork, because a thread does not survive one. If
/// no thread can be started, lines are written directly.
class AsyncSink final : public base::LogSink {
 public:
  explicit AsyncSink(std::unique_ptr<StreamSink> target);

  void write(base::Severity severity, std::string_view line) noexcept override;

  /// Waits until all queued lines are written. If it returns false, the target is stuck and the destructor would block,
  /// so the process must exit without running it.
  [[nodiscard]] bool drain(std::chrono::milliseconds limit) { return worker_.drain(limit); }

 private:
  std::unique_ptr<StreamSink> target_;
  /// 10,000 instances that change state together log several lines each.
  static constexpr std::size_t max_queued_lines = 100000;
  event::Worker worker_{std::nullopt, max_queued_lines};
  bool has_thread_;
};

}  // namespace sempervivum::daemon
