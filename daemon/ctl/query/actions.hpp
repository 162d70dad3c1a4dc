/// The commands that print the daemon's state. They return the exit status.
#pragma once

#include "daemon/ctl/common/invocation.hpp"

namespace sempervivum::ctl {

int show(const Invocation &invocation);
int health(const Invocation &invocation);
int master(const Invocation &invocation);
int servers(const Invocation &invocation);
int events(const Invocation &invocation);

}  // namespace sempervivum::ctl
