#include "daemon/host/left_programs.hpp"

#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <ctime>
#include <set>
#include <sstream>
#include <vector>

#include "base/format.hpp"
#include "base/process_identity.hpp"
#include "base/text.hpp"
#include "base/whole_file.hpp"
#include "daemon/host/stop_signal.hpp"
#include "vrrp/track/process_match.hpp"

namespace sempervivum::daemon {
namespace {

/// The signals of the unit's RestartForceExitStatus.
constexpr std::array<std::string_view, 5> crash_signal_names{"ABRT", "BUS", "FPE", "ILL", "SEGV"};
constexpr timespec exit_poll_interval{.tv_sec = 0, .tv_nsec = 20'000'000};

std::string variable_or_empty(const char *name) {
  const char *value = std::getenv(name);
  return value == nullptr ? "" : value;
}

bool sets_kill_mode(const std::string &drop_in) {
  std::istringstream lines{base::read_file(drop_in).value_or("")};
  for (std::string line; std::getline(lines, line);)
    if (base::trimmed(line, " \t").starts_with("KillMode")) return true;
  return false;
}

/// See the table of Restart in systemd.service(5).
bool restarts_by_itself(const ServiceEnding &ending) {
  if (ending.restart == "always" || std::ranges::contains(crash_signal_names, ending.exit_status)) return true;
  if (ending.result == "success") return ending.restart == "on-success";
  if (ending.restart == "on-abort") return ending.result == "signal" || ending.result == "core-dump";
  if (ending.restart == "on-watchdog") return ending.result == "watchdog";
  return ending.restart == "on-failure" || (ending.restart == "on-abnormal" && ending.result != "exit-code");
}

/// A process that has exited stays in its group until it is reaped.
bool is_living_member(pid_t pid, const std::string &group) {
  const auto number = std::to_string(pid);
  const auto groups = "\n" + base::read_proc(number, "cgroup");
  if (!groups.contains("\n" + group + "\n") && !groups.contains("\n" + group + "/")) return false;
  return !base::read_proc(number, "status").contains("\nState:\tZ");
}

/// The caller counts as a process of the daemon too.
bool belongs_to_daemon(pid_t pid, const std::string &group) {
  for (; pid > 0 && is_living_member(pid, group); pid = base::parent_process(pid))
    if (pid == getpid() || base::is_keepalived(pid)) return true;
  return false;
}

/// Returns the programs that the caller may signal.
std::vector<pid_t> find_left_programs(const std::string &group) {
  auto found = vrrp::list_processes().value_or(std::vector<pid_t>{});
  std::erase_if(found, [&group](pid_t pid) {
    return !is_living_member(pid, group) || belongs_to_daemon(pid, group) || kill(pid, 0) != 0;
  });
  return found;
}

/// Repeats the search until it finds nothing new, because a program may fork meanwhile.
void signal_left_programs(const std::string &group, int number, base::Log log) {
  std::set<pid_t> signalled;
  for (bool has_found = true; has_found;) {
    has_found = false;
    for (const auto pid : find_left_programs(group)) {
      if (!signalled.insert(pid).second) continue;
      has_found = true;
      log.info("{} {}, which a script has left", number == SIGKILL ? "Killing" : "Ending", pid_with_name(pid));
      kill(pid, number);
      kill(pid, SIGCONT);
    }
  }
}

/// Returns false if SIGTERM arrives first. A program may start others while it ends.
bool await_left_programs(const std::string &group) {
  sigset_t timeout_signal;
  sigemptyset(&timeout_signal);
  sigaddset(&timeout_signal, SIGTERM);
  for (auto left = find_left_programs(group); !left.empty(); left = find_left_programs(group))
    while (is_living_member(left.front(), group))
      if (sigtimedwait(&timeout_signal, nullptr, &exit_poll_interval) == SIGTERM) return false;
  return true;
}

}  // namespace

ServiceEnding read_service_ending(std::string_view jobs, std::string_view properties) {
  ServiceEnding ending{.result = variable_or_empty("SERVICE_RESULT"), .exit_status = variable_or_empty("EXIT_STATUS")};
  std::istringstream job{std::string{jobs}};
  unsigned number = 0;
  if (std::string unit, type, state; job >> number >> unit >> type >> state) ending.job = type + " " + state;
  while (!properties.empty()) {
    auto value = base::take_field(properties, '\n');
    const auto name = base::take_field(value, '=');
    if (name == "Restart") ending.restart = value;
    while (name == "DropInPaths" && !value.empty())
      if (sets_kill_mode(std::string{base::take_field(value, ' ')})) ending.has_own_kill_mode = true;
  }
  return ending;
}

// A start job that runs is the one that has just failed.
bool should_end_programs(const ServiceEnding &ending) {
  if (ending.has_own_kill_mode || ending.job.starts_with("restart ") || ending.job == "start waiting") return false;
  return ending.job.starts_with("stop ") || !restarts_by_itself(ending);
}

std::optional<std::string> control_group_of(std::string_view control_groups, std::string_view unit) {
  std::optional<std::string> group;
  while (!control_groups.empty()) {
    const auto line = base::format("{}/", base::take_field(control_groups, '\n'));
    const auto at = line.rfind(base::format("/{}/", unit));
    if (at != std::string::npos) group = line.substr(0, at + 1 + unit.size());
  }
  return group;
}

void end_left_programs(const std::string &unit, base::Log log) {
  const auto group = control_group_of(base::read_proc("self", "cgroup"), unit);
  if (!group) return log.warning("No program is ended, because this process does not belong to {}", unit);
  signal_left_programs(*group, SIGTERM, log);
  if (!await_left_programs(*group)) signal_left_programs(*group, SIGKILL, log);
}

}  // namespace sempervivum::daemon
