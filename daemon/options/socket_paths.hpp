/// The naming rules for a daemon's pid files and sockets, which the daemon and keepalivedctl share. Pure.
#pragma once

#include <sys/types.h>

#include <optional>
#include <string>
#include <string_view>

#include "base/format.hpp"
#include "daemon/options/install_paths.hpp"

namespace sempervivum::daemon {

struct SocketPaths {
  std::string status;
  std::string control;

  bool operator==(const SocketPaths &) const = default;
};

/// The pid file of the system's daemon: /run/keepalived.pid.
inline std::string system_pid_path() { return base::format("{}/keepalived.pid", run_directory); }

/// The sockets of the system's daemon: /run/keepalived/status.sock and control.sock.
inline SocketPaths system_sockets() {
  return {base::format("{}/keepalived/status.sock", run_directory),
          base::format("{}/keepalived/control.sock", run_directory)};
}

/// The sockets of any other daemon: NAME.sock and NAME.control.sock for NAME.pid.
inline SocketPaths sockets_beside(std::string_view pid_file) {
  if (pid_file.ends_with(".pid")) pid_file.remove_suffix(4);
  return {base::format("{}.sock", pid_file), base::format("{}.control.sock", pid_file)};
}

/// The name under which a daemon binds a socket in the socket's directory, before it renames the file. /proc/net/unix
/// keeps showing this name.
inline std::string bound_socket_name(pid_t daemon) { return base::format(".{}", daemon); }

/// The file with a daemon's events: `events` for control.sock, and NAME.events for NAME.control.sock.
inline std::string event_file_beside(std::string_view control_socket) {
  return base::format("{}events", control_socket.substr(0, control_socket.rfind("control.sock")));
}

/// /run/keepalived[/NETNS]/PROCESS[_INSTANCE].pid
inline std::string pid_path_in_directory(std::string_view process, const std::string &net_namespace,
                                         const std::optional<std::string> &instance) {
  return base::format("{}/keepalived{}/{}{}.pid", run_directory, net_namespace.empty() ? "" : "/" + net_namespace,
                      process, instance ? "_" + *instance : "");
}

/// The sockets of a daemon that has no -p.
inline SocketPaths default_sockets(const std::string &net_namespace, const std::optional<std::string> &instance) {
  if (net_namespace.empty() && !instance) return system_sockets();
  return sockets_beside(pid_path_in_directory("keepalived", net_namespace, instance));
}

}  // namespace sempervivum::daemon
