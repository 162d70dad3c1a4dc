/// The signals that stop the daemon: who has sent one, and what kind of stop is meant.
#pragma once

#include <sys/types.h>

#include <optional>
#include <string>
#include <string_view>

#include "base/log.hpp"

namespace sempervivum::daemon {

/// Logs the sender of a SIGTERM or SIGINT and its parent, as far as they still exist. A signal that this process has
/// passed on to itself is not logged again.
void log_stop_signal(base::Log log, int number, pid_t sender, uid_t user);

/// Returns a text such as "pid 812 (check_nginx.sh)".
std::string pid_with_name(pid_t pid);

/// Returns whether a process asks the service manager or an init script to stop or restart this daemon. `name` is its
/// name, and `command_line` has a NUL after each word. `control_groups` is the daemon's /proc/PID/cgroup, which names
/// its systemd unit. Pure.
bool is_stop_command(std::string_view name, std::string_view command_line, std::string_view control_groups);

/// Returns the process of the script that has asked for this stop. That is a descendant of this process, and it has
/// sent the signal or runs a stop command that still waits. A command that has exited already is not found.
std::optional<pid_t> script_behind_stop(pid_t sender);

/// systemd completes a stop or a restart even if the script that has requested it is ended. An init script does not.
bool is_systemd(pid_t sender);

/// Returns whether SIGURG has arrived. The systemd unit sends it ahead of SIGTERM if no start will follow. Other
/// programs, and earlier releases, ignore that signal. Here it is blocked and never read, so it stays pending.
bool is_final_stop_announced();

}  // namespace sempervivum::daemon
