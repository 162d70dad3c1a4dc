/// The signals that stop the daemon: who has sent one, and what kind of stop is meant.
#pragma once

#include <sys/types.h>

#include "base/log.hpp"

namespace sempervivum::daemon {

/// Logs the sender of a SIGTERM or SIGINT and its parent, as far as they still exist. A signal that this process has
/// passed on to itself is not logged again.
void log_stop_signal(base::Log log, int number, pid_t sender, uid_t user);

/// systemd completes a stop or a restart even if the script that has requested it is ended. An init script does not.
bool is_systemd(pid_t sender);

/// Returns whether SIGURG has arrived. The systemd unit sends it ahead of SIGTERM if no start will follow. Other
/// programs, and earlier releases, ignore that signal. Here it is blocked and never read, so it stays pending.
bool is_final_stop_announced();

}  // namespace sempervivum::daemon
