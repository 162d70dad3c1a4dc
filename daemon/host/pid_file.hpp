/// Pid files. Each holds a decimal pid and a newline, and has mode 0644 regardless of the umask.
///
/// The file is locked while its PidFile exists, and the destructor removes it. Only the process that wrote the file
/// does so: a forked child can destroy its copy without affecting the file.
#pragma once

#include <sys/types.h>
#include <unistd.h>

#include <chrono>
#include <functional>
#include <optional>
#include <string>

#include "base/fd.hpp"
#include "base/system_error.hpp"

namespace sempervivum::daemon {

class PidFile {
 public:
  /// Names no file.
  PidFile() = default;
  PidFile(PidFile &&other) noexcept;
  PidFile &operator=(PidFile &&other) noexcept;
  PidFile(const PidFile &) = delete;
  PidFile &operator=(const PidFile &) = delete;
  ~PidFile() { remove(); }

  /// Writes the pid, replacing an older one. Fails with EWOULDBLOCK if another process holds the lock. Creates missing
  /// directories (0755). The path has to pass check_pid_file().
  static base::SystemResult<PidFile> write(const std::string &path, pid_t pid = getpid());
  /// The two steps of write(), for a caller that keeps the lock even if the disk is full.
  static base::SystemResult<PidFile> lock(const std::string &path);
  base::SystemResult<void> write_pid(pid_t pid = getpid()) const;
  /// Empties the file, which stays in place and locked.
  void withdraw_pid() const;
  /// Releases the lock for the duration of `work`, so that the file looks like one of keepalived.
  void while_unlocked(const std::function<void()> &work) const;
  /// Returns a PidFile that only records the path, for a file that could not be written.
  static PidFile missing(std::string path) { return PidFile{std::move(path), {}, 0}; }
  const std::string &path() const { return path_; }

 private:
  PidFile(std::string path, base::UniqueFd file, pid_t writer);
  void remove() noexcept;

  std::string path_;
  base::UniqueFd file_;
  pid_t writer_ = 0;
};

/// Fails with EEXIST if a file is at `path` that is no pid file. A pid file is a regular file whose name ends in .pid,
/// or that holds nothing but a number.
base::SystemResult<void> check_pid_file(const std::string &path);

/// Waits until the process that holds the lock on `path`, if any, has exited. After `limit` it counts as hung and is
/// killed, unless it is the child of a running daemon. Returns the pid if it was killed. This blocks, so call it before
/// the protocol starts.
std::optional<pid_t> wait_for_predecessor(const std::string &path, std::chrono::milliseconds limit);

/// Writes the caller's pid to an existing file that names no running daemon, although another process has its lock.
void offer_pid(const std::string &path);

/// Removes the file if it names that process.
void remove_pid_file_of(pid_t pid, const std::string &path);

/// Removes a pid file that names no running daemon.
void remove_stale_pid_file(const std::string &path);

/// Returns whether a process holds the lock. keepalived takes none of this kind.
bool is_locked(const std::string &path);

/// Returns whether the pid file at `path` names a running keepalived or Sempervivum process other than this one and
/// `except`.
bool is_running(const std::string &path, pid_t except = 0);

/// Returns whether the pid file at `path` names a child of a running daemon, and not one whose parent has died.
bool is_child_of_running_daemon(const std::string &path);

}  // namespace sempervivum::daemon
