/// The times of a stop: how long a master keeps its VIPs while it waits for a successor. The functions are pure.
#pragma once

#include "base/clock.hpp"
#include "parser/model/model.hpp"

namespace sempervivum::vrrp {

/// Returns the time after which the parent kills a child process that has not stopped (child_wait_time).
base::Duration child_wait(const parser::Config &config);

/// Returns whether the wait for a successor fits into child_wait(). A process that is killed while it waits leaves its
/// VIPs behind.
bool has_time_for_successor(const parser::Config &config);

/// Returns a time that covers the skew time of any backup, as far as child_wait() allows.
base::Duration successor_timeout(const parser::VrrpInstance &instance, const parser::Config &config);

/// Returns how long the IPVS table and BFD stay up after a stop request, so that VRRP can release its VIPs first.
base::Duration time_to_release(const parser::Config &config);

}  // namespace sempervivum::vrrp
