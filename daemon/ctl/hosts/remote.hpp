/// The commands that run on other nodes by ssh(1). The nodes need no listening port, and ssh does the access control.
#pragma once

#include <string>
#include <string_view>

#include "base/clock.hpp"

namespace sempervivum::ctl {

struct Host {
  /// The name as given to --hosts.
  std::string name;
  /// It is this host, whose commands run without ssh.
  bool is_local = false;

  /// Returns the shell word that runs keepalivedctl there. On this host it is the running program.
  std::string keepalivedctl() const;
};

struct RemoteCommand {
  Host host;
  /// A command line for a POSIX shell.
  std::string line;
};

/// The exit status of ssh if it cannot reach the host, or loses the connection.
inline constexpr int ssh_failure_status = 255;

struct RemoteRun {
  /// The command's exit status, ssh_failure_status, or -1 after a timeout.
  int status = -1;
  std::string output = {};
  /// The text of standard error.
  std::string error = {};
  /// The time that the command was allowed to take.
  base::Duration limit{};
  /// When the command was started, and when its last output arrived, in seconds since 1970 by this host's clock.
  double started_at = 0;
  double answered_at = 0;

  /// Returns the output from its first JSON object on, because a login script may have printed text before that.
  std::string_view json() const;
  /// Returns the output of a script_command(), without the text of a login script.
  std::string_view script_output() const;
  /// Returns whether the command itself has failed, and not the connection.
  bool has_failed_there() const { return status > 0 && status != ssh_failure_status; }
  /// Returns why the command has failed, in one line.
  std::string failure_reason() const;
};

/// Returns a simple command that runs a shell script. The script has the daemon's directories in its PATH, and in $pid
/// the process of the system's daemon, or nothing if that does not run.
std::string script_command(std::string_view script);

/// Returns a command line that runs a simple command as root. Any other user must be allowed sudo without a password.
std::string as_root(const std::string &command);

}  // namespace sempervivum::ctl
