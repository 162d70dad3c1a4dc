/// Evaluates the result of a MISC_CHECK script. Pure; probe.hpp declares the probe.
#pragma once

#include "base/script.hpp"
#include "checkers/probes/probe.hpp"

namespace sempervivum::checkers {

/// Exit status 0 is a success. With `dynamic`, 0 restores the configured weight, and 2..255 are successes that set the
/// weight to the status minus 2. A script that lacked the resources to start is `untried`. Anything else is a failure,
/// with keepalived's text as the reason.
Outcome evaluate_misc(const base::RunResult &result, bool dynamic);

}  // namespace sempervivum::checkers
