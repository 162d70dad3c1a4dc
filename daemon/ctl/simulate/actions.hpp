/// The command that forecasts failures, or replays a report. It returns the exit status.
#pragma once

#include "daemon/ctl/common/invocation.hpp"

namespace sempervivum::ctl {

int simulate(const Invocation &invocation);

}  // namespace sempervivum::ctl
