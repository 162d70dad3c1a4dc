/// Fixes the meaning of the command line's paths at the start, before the daemon changes its directory.
#pragma once

#include <string>
#include <vector>

#include "base/system_error.hpp"
#include "daemon/options/options.hpp"

namespace sempervivum::daemon {

/// Makes the paths of the configuration, the pid files, the log file and the AgentX socket absolute. Fails if one is
/// relative and the working directory is gone.
base::SystemResult<void> make_paths_absolute(Options &options);

/// Gives a child a pid file of its own if its option names that of another process, which holds a lock on it. Returns a
/// remark for each. The paths must be absolute.
std::vector<std::string> separate_pid_files(Options &options);

}  // namespace sempervivum::daemon
