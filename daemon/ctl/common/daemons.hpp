/// Finds the keepalived daemons that run on this machine, and their sockets.
///
/// A process counts only if a visible pid file names it. This excludes the daemons of containers, which have their own
/// /run and their own pids.
#pragma once

#include <sys/types.h>

#include <span>
#include <string>
#include <vector>

#include "daemon/options/socket_paths.hpp"

namespace sempervivum::ctl {

struct RunningDaemon {
  /// The pid of the parent process.
  pid_t pid = 0;
  /// The expected paths of its sockets (Debian's keepalived creates none). Empty if its pid file is not known.
  daemon::SocketPaths sockets;
};

/// Returns all daemons that have a pid file, sorted by the path of that file.
std::vector<RunningDaemon> running_daemons();
/// Returns running_daemons(), followed by the daemons in our network namespace whose pid file is not visible.
std::vector<RunningDaemon> all_daemons();

/// Returns the parent pid of the daemon that this socket belongs to, or 0 if it is not running.
pid_t daemon_pid_for(const std::string &socket);

/// Return the status or control socket of the daemon that `-s` selects; `given` may be either of its sockets. Without
/// `-s` that is the system's daemon, or the only running one.
std::string status_socket(const std::string &given);
std::string control_socket(const std::string &given);

/// Returns the argv of a process, or nothing if it cannot be read.
std::vector<std::string> command_line_of(pid_t process);

/// Returns the absolute path of a daemon's program, or an empty string. Only root can ask the kernel, so for another
/// user the name on the command line is looked up.
std::string program_of(pid_t process);

/// Returns pointers into `words`, as getopt takes them.
std::vector<char *> argv_of(std::vector<std::string> &words);

/// Returns the pid file that a command line gives with -p or --pid, or an empty string.
std::string pid_file_option(std::vector<std::string> words);

/// Returns a line for each daemon: "  -s /run/keepalived/keepalived_blue.sock (pid 812)". Pure.
std::string daemon_list(std::span<const RunningDaemon> daemons);

}  // namespace sempervivum::ctl
