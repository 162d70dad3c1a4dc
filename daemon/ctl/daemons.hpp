/// Finds the keepalived daemons that run on this machine, and their sockets.
///
/// A process counts only if a pid file that we can see names it. So the daemons of containers, which have their own
/// /run and their own pids, are not taken for this machine's.
#pragma once

#include <sys/types.h>

#include <span>
#include <string>
#include <vector>

#include "daemon/options/socket_paths.hpp"

namespace sempervivum::ctl {

struct RunningDaemon {
  /// Of the parent process.
  pid_t pid = 0;
  /// Where its sockets are, or would be: Debian's keepalived has none. Empty if its pid file is not known.
  daemon::SocketPaths sockets;
};

/// All daemons that have a pid file, ordered by their sockets.
std::vector<RunningDaemon> running_daemons();
/// The same, and after them the daemons in our network namespace whose pid file we cannot see.
std::vector<RunningDaemon> all_daemons();

/// The parent's pid of the daemon that has this socket; 0: none runs.
pid_t daemon_behind(const std::string &socket);

/// The socket that `-s` means, whichever of a daemon's two it names. Without `-s` it is that of the system's daemon,
/// or that of the only daemon that runs.
std::string status_socket(const std::string &given);
std::string control_socket(const std::string &given);

/// The pid file that a command line names with -p or --pid; empty: none. Pure.
std::string pid_file_option(std::span<const std::string> words);

/// A line for each daemon: "  -s /run/keepalived/keepalived_blue.sock (pid 812)". Pure.
std::string daemon_list(std::span<const RunningDaemon> daemons);

}  // namespace sempervivum::ctl
