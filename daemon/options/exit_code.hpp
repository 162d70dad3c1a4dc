/// The exit statuses of the daemon's processes.
#pragma once

#include <cerrno>

#include "base/shortage.hpp"

namespace sempervivum::daemon {

enum ExitCode : int {
  exit_ok = 0,
  /// A wrong option, or an essential resource is not available.
  exit_fatal = 1,
  /// The configuration cannot be run; --check: wrong usage.
  exit_config = 2,
  /// Capabilities are missing; -t: only file, interface and fatal errors.
  exit_permission = 4,
  /// No configuration file can be read; -t: script security.
  exit_no_config = 6,
  /// An internal error (EX_SOFTWARE).
  exit_internal = 70,
  /// Only a child: the host is short of resources, so the parent starts it again soon (EX_TEMPFAIL).
  exit_shortage = 75,
};

/// Returns the exit status of a child whose start has failed with this errno value.
constexpr ExitCode exit_status_for(int error) {
  if (base::is_shortage(error) || error == ETIMEDOUT) return exit_shortage;
  return error == EPERM ? exit_permission : exit_fatal;
}

}  // namespace sempervivum::daemon
