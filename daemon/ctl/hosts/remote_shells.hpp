/// Keeps one shell open on each node, for a command that changes them.
///
/// The login is paid once, so later commands begin on all nodes within milliseconds, however long a login takes. The
/// shell is root's if sudo allows that, because sudo can be slow too. A shell that has ended or timed out is opened
/// again for the next command.
///
/// While the object exists, SIGINT, SIGTERM and SIGHUP only end a wait, so that the caller can say how far it has got.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <vector>

#include "base/clock.hpp"
#include "daemon/ctl/hosts/remote.hpp"

namespace sempervivum::ctl {

class RemoteShells {
 public:
  /// A command that has to log in first may take this much longer.
  static constexpr std::chrono::seconds login_timeout{25};

  enum class AtSignal : std::uint8_t {
    give_up,
    /// Only a second signal ends the wait.
    finish,
  };

  RemoteShells();
  RemoteShells(const RemoteShells &) = delete;
  RemoteShells &operator=(const RemoteShells &) = delete;
  ~RemoteShells();

  /// Works like run_on(). There may be one command for each node.
  std::vector<RemoteRun> run(const std::vector<RemoteCommand> &commands, base::Duration limit,
                             AtSignal at_signal = AtSignal::give_up);
  /// Waits for this time, or until a signal arrives.
  void pause(base::Duration time);
  bool is_interrupted();

 private:
  struct Loop;
  std::unique_ptr<Loop> loop_;
};

}  // namespace sempervivum::ctl
