#include "vrrp/track/process_match.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <memory>
#include <string_view>
#include <utility>

#include "base/denial.hpp"
#include "base/fd.hpp"
#include "base/format.hpp"
#include "base/shortage.hpp"
#include "base/text.hpp"

namespace sempervivum::vrrp {

namespace {

using parser::ParamMatch;

constexpr std::size_t max_process_name = 15;

std::string_view last_part(std::string_view path) { return path.substr(path.rfind('/') + 1); }

/// Removes the first argument from a command line and returns it.
std::string_view take_word(std::string_view &line) {
  const auto end = std::min(line.find('\0'), line.size());
  const auto word = line.substr(0, end);
  line.remove_prefix(std::min(end + 1, line.size()));
  return word;
}

bool same(ParamMatch match, bool last, std::string_view wanted, std::string_view found) {
  return match == ParamMatch::initial && last ? found.starts_with(wanted) : found == wanted;
}

bool parameters_match(const ProcessPlan &plan, std::string_view rest) {
  for (std::size_t at = 1; at < plan.command.size(); ++at) {
    if (rest.empty()) return false;
    const bool last = at + 1 == plan.command.size();
    if (!same(*plan.parameters, last, plan.command[at], take_word(rest))) return false;
  }
  return *plan.parameters != ParamMatch::exact || rest.empty();
}

bool is_enough(const ProcessPlan &plan, unsigned count) { return plan.min_count <= count && count <= plan.max_count; }

/// Only this many bytes of a command line are compared.
constexpr std::size_t max_proc_read = 16384;

/// Returns whether an error says nothing about the process. Any other error means that the process has exited.
bool is_proc_failure(int code) { return base::is_shortage(code) || base::is_denial(code); }

auto proc_failure(const char *path) { return std::unexpected(base::SystemError{errno, std::string{"read "} + path}); }

base::SystemResult<std::string> contents(pid_t process, const char *leaf) {
  const auto path = base::format("/proc/{}/{}", process, leaf);
  const base::UniqueFd file{open(path.c_str(), O_RDONLY | O_CLOEXEC)};
  if (!file && is_proc_failure(errno)) return proc_failure(path.c_str());
  std::string text(max_proc_read, '\0');
  std::size_t filled = 0;
  while (filled < text.size()) {
    const auto size = read(file.number(), text.data() + filled, text.size() - filled);
    if (size < 0 && is_proc_failure(errno)) return proc_failure(path.c_str());
    if (size <= 0) break;
    filled += static_cast<std::size_t>(size);
  }
  text.resize(filled);
  return text;
}

}  // namespace

bool matches(const ProcessPlan &plan, const ListedProcess &process) {
  const std::string_view program = plan.command.front();
  if (!plan.full_command) return last_part(program).substr(0, max_process_name) == process.name;
  std::string_view rest = process.command_line;
  if (rest.empty() || take_word(rest) != program) return false;
  return !plan.parameters || parameters_match(plan, rest);
}

Quorum::Quorum(const ProcessPlan &plan, unsigned count) : count_{count}, good_{is_enough(plan, count)} {}

bool Quorum::set_count(const ProcessPlan &plan, unsigned count, base::Instant now) {
  count_ = count;
  const bool good = is_enough(plan, count);
  return good_.observe(good, good ? plan.fork_delay : plan.terminate_delay, now);
}

base::SystemResult<std::vector<pid_t>> list_processes() {
  std::vector<pid_t> processes;
  const std::unique_ptr<DIR, int (*)(DIR *)> directory{opendir("/proc"), closedir};
  while (directory) {
    errno = 0;
    const auto *entry = readdir(directory.get());
    if (entry == nullptr) break;
    if (const auto process = base::parse_number<pid_t>(entry->d_name)) processes.push_back(*process);
  }
  if (is_proc_failure(errno)) return proc_failure("/proc");
  return processes;
}

// /proc/PID/stat begins with "PID (NAME) STATE"; the name may contain brackets.
base::SystemResult<std::optional<ListedProcess>> read_process(pid_t process, bool with_command_line) {
  const auto text = contents(process, "stat");
  if (!text) return std::unexpected(text.error());
  const auto &stat = *text;
  const auto open = stat.find('(');
  const auto close = stat.rfind(')');
  if (open == std::string::npos || close == std::string::npos || close + 2 >= stat.size()) return std::nullopt;
  const char state = stat[close + 2];
  if (state == 'Z' || state == 'X') return std::nullopt;
  auto command_line = with_command_line ? contents(process, "cmdline") : std::string{};
  if (!command_line) return std::unexpected(command_line.error());
  return ListedProcess{stat.substr(open + 1, close - open - 1), std::move(*command_line)};
}

}  // namespace sempervivum::vrrp
