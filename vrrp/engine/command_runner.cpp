#include "vrrp/engine/command_runner.hpp"

#include <utility>

namespace sempervivum::vrrp {

CommandRunner::CommandRunner(boost::asio::io_context &io, event::Timers &timers, CommandExecutor::Site site)
    : executor_{std::move(site)},
      end_{timers, [this](base::Instant now) { expire(now); }},
      poll_soon_{io, [this] { poll(); }} {}

void CommandRunner::recall(InstanceOverrides overrides) {
  executor_.recall(std::move(overrides), base::Clock::now());
  arm();
}

void CommandRunner::execute(OperatorCommand command, Done done) {
  executor_.execute(std::move(command), std::move(done), base::Clock::now());
  arm();
}

void CommandRunner::retain() {
  executor_.retain(base::Clock::now());
  arm();
}

void CommandRunner::cancel_switchovers(base::Instant now) {
  executor_.cancel_switchovers(now);
  arm();
}

void CommandRunner::note_decision() {
  if (executor_.is_watching()) poll_soon_.ask();
}

void CommandRunner::poll() {
  executor_.poll(base::Clock::now());
  arm();
}

void CommandRunner::expire(base::Instant now) {
  executor_.expire(now);
  arm();
}

void CommandRunner::arm() {
  if (const auto deadline = executor_.deadline())
    end_.arm(*deadline);
  else
    end_.cancel();
}

}  // namespace sempervivum::vrrp
