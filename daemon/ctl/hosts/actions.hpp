/// The commands with --hosts, which reach several nodes by ssh. They return the exit status.
#pragma once

#include "daemon/ctl/common/invocation.hpp"

namespace sempervivum::ctl {

int show_hosts(const Invocation &invocation);
int health_of_hosts(const Invocation &invocation);
int events_of_hosts(const Invocation &invocation);
int reload_hosts(const Invocation &invocation);
int check_hosts(const Invocation &invocation);
int doctor_of_hosts(const Invocation &invocation);

}  // namespace sempervivum::ctl
