/// Puts the daemon into the background. The process that the user has started, the launcher, waits for the result of
/// the start, prints the reason of a failure, and exits with the daemon's status.
///
/// A SIGINT or SIGTERM to the waiting launcher stops the daemon, so Ctrl-C cancels the start.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <functional>
#include <string_view>
#include <utility>

#include "base/fd.hpp"
#include "base/system_error.hpp"

namespace sempervivum::daemon {

/// The daemon's side. If it is destroyed while the launcher waits, the launcher exits with 1.
class Launcher {
 public:
  /// For a daemon that stays in the foreground, where no process waits.
  Launcher() = default;
  Launcher(base::UniqueFd socket, pid_t pid) : socket_{std::move(socket)}, pid_{pid} {}

  /// Returns 0 in the foreground.
  pid_t pid() const { return pid_; }
  /// Lets the launcher exit with `status` after `time`, unless another call follows before that.
  void release_after(std::chrono::milliseconds time, int status);
  /// Lets the launcher print `text` on its standard error, and exit with `status`. Later calls do nothing.
  void release(int status, std::string_view text = {});

 private:
  base::UniqueFd socket_;
  pid_t pid_ = 0;
};

/// Gives the daemon a new session, no controlling terminal, and / as working directory. Returns only in the daemon.
/// The standard streams stay open until detach_streams(). SIGINT and SIGTERM must be blocked.
///
/// The launcher calls `announce` with the daemon's pid, and the daemon waits for that.
base::SystemResult<Launcher> go_to_background(const std::function<void(pid_t daemon)> &announce);

}  // namespace sempervivum::daemon
