#include "daemon/parent/start_delay.hpp"

#include <signal.h>

#include <ctime>

#include "base/clock.hpp"

namespace sempervivum::daemon {
namespace {

constexpr std::chrono::seconds start_retry_interval{1};
constexpr std::chrono::seconds max_launcher_delay{30};

}  // namespace

StartDelay::StartDelay(const Options &options, base::Log log)
    : log_{log}, ignores_sigint_{options.ignore_sigint}, has_launcher_{!options.foreground} {}

bool StartDelay::repeat_while_short(const std::function<Shortage()> &step) const {
  const auto deadline = base::Clock::now() + max_launcher_delay;
  auto shortage = step();
  if (shortage) log_.warning("The start is delayed and will be tried again: {}", *shortage);
  while (shortage && (!has_launcher_ || base::Clock::now() < deadline)) {
    if (is_stopped_within(start_retry_interval)) return false;
    shortage = step();
  }
  return true;
}

bool StartDelay::is_stopped_within(std::chrono::seconds time) const {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGTERM);
  if (!ignores_sigint_) sigaddset(&signals, SIGINT);
  const timespec timeout{.tv_sec = static_cast<time_t>(time.count()), .tv_nsec = 0};
  return sigtimedwait(&signals, nullptr, &timeout) > 0;
}

}  // namespace sempervivum::daemon
