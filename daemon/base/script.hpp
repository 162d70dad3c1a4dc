/// The interface through which trackers, notifications and checks run scripts.
///
/// daemon/scripts/script_runner implements it; the lower libraries see only this interface, and tests use a fake. A run
/// never blocks its caller: the result arrives later, through the event loop.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "base/clock.hpp"
#include "base/shortage.hpp"

namespace sempervivum::base {

/// Runs the scripts that have no `#!` line.
inline constexpr const char *fallback_shell = "/bin/sh";

/// What the security test has found for a command, when the configuration was read.
enum class Clearance : std::uint8_t {
  granted,
  /// The program was missing, not executable or refused. Each start looks it up and tests it again, and `path` is only
  /// a name for messages.
  at_each_start,
  /// The user or the group does not exist, so no start succeeds. `path` is only a name for messages.
  no_identity,
};

/// A command with its program and its user. Only a check can have another clearance than `granted`.
struct Command {
  /// argv[0] stays as configured; `path` is what is executed.
  std::string path;
  std::vector<std::string> argv;
  uid_t user = 0;
  gid_t group = 0;
  /// The supplementary groups. If there are none, `group` takes their place.
  std::vector<gid_t> groups{};
  Clearance clearance = Clearance::granted;

  bool operator==(const Command &) const = default;
};

struct RunResult {
  enum class Kind : std::uint8_t {
    exited,
    signalled,
    timed_out,
    not_started,
    /// The script has no `#!` line and has never passed, and the shell has exited with 126 or 127.
    shell_failed,
    /// A check has failed during its probation (probation.hpp).
    excused,
  };
  Kind kind = Kind::exited;
  /// Exit status, signal number, or errno.
  int code = 0;

  bool ok() const { return kind == Kind::exited && code == 0; }
  /// Whether the script could not be started for lack of resources. That says nothing about the script or its subject.
  bool lacked_resources() const { return kind == Kind::not_started && is_shortage(code); }
  /// Whether the script could not be run for a reason of its own, such as a missing file. A check has no result
  /// then. It must not fail, because the same mistake is usually on all nodes.
  bool is_unrunnable() const {
    return kind == Kind::shell_failed || kind == Kind::excused || (kind == Kind::not_started && !is_shortage(code));
  }
  bool operator==(const RunResult &) const = default;
};

/// Returns the cause of a result that is `not_started`, `shell_failed` or `excused`, in words.
std::string why_not_run(const RunResult &result);

class ScriptRunner {
 public:
  using Done = std::function<void(const RunResult &)>;
  using Started = std::function<void(pid_t pid)>;

  /// The delay between SIGTERM and SIGKILL.
  static constexpr std::chrono::seconds kill_delay{2};

  ScriptRunner() = default;
  ScriptRunner(const ScriptRunner &) = delete;
  ScriptRunner &operator=(const ScriptRunner &) = delete;
  virtual ~ScriptRunner() = default;

  /// Starts `command` in its own process group, with its standard streams on /dev/null. After `timeout` (zero: never)
  /// the group gets SIGTERM, and `kill_delay` later SIGKILL. The result is `timed_out` unless the script carries on and
  /// exits by itself. `done` is called exactly once, from the event loop, unless the runner is destroyed first. A
  /// script that is still running then may finish, within its own time limit.
  virtual void run(const Command &command, Duration timeout, Done done) = 0;
  /// Starts `command` without a timeout. When this process ends, the script gets SIGTERM, and its children do not.
  /// `started` is called from the event loop, before `done`, if the script gets a process.
  virtual void run_tied(const Command &command, Started /*started*/, Done done) {  // NOLINT: an override keeps it
    run(command, Duration::zero(), std::move(done));
  }
  /// Treats a script that the predecessor has started as one of run_tied(). `ended` is called from the event loop when
  /// there is no such process any more, or never by a runner that has no processes. The result cannot be known.
  virtual void adopt(pid_t /*pid*/, std::function<void()> /*ended*/) {}  // NOLINT: an override keeps it
  /// Sends SIGTERM to a script of run_tied() or adopt() that still runs, as the end of this process would.
  virtual void terminate(pid_t /*pid*/) {}
};

}  // namespace sempervivum::base
