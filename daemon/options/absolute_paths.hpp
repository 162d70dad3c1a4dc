/// Fixes the meaning of the command line's paths at the start, before the daemon changes its directory.
#pragma once

#include "base/expected.hpp"
#include "daemon/options/options.hpp"

namespace sempervivum::daemon {

/// Makes the paths of the configuration, the pid files, the log file and the AgentX socket absolute. Fails if one is
/// relative and the working directory is gone.
base::SystemResult<void> make_paths_absolute(Options &options);

}  // namespace sempervivum::daemon
