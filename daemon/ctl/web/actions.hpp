/// The command that prints the metrics, or serves them with the status page. It returns the exit status.
#pragma once

#include "daemon/ctl/common/invocation.hpp"

namespace sempervivum::ctl {

int metrics(const Invocation &invocation);

}  // namespace sempervivum::ctl
