#include "daemon/parent/child_supervision.hpp"

#include <string.h>
#include <sys/wait.h>

#include <algorithm>

#include "base/format.hpp"
#include "daemon/log/messages.hpp"
#include "daemon/options/exit_code.hpp"

namespace sempervivum::daemon {
namespace {

constexpr std::chrono::seconds max_respawn_delay{60};
constexpr std::chrono::seconds healthy_lifetime{60};

/// Returns keepalived's name for an exit status that a restart cannot fix, or an empty string.
std::string_view permanent_name(int status) {
  switch (status) {
    case exit_fatal: return "FATAL";
    case exit_config: return "CONFIG";
    case exit_permission: return "missing permission";
    default: return {};
  }
}

}  // namespace

std::chrono::seconds RespawnDelay::next(base::Duration lifetime) {
  if (lifetime >= healthy_lifetime) delay_ = {};
  const auto delay = delay_;
  delay_ = std::clamp(delay_ * 2, std::chrono::seconds{1}, max_respawn_delay);
  return delay;
}

ChildDeath classify_exit(int pid, int wait_status) {
  if (WIFSIGNALED(wait_status)) {
    const int number = WTERMSIG(wait_status);
    return {base::format(messages::child_killed, pid, number, strsignal(number)), 0};
  }
  const int status = WEXITSTATUS(wait_status);
  if (status == exit_ok) return {};
  if (const auto name = permanent_name(status); !name.empty())
    return {base::format(messages::child_permanent, pid, name), status};
  return {base::format(messages::child_ended, pid, status), 0, status == exit_shortage};
}

Heartbeat::Action Heartbeat::beat() {
  if (unanswered_beats_ == beats_per_timeout) return Action::end;
  return ++unanswered_beats_ == 1 ? Action::send_request : Action::nothing;
}

}  // namespace sempervivum::daemon
