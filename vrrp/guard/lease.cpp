#include "vrrp/guard/lease.hpp"

#include <sys/timerfd.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <tuple>

namespace sempervivum::vrrp {
namespace {

/// A timer that is switched off looks like one that has expired, so an unused lease is one that lasts for decades.
constexpr std::chrono::hours unused_length{24 * 365 * 40};
constexpr std::chrono::hours max_held_length{24 * 365};

Lease::State lease_state(const itimerspec &timer) {
  if (timer.it_value.tv_sec == 0 && timer.it_value.tv_nsec == 0) return Lease::State::expired;
  return std::chrono::seconds{timer.it_value.tv_sec} > max_held_length ? Lease::State::unused : Lease::State::held;
}

}  // namespace

base::SystemResult<base::UniqueFd> Lease::create_timer() {
  base::UniqueFd timer{timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK | TFD_CLOEXEC)};
  if (!timer) return std::unexpected(base::SystemError{errno, "create a timer"});
  Lease{timer.borrow()}.give_up();
  return timer;
}

Lease::State Lease::state() const {
  itimerspec timer{};
  return timerfd_gettime(timer_.number(), &timer) == 0 ? lease_state(timer) : State::unused;
}

Lease::State Lease::renew(base::Duration length) const {
  if (!timer_.is_open()) return State::unused;
  itimerspec after{};
  // A time of zero would disarm the timer.
  after.it_value = base::to_timespec(length == base::Duration::zero() ? base::Duration{1} : length);
  itimerspec before{};
  return timerfd_settime(timer_.number(), 0, &after, &before) == 0 ? lease_state(before) : State::unused;
}

Lease::State Lease::give_up() const { return renew(unused_length); }

void Lease::acknowledge_expiry() const {
  std::uint64_t count = 0;
  // The read fails if the lease has been renewed meanwhile, which has the same effect.
  std::ignore = read(timer_.number(), &count, sizeof count);
}

}  // namespace sempervivum::vrrp
