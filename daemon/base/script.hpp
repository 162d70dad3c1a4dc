/// The interface through which trackers, notifications and checks run scripts.
///
/// daemon/scripts/script_runner implements it; the lower libraries see only this interface, and tests use a fake. A run
/// never blocks its caller: the result arrives later, through the event loop.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/shortage.hpp"

namespace sempervivum::base {

/// A command that passed the security checks and can be executed.
struct Command {
  /// argv[0] stays as configured; `path` is what is executed.
  std::string path;
  std::vector<std::string> argv;
  uid_t user = 0;
  gid_t group = 0;

  bool operator==(const Command &) const = default;
};

struct RunResult {
  enum class Kind : std::uint8_t { exited, signalled, timed_out, not_started };
  Kind kind = Kind::exited;
  /// Exit status, signal number, or errno.
  int code = 0;

  bool ok() const { return kind == Kind::exited && code == 0; }
  /// Whether the script could not be started for lack of resources. That says nothing about the script or its subject.
  bool lacked_resources() const { return kind == Kind::not_started && is_shortage(code); }
  bool operator==(const RunResult &) const = default;
};

class ScriptRunner {
 public:
  using Done = std::function<void(const RunResult &)>;

  ScriptRunner() = default;
  ScriptRunner(const ScriptRunner &) = delete;
  ScriptRunner &operator=(const ScriptRunner &) = delete;
  virtual ~ScriptRunner() = default;

  /// Starts `command` in its own process group, with its standard streams on /dev/null. After `timeout` (zero: never)
  /// the group gets SIGTERM, two seconds later SIGKILL, and the result is `timed_out`. `done` is called exactly once,
  /// from the event loop, unless the runner is destroyed first. A script that is still running then may finish, within
  /// its own time limit.
  virtual void run(const Command &command, Duration timeout, Done done) = 0;
  /// Starts `command` without a timeout or a result, for a process that is about to exit. A start that lacks resources
  /// is repeated for as long as the runner exists.
  virtual void run_detached(const Command &command) {
    run(command, Duration::zero(), [](const RunResult &) {});
  }
};

}  // namespace sempervivum::base
