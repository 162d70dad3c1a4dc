/// The times of checks: when the next one begins, and how long a step may wait.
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

/// Those that all checks of an io_context share. They are the loop's, for so are the coroutines that wait in it.
/// Many deadlines that pass at once get their turns between the loop's other work.
event::Timers &timers_of(boost::asio::execution_context &loop);

/// Whether it is too late to wait at all: what always has something to read would
/// never let a timer have its turn.
inline bool is_over(base::Instant end) { return base::Clock::now() >= end; }

/// A limit on the waiting steps of a probe.
///
/// allow() begins a step: the socket may wait so long from now, and not beyond
/// `end`; then it is closed and what waits on it ends with an error, which
/// bitten() tells from others.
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
  bool bitten() const { return bitten_; }
  base::Instant end() const { return end_; }

 private:
  void pass(base::Instant) override {
    bitten_ = true;
    close_();
  }

  std::function<void()> close_;
  base::Instant end_;
  bool bitten_ = false;
};

}  // namespace sempervivum::checkers
