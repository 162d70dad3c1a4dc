/// Time as the whole house uses it.
///
/// Pure code takes `Instant`s as arguments and never asks for the time; drivers
/// read the monotonic clock with Clock::now() at their edge.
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

/// With its fraction.
constexpr double in_seconds(std::chrono::duration<double> duration) { return duration.count(); }

/// The wall clock, for people and other programs.
inline double seconds_since_1970() { return in_seconds(std::chrono::system_clock::now().time_since_epoch()); }

}  // namespace sempervivum::base
