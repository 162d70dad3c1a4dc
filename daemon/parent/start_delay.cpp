#include "daemon/parent/start_delay.hpp"

#include <signal.h>

#include <ctime>

#include "base/clock.hpp"
#include "daemon/host/stop_signal.hpp"

namespace sempervivum::daemon {
namespace {

constexpr std::chrono::seconds start_retry_interval{1};
constexpr std::chrono::seconds max_launcher_delay{30};
constexpr std::chrono::milliseconds start_condition_interval{20};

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

bool StartDelay::wait_while(const std::function<bool()> &condition, base::Duration limit) const {
  // This counts intervals, so a pause of the whole machine counts as one.
  for (auto left = limit / start_condition_interval; left > 0 && condition(); --left)
    if (is_stopped_within(start_condition_interval)) return false;
  return true;
}

bool StartDelay::is_stopped_within(std::chrono::milliseconds time) const {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGTERM);
  if (!ignores_sigint_) sigaddset(&signals, SIGINT);
  const auto timeout = base::to_timespec(time);
  siginfo_t info{};
  if (sigtimedwait(&signals, &info, &timeout) < 0) return false;
  log_stop_signal(log_, info.si_signo, info.si_pid, info.si_uid);
  return true;
}

}  // namespace sempervivum::daemon
