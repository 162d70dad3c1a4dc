#include "checkers/probes/deadline.hpp"

namespace sempervivum::checkers {
namespace {

/// How many pass before others have their turn.
constexpr std::size_t most_due_in_a_turn = 16;

struct TimerService final : boost::asio::execution_context::service {
  using key_type = TimerService;

  explicit TimerService(boost::asio::execution_context &loop)
      : service{loop}, timers{static_cast<boost::asio::io_context &>(loop), most_due_in_a_turn} {}
  void shutdown() override {}

  event::Timers timers;
};

}  // namespace

event::Timers &timers_of(boost::asio::execution_context &loop) {
  return boost::asio::use_service<TimerService>(loop).timers;
}

}  // namespace sempervivum::checkers
