/// Repeats work that has failed, with a growing delay, until it succeeds.
///
/// The work compares what should be with what is, and acts on the difference. It does not replay the failed call,
/// because that may be obsolete by then. It calls schedule() if a difference remains, and reset() if none does:
///
///     void Store::save() {
///       if (write(text_)) retry_.reset();
///       else retry_.schedule();
///     }
///
/// A Retry allocates nothing and never wakes the process until something fails. Its destruction cancels a pending call.
///
/// Thread: that of the io_context.
#pragma once

#include <functional>
#include <memory>

#include "base/clock.hpp"

namespace boost::asio {
class io_context;
}

namespace sempervivum::base {

class Retry {
 public:
  static constexpr Duration first_delay = std::chrono::milliseconds{50};
  static constexpr Duration default_max_delay = std::chrono::seconds{1};

  /// `work` is called from the event loop, and may destroy this object.
  Retry(boost::asio::io_context &io, std::function<void()> work, Duration max_delay = default_max_delay);
  Retry(const Retry &) = delete;
  Retry &operator=(const Retry &) = delete;

  /// Has the work called once after the current delay, which then doubles. Does nothing if a call is pending.
  void schedule();
  /// Cancels a pending call, and returns to the first delay.
  void reset() { failure_.reset(); }

  /// Returns whether schedule() was called since the last reset(). Test it first to log a failure only once.
  bool is_failing() const { return failure_ != nullptr; }
  bool is_pending() const;

 private:
  struct Failure;

  boost::asio::io_context &io_;
  std::function<void()> work_;
  Duration max_delay_;
  std::shared_ptr<Failure> failure_;
};

}  // namespace sempervivum::base
