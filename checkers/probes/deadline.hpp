/// The timers of checks: the start of the next probe, and the timeout of each step.
///
/// Thread: that of the io_context.
#pragma once

#include <algorithm>
#include <boost/asio/execution_context.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/query.hpp>
#include <functional>

#include "base/clock.hpp"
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

  void allow(base::Duration step) { arm(std::min(base::Clock::now() + step, end_)); }
  bool expired() const { return expired_; }
  base::Instant end() const { return end_; }

 private:
  void pass(base::Instant) override {
    expired_ = true;
    close_();
  }

  std::function<void()> close_;
  base::Instant end_;
  bool expired_ = false;
};

}  // namespace sempervivum::checkers
