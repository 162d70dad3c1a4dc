/// Repeats a request during a shortage. It blocks, so it is only for a process that cleans up before it exits.
#pragma once

#include <chrono>
#include <thread>

#include "base/clock.hpp"
#include "base/retry.hpp"
#include "netlink/transient.hpp"

namespace sempervivum::netlink {

/// How long a clean-up may delay the exit.
inline constexpr std::chrono::seconds clean_up_timeout{10};

/// Calls `attempt` until it succeeds, fails for a lasting reason, or `end` has come.
template <class Attempt>
auto outlast_shortage(base::Instant end, Attempt attempt) {
  for (;;) {
    auto result = attempt();
    if (!failed_transiently(result) || base::Clock::now() >= end) return result;
    std::this_thread::sleep_for(base::Retry::first_delay);
  }
}

}  // namespace sempervivum::netlink
