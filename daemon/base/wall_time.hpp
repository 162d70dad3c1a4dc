/// Times as status pages and events show them: seconds since 1970.
#pragma once

#include <chrono>
#include <cmath>

#include "base/clock.hpp"

namespace sempervivum::base {

/// Returns the instant of the monotonic clock that corresponds to the beginning of 1970.
///
/// A process that is preempted between reading the two clocks would be wrong by the time that it has waited. So the
/// clocks are compared three times, and the quickest comparison counts.
template <class Monotonic = Clock, class Wall = std::chrono::system_clock>
Instant wall_epoch(const Monotonic &monotonic = {}, const Wall &wall = {}) {
  Instant epoch;
  auto quickest = Duration::max();
  for (int comparison = 0; comparison < 3; ++comparison) {
    const Instant before = monotonic.now();
    const auto since_1970 = std::chrono::duration_cast<Duration>(wall.now().time_since_epoch());
    if (const auto took = monotonic.now() - before; took < quickest) {
      quickest = took;
      epoch = before - since_1970;
    }
  }
  return epoch;
}

/// Converts an instant of the monotonic clock to wall-clock time.
inline double wall_time(Instant at) { return in_seconds(at - wall_epoch()); }

/// A moment whose age is shown. Its time of day follows the steps of the wall clock, so that the age stays true.
/// Between the steps it is always the same number, because monitors compare it.
class Moment {
 public:
  /// `time_of_day` is in seconds since 1970, by the present clock.
  explicit Moment(double time_of_day = seconds_since_1970())
      : time_of_day_{time_of_day}, epoch_{in_seconds(wall_epoch().time_since_epoch())} {}

  double time_of_day() const {
    constexpr double smallest_step = 0.01;
    const auto step = epoch_ - in_seconds(wall_epoch().time_since_epoch());
    return std::abs(step) < smallest_step ? time_of_day_ : time_of_day_ + std::round(step * 1e3) / 1e3;
  }

 private:
  double time_of_day_;
  double epoch_;
};

/// Rounds to milliseconds by default, so that two conversions of one instant give the same number.
inline double rounded(double seconds, double per_second = 1e3) { return std::round(seconds * per_second) / per_second; }

}  // namespace sempervivum::base
