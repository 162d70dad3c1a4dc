/// The command that looks for the cause of an outage. It returns the exit status.
#pragma once

#include "daemon/ctl/common/invocation.hpp"

namespace sempervivum::ctl {

int doctor(const Invocation &invocation);

}  // namespace sempervivum::ctl
