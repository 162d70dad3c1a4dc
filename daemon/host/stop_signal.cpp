#include "daemon/host/stop_signal.hpp"

#include <fmt/format.h>
#include <signal.h>
#include <unistd.h>

#include <string>

#include "base/process_identity.hpp"

namespace sempervivum::daemon {
namespace {

std::string pid_with_name(pid_t pid) {
  const auto name = base::process_name(pid);
  return fmt::format("pid {} ({})", pid, name.empty() ? "already gone" : name);
}

}  // namespace

void log_stop_signal(base::Log log, int number, pid_t sender, uid_t user) {
  if (sender == getpid()) return;
  const auto *name = number == SIGINT ? "SIGINT" : "SIGTERM";
  if (sender == 0) return log.info("Received {} from a terminal, or from outside this pid namespace", name);
  const auto parent = base::parent_process(sender);
  log.info("Received {} from {}, uid {}{}", name, pid_with_name(sender), user,
           parent == 0 ? "" : ", a child of " + pid_with_name(parent));
}

bool is_systemd(pid_t sender) { return base::process_name(sender) == "systemd"; }

bool is_final_stop_announced() {
  sigset_t pending;
  return sigpending(&pending) == 0 && sigismember(&pending, SIGURG) == 1;
}

}  // namespace sempervivum::daemon
