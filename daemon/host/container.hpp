/// Tells whether the parent's exit may end a container. The kernel or the engine then kills the children, so one that
/// waits for a handover would leave its VIPs on the host.
#pragma once

#include <sys/types.h>

#include <string>

namespace sempervivum::daemon {

/// The place of the daemon's parent process among the others.
struct ProcessPlace {
  pid_t pid = 0;
  bool is_in_host_pid_namespace = true;
  /// The name of process 1.
  std::string init{};
  /// A process 1 that cannot receive SIGTERM passes on no stop of a container. It may be restarting the daemon.
  bool init_handles_sigterm = false;
  /// An engine makes the main process of a container the leader of a session, which its descendants share. These
  /// describe the parent of the leader of this process's session.
  bool is_session_started_from_outside = false;
  std::string session_starter{};
};

ProcessPlace own_process_place();

/// `sender` has sent the stop signal; it is 0 if there is none, or if it is not visible. Pure.
bool exit_ends_container(const ProcessPlace &place, pid_t sender);

}  // namespace sempervivum::daemon
