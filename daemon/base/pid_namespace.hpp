/// What is different for a process in a container's pid namespace (pid_namespaces(7)).
#pragma once

#include "base/system_error.hpp"

namespace sempervivum::base {

/// Returns whether this process is in the pid namespace that the host has booted with.
SystemResult<bool> is_in_host_pid_namespace();

/// The kernel does not apply the default action of a signal to process 1. If this is process 1, SIGTERM and SIGINT
/// end it from now on, with the exit status that a shell would report: 128 plus the signal's number.
void end_at_stop_signals();

}  // namespace sempervivum::base
