/// The commands that change the daemon. They return the exit status.
#pragma once

#include "daemon/ctl/common/invocation.hpp"

namespace sempervivum::ctl {

int reload(const Invocation &invocation);
int server(const Invocation &invocation);
int failover(const Invocation &invocation);
int maintenance(const Invocation &invocation);

}  // namespace sempervivum::ctl
