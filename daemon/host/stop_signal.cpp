#include "daemon/host/stop_signal.hpp"

#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <vector>

#include "base/format.hpp"
#include "base/process_identity.hpp"
#include "base/text.hpp"
#include "base/whole_file.hpp"
#include "vrrp/track/process_match.hpp"

namespace sempervivum::daemon {
namespace {

/// The process of a script has the name of its file, so the last one is the init script.
constexpr std::array<std::string_view, 3> service_commands{"systemctl", "service", "keepalived"};
/// Pids are used again, so the parents that are read one by one could form a circle.
constexpr std::size_t max_ancestors = 64;

bool is_service_command(std::string_view name) { return std::ranges::contains(service_commands, name); }

bool names_own_service(std::string_view word, std::string_view control_groups) {
  constexpr std::string_view suffix = ".service";
  word.remove_prefix(word.rfind('/') + 1);
  if (word.ends_with(suffix)) word.remove_suffix(suffix.size());
  return word == "keepalived" || control_groups.contains(base::format("/{}{}\n", word, suffix));
}

/// Returns the processes from a child of this one down to `process`, or none if `process` is no descendant.
/// The parent is a subreaper, so a command that a script has left in the background is a descendant too.
std::vector<pid_t> line_of_descent(pid_t process) {
  std::vector<pid_t> line;
  for (; line.size() < max_ancestors && process > 0; process = base::parent_process(process)) {
    if (process == getpid()) return {line.rbegin(), line.rend()};
    line.push_back(process);
  }
  return {};
}

/// Returns the first process below the daemon's own ones on the way to `process`.
std::optional<pid_t> script_of(pid_t process) {
  for (const auto descendant : line_of_descent(process))
    if (!base::is_keepalived(descendant)) return descendant;
  return std::nullopt;
}

/// Reading the command line of a process may block, so it is read only for the daemon's own descendants.
std::optional<pid_t> script_with_stop_command(pid_t pid, std::string_view control_groups) {
  const auto named = vrrp::read_process(pid, false).value_or(std::nullopt);
  if (!named || !is_service_command(named->name)) return std::nullopt;
  const auto script = script_of(pid);
  if (!script) return std::nullopt;
  const auto whole = vrrp::read_process(pid, true).value_or(std::nullopt);
  return whole && is_stop_command(whole->name, whole->command_line, control_groups) ? script : std::nullopt;
}

}  // namespace

std::string pid_with_name(pid_t pid) {
  const auto name = base::process_name(pid);
  return base::format("pid {} ({})", pid, name.empty() ? "already gone" : name);
}

void log_stop_signal(base::Log log, int number, pid_t sender, uid_t user) {
  if (sender == getpid()) return;
  const auto *name = number == SIGINT ? "SIGINT" : "SIGTERM";
  if (sender == 0) return log.info("Received {} from a terminal, or from outside this pid namespace", name);
  const auto parent = base::parent_process(sender);
  log.info("Received {} from {}, uid {}{}", name, pid_with_name(sender), user,
           parent == 0 ? "" : ", a child of " + pid_with_name(parent));
}

bool is_stop_command(std::string_view name, std::string_view command_line, std::string_view control_groups) {
  bool has_action = false;
  bool has_service = false;
  while (!command_line.empty()) {
    const auto word = base::take_field(command_line, '\0');
    // systemctl also has try-restart, condrestart and reload-or-restart.
    has_action = has_action || word == "stop" || word.ends_with("restart");
    has_service = has_service || names_own_service(word, control_groups);
  }
  return is_service_command(name) && has_action && has_service;
}

std::optional<pid_t> script_behind_stop(pid_t sender) {
  if (const auto script = script_of(sender)) return script;
  const auto control_groups = base::read_file("/proc/self/cgroup").value_or("");
  for (const auto pid : vrrp::list_processes().value_or(std::vector<pid_t>{}))
    if (const auto script = script_with_stop_command(pid, control_groups)) return script;
  return std::nullopt;
}

bool is_systemd(pid_t sender) { return base::process_name(sender) == "systemd"; }

bool is_final_stop_announced() {
  sigset_t pending;
  return sigpending(&pending) == 0 && sigismember(&pending, SIGURG) == 1;
}

}  // namespace sempervivum::daemon
