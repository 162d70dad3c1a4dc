/// Times as status pages and events show them: seconds since 1970.
#pragma once

#include <cmath>

#include "base/clock.hpp"

namespace sempervivum::base {

/// Converts an instant of the monotonic clock to wall-clock time.
inline double wall_time(Instant at) { return seconds_since_1970() - in_seconds(Clock::now() - at); }

/// Rounds to milliseconds by default, so that two conversions of one instant give the same number.
inline double rounded(double seconds, double per_second = 1e3) { return std::round(seconds * per_second) / per_second; }

}  // namespace sempervivum::base
