/// Staggers the runs of track scripts.
#pragma once

#include <cstddef>

#include "base/clock.hpp"

namespace sempervivum::vrrp {

/// Returns the delay between the first and the second run of script `index` (0..count-1); later runs follow every
/// `interval`. The delays of `count` scripts are spread evenly between 0.5 and 1.5 intervals. So their runs are
/// interval/count apart, and the first run has time to finish. A single script keeps its interval.
constexpr base::Duration second_run_offset(std::size_t index, std::size_t count, base::Duration interval) {
  const auto slot = static_cast<base::Duration::rep>(2 * index + 1);
  const auto slots = static_cast<base::Duration::rep>(2 * count);
  return interval / 2 + interval / slots * slot;
}

/// The same for a script whose command a reload has edited. The delays are spread between 0.5 and 1 interval, because
/// an operator may be waiting for `rise` or `fall`.
constexpr base::Duration edited_run_offset(std::size_t index, std::size_t count, base::Duration interval) {
  return interval - interval / static_cast<base::Duration::rep>(2 * count) * static_cast<base::Duration::rep>(index);
}

}  // namespace sempervivum::vrrp
