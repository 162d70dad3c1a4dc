/// The time types of the whole program.
///
/// Pure code takes an `Instant` as an argument and never reads the clock. Only its drivers call Clock::now().
#pragma once

#include <chrono>
#include <cstdint>
#include <ratio>

namespace sempervivum::base {

using Clock = std::chrono::steady_clock;
using Instant = Clock::time_point;
using Duration = Clock::duration;

/// The unit of a VRRPv3 advertisement interval (RFC 9568 section 5.2.7).
using Centiseconds = std::chrono::duration<std::int64_t, std::centi>;

/// Converts to fractional seconds.
constexpr double in_seconds(std::chrono::duration<double> duration) { return duration.count(); }

/// Reads the wall clock. Use it only for output to people and other programs.
inline double seconds_since_1970() { return in_seconds(std::chrono::system_clock::now().time_since_epoch()); }

}  // namespace sempervivum::base
