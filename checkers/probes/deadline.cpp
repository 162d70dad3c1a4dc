#include "checkers/probes/deadline.hpp"

#include "base/format.hpp"

namespace sempervivum::checkers {
namespace {

/// The number of deadlines that are handled before other handlers may run.
constexpr std::size_t max_deadlines_per_iteration = 16;

struct TimerService final : boost::asio::execution_context::service {
  using key_type = TimerService;

  explicit TimerService(boost::asio::execution_context &loop)
      : service{loop}, timers{static_cast<boost::asio::io_context &>(loop), max_deadlines_per_iteration} {}
  void shutdown() override {}

  event::Timers timers;
};

}  // namespace

event::Timers &timers_of(boost::asio::execution_context &loop) {
  return boost::asio::use_service<TimerService>(loop).timers;
}

Outcome Watchdog::timeout(std::string why) const {
  if (!is_over(end_)) return timed_out(std::move(why), step_);
  return untried(base::format("the server was still sending after {:.0f} s, which is the limit of a whole check",
                              base::in_seconds(end_ - began_)));
}

}  // namespace sempervivum::checkers
