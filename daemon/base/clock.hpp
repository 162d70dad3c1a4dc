/// The time types of the whole program.
///
/// Pure code takes an `Instant` as an argument and never reads the clock. Only its drivers call Clock::now().
#pragma once

#include <chrono>
#include <cstdint>
#include <ctime>
#include <ratio>

namespace sempervivum::base {

using Clock = std::chrono::steady_clock;
using Instant = Clock::time_point;
using Duration = Clock::duration;

/// The unit of a VRRPv3 advertisement interval (RFC 9568 section 5.2.7).
using Centiseconds = std::chrono::duration<std::int64_t, std::centi>;

/// Converts to fractional seconds.
constexpr double in_seconds(std::chrono::duration<double> duration) { return duration.count(); }

constexpr std::chrono::nanoseconds from_timespec(const timespec &time) {
  return std::chrono::seconds{time.tv_sec} + std::chrono::nanoseconds{time.tv_nsec};
}

constexpr timespec to_timespec(std::chrono::nanoseconds duration) {
  const auto seconds = std::chrono::floor<std::chrono::seconds>(duration);
  timespec time{};
  time.tv_sec = static_cast<time_t>(seconds.count());
  time.tv_nsec = static_cast<long>((duration - seconds).count());
  return time;
}

/// Reads the wall clock. Use it only for output to people and other programs.
inline double seconds_since_1970() { return in_seconds(std::chrono::system_clock::now().time_since_epoch()); }

}  // namespace sempervivum::base
