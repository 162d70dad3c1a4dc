/// Keeps one shell open on each node, for all commands with --hosts.
///
/// The login is paid once, so later commands begin on all nodes within milliseconds, however long a login takes. A
/// shell that has ended or timed out is opened again for the next command.
///
/// With RemoteUse::change, SIGINT, SIGTERM and SIGHUP only end a wait while the object exists, so that the caller can
/// undo what it has done.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "base/clock.hpp"
#include "daemon/ctl/hosts/remote.hpp"
#include "daemon/ctl/hosts/remote_process.hpp"

namespace sempervivum::ctl {

/// The limits for one command, in MiB. The first is enough for the status of more than a thousand instances.
inline constexpr std::size_t max_remote_output = 64;
inline constexpr std::size_t max_remote_error = 1;

class RemoteShells {
 public:
  enum class AtSignal : std::uint8_t {
    give_up,
    /// Only a second signal ends the wait.
    finish,
  };

  explicit RemoteShells(RemoteUse use = RemoteUse::query);
  RemoteShells(const RemoteShells &) = delete;
  RemoteShells &operator=(const RemoteShells &) = delete;
  ~RemoteShells();

  /// From now on, a command that has to log in first may take this much longer.
  void set_login_time(base::Duration time);
  /// Runs the commands in parallel, at most one for each node, and returns their results in the same order. The shell
  /// of one that has not finished after `limit` is closed.
  std::vector<RemoteRun> run(const std::vector<RemoteCommand> &commands, base::Duration limit,
                             AtSignal at_signal = AtSignal::give_up);
  /// Waits for this time, or until a signal arrives.
  void pause(base::Duration time, AtSignal at_signal = AtSignal::give_up);
  /// Returns whether a wait would end at once.
  bool is_interrupted(AtSignal at_signal = AtSignal::give_up);

 private:
  struct Loop;
  std::unique_ptr<Loop> loop_;
};

}  // namespace sempervivum::ctl
