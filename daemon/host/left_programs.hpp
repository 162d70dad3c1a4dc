/// Ends the programs that scripts have left in a systemd service, as KillMode=control-group does at a stop.
///
/// That setting would also end them at a restart, together with the children that wait for a handover. And a check may
/// start a service just before it restarts the daemon.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/log.hpp"

namespace sempervivum::daemon {

/// What systemd says of a service whose main process has gone.
struct ServiceEnding {
  /// The type and the state of the unit's job, such as "stop running". It is empty without a job.
  std::string job{};
  /// The value of Restart.
  std::string restart{};
  /// SERVICE_RESULT and EXIT_STATUS of systemd.exec(5). They are empty before systemd 232.
  std::string result{}, exit_status{};
  /// A drop-in sets KillMode, and so says itself what happens to the programs.
  bool has_own_kill_mode = false;
};

/// Reads the environment and the drop-ins. `jobs` is the output of `systemctl list-jobs --no-legend UNIT`, and
/// `properties` that of `systemctl show -p Restart -p DropInPaths UNIT`.
ServiceEnding read_service_ending(std::string_view jobs, std::string_view properties);

/// Returns false if the service starts again, or if a drop-in decides. Pure.
bool should_end_programs(const ServiceEnding &ending);

/// Returns the last line of a /proc/PID/cgroup that names `unit`, up to that name. Pure.
std::optional<std::string> control_group_of(std::string_view control_groups, std::string_view unit);

/// Sends SIGTERM to the other processes of `unit`, and waits for them. It sends SIGKILL when systemd's timeout brings
/// SIGTERM, which must be blocked. The daemon's processes and their running scripts are spared. Nothing happens unless
/// the caller belongs to `unit`.
void end_left_programs(const std::string &unit, base::Log log);

}  // namespace sempervivum::daemon
