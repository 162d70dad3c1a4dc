/// The exit statuses of the daemon's processes.
#pragma once

namespace sempervivum::daemon {

enum ExitCode : int {
  exit_ok = 0,
  /// A wrong option, or an essential resource is not available.
  exit_fatal = 1,
  /// The configuration cannot be run; --check: wrong usage.
  exit_config = 2,
  /// Capabilities are missing; -t: only file, interface and fatal errors.
  exit_permission = 4,
  /// -t: configuration errors.
  exit_test_config = 5,
  /// No configuration file can be read; -t: script security.
  exit_no_config = 6,
  /// An internal error (EX_SOFTWARE).
  exit_internal = 70,
};

}  // namespace sempervivum::daemon
