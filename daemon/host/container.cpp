#include "daemon/host/container.hpp"

#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <string_view>

#include "base/pid_namespace.hpp"
#include "base/process_identity.hpp"

namespace sempervivum::daemon {
namespace {

/// These run only as process 1 of a container. Below them, the daemon may have a session of its own, and get the stop
/// signal from a script or a supervisor.
constexpr std::array<std::string_view, 9> container_inits{
    "catatonit", "docker-init", "dumb-init", "my_init", "podman-init", "runsvdir", "s6-svscan", "tini", "tini-static"};
/// These start the main process of a container. They are visible if it has the host's pid namespace.
constexpr std::array<std::string_view, 2> container_monitors{"conmon", "containerd-shim"};

}  // namespace

ProcessPlace own_process_place() {
  const pid_t leader = getsid(0);
  const pid_t starter = base::parent_process(leader);
  // A leader that has exited has no parent either.
  return {.pid = getpid(),
          .is_in_host_pid_namespace = base::is_in_host_pid_namespace().value_or(true),
          .init = base::process_name(1),
          .init_handles_sigterm = base::handles_signal(1, SIGTERM),
          .is_session_started_from_outside = starter == 0 && !base::process_name(leader).empty(),
          .session_starter = base::process_name(starter)};
}

bool exit_ends_container(const ProcessPlace &place, pid_t sender) {
  if (place.pid == 1 || std::ranges::contains(container_monitors, place.session_starter)) return true;
  // systemd announces a stop that no start follows, also in a container.
  if (place.is_in_host_pid_namespace || place.init == "systemd") return false;
  const bool is_passed_on = sender == 1 && place.init_handles_sigterm;
  return is_passed_on || place.is_session_started_from_outside || std::ranges::contains(container_inits, place.init);
}

}  // namespace sempervivum::daemon
