/// Starts programs without the cost of a fork.
///
/// spawn() shares memory with the child until the exec (clone with CLONE_VM and CLONE_VFORK), so its cost does not grow
/// with the size of the daemon. It also obtains a pidfd, which becomes readable when the program exits. The calling
/// thread is suspended until the exec, however long the kernel takes to schedule the child. The event loop therefore
/// leaves the call to another thread (daemon/scripts/script_starter).
///
/// The program gets its own process group, /dev/null on 0, 1 and 2, no other descriptors, default signal dispositions,
/// an empty signal mask, and the user, group and supplementary groups of its command. Its nice value, CPU affinity,
/// RLIMIT_RTTIME and RLIMIT_NOFILE are those that the Spawner was constructed with. The child closes our descriptors
/// before the exec, so an exec that hangs keeps no lock or socket.
///
/// A text file that the kernel cannot execute, because it has no `#!` line, is run by /bin/sh.
#pragma once

#include <sched.h>
#include <sys/resource.h>
#include <sys/types.h>

#include <atomic>
#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/fd.hpp"
#include "base/script.hpp"
#include "base/system_error.hpp"

namespace sempervivum::base {

/// An environment for execve, built once and used often.
class Environment {
 public:
  Environment() = default;
  Environment(const Environment &) = delete;
  Environment &operator=(const Environment &) = delete;

  /// Copies `entries` ("NAME=value") except the variables in `removed`.
  Environment(char *const *entries, std::span<const std::string_view> removed);

  char *const *pointers() const { return pointers_.data(); }

 private:
  std::vector<std::string> entries_;
  std::vector<char *> pointers_{nullptr};
};

/// Shows the child of a spawn() that has not returned yet to another thread, which can then end a start that hangs.
struct StartingChild {
  /// Signals the child's process group or, if the child has not run yet, the child. The latter needs a pidfd. Returns
  /// false if there is no child to signal.
  bool signal(int number) const;

  /// Is 0 until the child has created its process group.
  std::atomic<pid_t> pid = 0;
  /// The kernel stores it before the child can run.
  std::atomic<int> pidfd = -1;
};

struct SpawnRequest {
  const Command *command = nullptr;
  const Environment *environment = nullptr;
  /// /dev/null, for the standard streams.
  Fd null;
  /// The kernel sends the program SIGALRM after this time, even if the daemon has exited. Zero means no limit.
  std::chrono::seconds time_limit{0};
  bool want_pidfd = true;
  /// May be null.
  StartingChild *starting = nullptr;
  /// If they are open, `input` replaces /dev/null on 0, and `output` on 1 and 2.
  Fd input{};
  Fd output{};
};

struct Spawned {
  pid_t pid = 0;
  /// Not open if it was not requested or the kernel has no pidfds.
  UniqueFd pidfd;
  /// The program is a script without a `#!` line, and `pid` is the shell that runs it.
  bool by_shell = false;
};

/// The scheduling settings and resource limits that a child inherits.
struct InheritedLimits {
  int nice = 0;
  cpu_set_t cpus{};
  rlimit realtime{};
  rlimit open_files{};
};

/// Returns the settings of the calling thread.
InheritedLimits current_limits();

/// Owns the stack that a child uses until its exec, and the limits that it gets. One Spawner starts any number of
/// programs, one at a time.
class Spawner {
 public:
  explicit Spawner(const InheritedLimits &limits = current_limits()) : limits_{limits} {}

  /// Fails with the child's errno if the exec or the change of user and group fails.
  SystemResult<Spawned> spawn(const SpawnRequest &request);

 private:
  struct Unmap {
    void operator()(std::byte *stack) const;
  };

  SystemResult<Spawned> execute(const SpawnRequest &request, const char *path);

  /// Mapped by the first spawn(), so that it takes no memory until a script runs.
  std::unique_ptr<std::byte[], Unmap> stack_;
  InheritedLimits limits_;
  /// Reused from run to run.
  std::vector<char *> argv_;
};

/// Fails if a shortage would keep the dynamic loader from opening or mapping a library. A program reports that only as
/// exit status 127, and dlopen() only as text.
SystemResult<void> probe_for_loading();

/// Closes all descriptors above the standard streams, also between a fork and an exec. Returns false for a shortage.
[[nodiscard]] bool close_other_descriptors();

/// Collects the exit status of a child. Returns nothing if the child is still running.
std::optional<RunResult> reap(pid_t pid);

}  // namespace sempervivum::base
