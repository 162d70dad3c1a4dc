/// The main function of the daemon.
#pragma once

#include <span>

#include "daemon/options/options.hpp"

namespace sempervivum::daemon {

/// Runs the parent, and in each forked child that child. Returns the exit status. `argv` is only used in messages.
int run_daemon(Options options, std::span<char *const> argv);

}  // namespace sempervivum::daemon
