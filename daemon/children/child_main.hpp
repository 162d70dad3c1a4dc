/// The main function of a child. It sets up logging, the pid file, the script runner and the engine on one event loop.
#pragma once

#include "daemon/children/child_role.hpp"
#include "daemon/options/options.hpp"

namespace sempervivum::daemon {

/// Runs the child that `role` describes until it is stopped, and returns the exit status.
int run_child(const Options &options, ChildRole role);

}  // namespace sempervivum::daemon
