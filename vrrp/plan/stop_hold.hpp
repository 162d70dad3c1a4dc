/// The times of a stop: how long a master keeps its VIPs while it waits for a successor, and how long notify scripts
/// are waited for. The functions are pure.
#pragma once

#include <chrono>

#include "base/clock.hpp"
#include "parser/model/model.hpp"

namespace sempervivum::vrrp {

/// How long the scripts of earlier states may hold back the stop scripts.
inline constexpr std::chrono::milliseconds stop_script_delay{500};

/// Returns the time after which the parent kills a child process that has not stopped (child_wait_time).
base::Duration child_wait(const parser::Config &config);

/// Returns whether a hold fits into child_wait(). A process that is killed during a hold leaves its VIPs behind.
bool has_time_to_hold(const parser::Config &config);

/// Returns a time that covers the skew time of any backup, as far as child_wait() allows.
base::Duration stop_hold(const parser::VrrpInstance &instance, const parser::Config &config);

/// Returns how long the scripts of a BACKUP or FAULT that have been waiting until the stop may hold back the stop
/// scripts. Those have to start within child_wait().
base::Duration late_script_time(const parser::Config &config);

/// Returns how long the IPVS table and BFD stay up after a stop request, so that VRRP can release its VIPs first.
base::Duration time_to_release(const parser::Config &config);

}  // namespace sempervivum::vrrp
