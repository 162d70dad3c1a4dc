/// Replays the recorded inputs of a router, and returns its decisions with their times.
///
/// The clock is that of the record. Pure.
#pragma once

#include <vector>

#include "base/clock.hpp"
#include "vrrp/router/effect.hpp"
#include "vrrp/router/input_record.hpp"

namespace sempervivum::vrrp {

struct ReplayedDecision {
  base::Instant at;
  Explain decision;
};

std::vector<ReplayedDecision> replay(const RecordedRun &run);

}  // namespace sempervivum::vrrp
