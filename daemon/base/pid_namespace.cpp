#include "base/pid_namespace.hpp"

#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>

namespace sempervivum::base {
namespace {

/// The inode number of the initial pid namespace (linux/proc_ns.h).
constexpr ino_t host_pid_namespace = 0xEFFFFFFC;

void exit_as_signalled(int number) { _exit(128 + number); }

}  // namespace

SystemResult<bool> is_in_host_pid_namespace() {
  struct stat facts{};
  if (stat("/proc/self/ns/pid", &facts) != 0) return std::unexpected(SystemError{errno, "inspect the PID namespace"});
  return facts.st_ino == host_pid_namespace;
}

void end_at_stop_signals() {
  if (getpid() != 1) return;
  for (const auto number : {SIGTERM, SIGINT}) signal(number, exit_as_signalled);
}

}  // namespace sempervivum::base
