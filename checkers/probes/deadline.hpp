/// The timers of checks: the start of the next probe, and the timeout of each step.
///
/// Thread: that of the io_context.
#pragma once

#include <algorithm>
#include <boost/asio/execution_context.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/query.hpp>
#include <functional>
#include <string>
#include <utility>

#include "base/clock.hpp"
#include "checkers/probes/probe.hpp"
#include "event/timers.hpp"

namespace sempervivum::checkers {

/// Returns the timers that all checks of an io_context share. The io_context owns them, because it also owns the
/// waiting coroutines. Many deadlines that expire at once are interleaved with other handlers.
event::Timers &timers_of(boost::asio::execution_context &loop);

/// Whether the deadline has passed. Read loops test this, because a socket that is always readable would starve the
/// timer.
inline bool is_over(base::Instant end) { return base::Clock::now() >= end; }

/// Enforces the timeouts of a probe.
///
/// allow() starts a step, which may last that long but not beyond `end`. At the timeout the socket is closed and the
/// pending operation fails. expired() distinguishes this from other errors.
class Watchdog final : private event::Deadline {
 public:
  /// The socket must outlive it.
  template <class Socket>
  Watchdog(Socket &socket, base::Instant end)
      : Deadline{timers_of(boost::asio::query(socket.get_executor(), boost::asio::execution::context))},
        close_{[&socket] {
          boost::system::error_code ignored;
          socket.close(ignored);
        }},
        end_{end} {}

  void allow(base::Duration step) {
    step_ = step;
    arm(std::min(base::Clock::now() + step, end_));
  }
  /// Sets what runs at a timeout while the socket is still open. It must not block.
  void before_closing(std::function<void()> farewell) { farewell_ = std::move(farewell); }
  bool expired() const { return expired_; }
  base::Instant end() const { return end_; }
  /// Returns the outcome of a timeout: a failure for a late step, and `untried` if the whole probe is out of time.
  Outcome timeout(std::string why) const;

 private:
  void pass(base::Instant) override {
    expired_ = true;
    if (farewell_) farewell_();
    close_();
  }

  std::function<void()> close_;
  std::function<void()> farewell_;
  base::Instant began_ = base::Clock::now();
  base::Instant end_;
  base::Duration step_{0};
  bool expired_ = false;
};

}  // namespace sempervivum::checkers
