/// The command that writes a support report. It returns the exit status.
#pragma once

#include "daemon/ctl/common/invocation.hpp"

namespace sempervivum::ctl {

int report(const Invocation &invocation);

}  // namespace sempervivum::ctl
