/// Lines to the console or a file, each with its date in front.
///
/// Writing may block: this is for the parent, and for the worker thread behind
/// an AsyncSink.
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
  /// Writes to a descriptor somebody else owns (stderr).
  explicit StreamSink(base::Fd borrowed) : target_{borrowed} {}
  explicit StreamSink(base::UniqueFd owned) : owned_{std::move(owned)}, target_{owned_.borrow()} {}

  void write(base::Severity severity, std::string_view line) noexcept override;
  /// Writes a line that has its stamp and newline already.
  void write_raw(std::string_view bytes) noexcept;

  /// The error that lines are being lost by, once each time it begins (a full disk); else 0.
  /// For any thread.
  int take_failure() noexcept { return failure_.exchange(0); }

 private:
  void note(int error) noexcept;

  base::UniqueFd owned_;
  base::Fd target_;
  bool failing_ = false;
  std::atomic<int> failure_{0};
};

/// A sink that never blocks its caller in front of one that may.
///
/// Lines go through a bounded queue to one worker thread; when the worker
/// cannot keep up (a stopped terminal, a full or dead disk) the oldest lines are
/// lost. Make it after the last fork: a thread does not survive one. If no thread can
/// be started, lines are written directly.
class AsyncSink final : public base::LogSink {
 public:
  explicit AsyncSink(std::unique_ptr<StreamSink> target);

  void write(base::Severity severity, std::string_view line) noexcept override;

  /// Waits until everything written so far is out. False: the target is stuck,
  /// and destroying this object would wait for it: end the process instead.
  bool drain(std::chrono::milliseconds limit) { return worker_.drain(limit); }

 private:
  std::unique_ptr<StreamSink> target_;
  /// 10,000 instances that change state together log several lines each.
  static constexpr std::size_t max_queued_lines = 100000;
  event::Worker worker_{std::nullopt, max_queued_lines};
  bool has_thread_;
};

}  // namespace sempervivum::daemon
