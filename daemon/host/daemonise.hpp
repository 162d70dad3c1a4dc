/// Detaches the daemon from the process that started it.
///
/// The daemon may be started from anywhere, even from a check script of the daemon that it replaces, so it must inherit
/// none of its caller's state.
#pragma once

#include <sys/types.h>

#include <functional>

#include "base/expected.hpp"
#include "base/fd.hpp"

namespace sempervivum::daemon {

inline constexpr mode_t default_umask = 0177;

/// Resets what survives an exec: descriptors above 2, blocked and ignored signals, and interval timers. The signals
/// that the daemon handles stay blocked. Call this before opening anything.
void drop_inherited_state();

/// Keeps the launching process waiting, so that the pid file exists when the start command returns.
class Launcher {
 public:
  /// For a daemon that stays in the foreground, where no process waits.
  Launcher() = default;
  explicit Launcher(base::UniqueFd socket) : socket_{std::move(socket)} {}

  /// Lets the launcher exit with `status`. If this object is destroyed first, the launcher exits with 1.
  void release(int status);

 private:
  base::UniqueFd socket_;
};

/// Puts the process into the background: a new session, no controlling terminal, and / as working directory. Returns
/// only in the daemon. The standard streams stay open until detach_streams().
///
/// The launching process calls `announce` with the daemon's pid, and the daemon waits for that.
base::SystemResult<Launcher> go_to_background(const std::function<void(pid_t daemon)> &announce);

/// Points the standard streams at /dev/null.
void detach_streams();

}  // namespace sempervivum::daemon
