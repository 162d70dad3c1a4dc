/// Finds the daemon that `doctor` examines, and reads the configuration that it runs.
#pragma once

#include <sys/types.h>

#include <expected>
#include <string>
#include <vector>

#include "daemon/ctl/common/daemon_config.hpp"
#include "daemon/ctl/common/invocation.hpp"
#include "daemon/ctl/doctor/evidence.hpp"
#include "parser/load.hpp"

namespace sempervivum::ctl {

struct ExaminedDaemon {
  /// The pid of its parent process; 0 if it does not run, or its pid file is not visible.
  pid_t pid = 0;
  std::string status_socket{};
  /// The file to examine, which is the daemon's unless the command names another one. If it is unknown, the warning
  /// says why.
  DaemonConfig config{};
  DaemonView view{};
};

/// Selects the daemon by -s, by the FILE that it runs, or as every other command does. It fails only if there are
/// several to choose from.
std::expected<ExaminedDaemon, std::string> select_daemon(const Invocation &invocation);

/// Asks the daemon for its status again.
void refresh(ExaminedDaemon &daemon);

/// Returns no events if the daemon does not answer.
std::vector<daemon::EventRecord> fetch_events(const ExaminedDaemon &daemon);

struct ExaminedConfig {
  parser::Loaded loaded;
  /// The file differs from what the daemon runs, so `loaded` has come from the daemon.
  bool is_from_daemon = false;
};
/// With `wants_file` it reads the file even if that is not what the daemon runs.
ExaminedConfig read_config(const ExaminedDaemon &daemon, bool wants_file);

}  // namespace sempervivum::ctl
