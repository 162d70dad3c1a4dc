#include "daemon/ctl/common/daemons.hpp"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <set>
#include <system_error>

#include "base/command_line.hpp"
#include "base/format.hpp"
#include "base/process_identity.hpp"
#include "base/text.hpp"
#include "daemon/options/options.hpp"

namespace sempervivum::ctl {
namespace {

namespace fs = std::filesystem;
using daemon::SocketPaths;

/// Returns nothing for a directory that cannot be read.
std::vector<fs::path> entries_of(const fs::path &directory) {
  std::vector<fs::path> entries;
  std::error_code error;
  for (fs::directory_iterator at{directory, error}; !error && at != fs::directory_iterator{}; at.increment(error))
    entries.push_back(at->path());
  return entries;
}

bool path_exists(const std::string &path) {
  std::error_code ignored;
  return fs::exists(path, ignored);
}

/// Returns the pid in a pid file if that process is a keepalived, otherwise 0.
pid_t keepalived_in(const fs::path &pid_file) {
  std::error_code ignored;
  // Opening a FIFO would block.
  if (!fs::is_regular_file(pid_file, ignored)) return 0;
  pid_t pid = 0;
  std::ifstream{pid_file} >> pid;
  return base::is_keepalived(pid) ? pid : 0;
}

/// Returns an empty path if permission is denied.
fs::path proc_link(std::string_view process, std::string_view name) {
  std::error_code ignored;
  return fs::read_symlink(base::format("/proc/{}/{}", process, name), ignored);
}

/// The keepalived processes that are not children of another one.
std::vector<pid_t> keepalived_parents() {
  std::vector<pid_t> parents;
  for (const auto &entry : entries_of("/proc")) {
    const auto pid = static_cast<pid_t>(std::strtol(entry.filename().c_str(), nullptr, 10));
    if (base::is_keepalived(pid) && !base::is_keepalived(base::parent_process(pid))) parents.push_back(pid);
  }
  return parents;
}

/// The pid file of the system's daemon with use_pid_dir.
std::string pid_dir_path() { return daemon::pid_path_in_directory("keepalived", {}, {}); }

/// Returns the path that a daemon's -p means. A daemon in the background has left the directory of its start, but its
/// sockets are beside its pid file, and every user may read their addresses. keepalived has no sockets.
fs::path locate_pid_file(pid_t process, const fs::path &given) {
  if (given.is_absolute()) return given;
  const auto suffix = "/" + daemon::bound_socket_name(process);
  std::ifstream sockets{base::format("/proc/{}/net/unix", process)};
  for (std::string line; std::getline(sockets, line);) {
    if (!line.ends_with(suffix)) continue;
    auto file = fs::path{line.substr(line.find('/'))}.replace_filename(given.filename());
    if (keepalived_in(file) == process) return file;
  }
  return proc_link(std::to_string(process), "cwd") / given;
}

/// Returns the pid files that `instance`, `net_namespace` and `use_pid_dir` can produce, and those given with -p.
std::set<std::string> possible_pid_files() {
  std::set<std::string> files{daemon::system_pid_path()};
  const auto add_parent = [&](const fs::path &file) {
    if (file.filename().string().starts_with("keepalived") && file.extension() == ".pid") files.insert(file.string());
  };
  for (const auto &entry : entries_of(fs::path{pid_dir_path()}.parent_path())) {
    add_parent(entry);
    std::ranges::for_each(entries_of(entry), add_parent);
  }
  for (const auto pid : keepalived_parents())
    if (const auto file = pid_file_option(command_line_of(pid)); !file.empty())
      files.insert(locate_pid_file(pid, file));
  return files;
}

SocketPaths sockets_of(const std::string &pid_file, pid_t pid) {
  const bool is_system = pid_file == daemon::system_pid_path() ||
                         (pid_file == pid_dir_path() && pid_file_option(command_line_of(pid)).empty());
  return is_system ? daemon::system_sockets() : daemon::sockets_beside(pid_file);
}

/// The sockets to use without -s.
SocketPaths auto_detected_sockets() {
  // The usual case needs no search.
  if (keepalived_in(daemon::system_pid_path()) != 0 && path_exists(daemon::system_sockets().control))
    return daemon::system_sockets();
  const auto daemons = running_daemons();
  return daemons.size() == 1 ? daemons.front().sockets : daemon::system_sockets();
}

std::string replace_suffix(const std::string &path, std::string_view end, std::string_view replacement) {
  return path.ends_with(end) ? path.substr(0, path.size() - end.size()).append(replacement) : path;
}

}  // namespace

std::vector<std::string> command_line_of(pid_t process) {
  const auto text = base::read_proc(std::to_string(process), "cmdline");
  std::vector<std::string> words;
  for (std::string_view rest = text; !rest.empty();) words.emplace_back(base::take_field(rest, '\0'));
  return words;
}

std::string program_of(pid_t process) {
  if (const auto program = proc_link(std::to_string(process), "exe"); !program.empty()) return program;
  const auto words = command_line_of(process);
  if (words.empty() || words.front().starts_with('.')) return {};
  // An absolute name replaces the directory.
  for (const auto *directory : {"/usr/local/sbin", "/usr/sbin"})
    if (const auto program = fs::path{directory} / words.front(); path_exists(program)) return program;
  return {};
}

std::vector<char *> argv_of(std::vector<std::string> &words) {
  std::vector<char *> argv;
  argv.reserve(words.size());
  for (auto &word : words) argv.push_back(word.data());
  return argv;
}

// parse_options() would stop at an unknown option, which the daemon of another release may have.
std::string pid_file_option(std::vector<std::string> words) {
  if (words.empty()) return {};
  std::string file;
  for (const auto &given : daemon::read_options(argv_of(words)).options)
    if (given.row && daemon::option_table()[*given.row].letter == 'p') file = given.value;
  return file;
}

std::vector<RunningDaemon> running_daemons() {
  std::vector<RunningDaemon> daemons;
  for (const auto &file : possible_pid_files()) {
    const auto pid = keepalived_in(file);
    // /var/run is a link to /run, so one file can have two names.
    const bool known = std::ranges::find(daemons, pid, &RunningDaemon::pid) != daemons.end();
    if (pid != 0 && !known && !base::is_keepalived(base::parent_process(pid)))
      daemons.push_back({pid, sockets_of(file, pid)});
  }
  return daemons;
}

std::vector<RunningDaemon> all_daemons() {
  auto daemons = running_daemons();
  const auto ours = proc_link("self", "ns/net");
  for (const auto pid : keepalived_parents())
    if (std::ranges::find(daemons, pid, &RunningDaemon::pid) == daemons.end() && !ours.empty() &&
        proc_link(std::to_string(pid), "ns/net") == ours)
      daemons.push_back({pid, {}});
  return daemons;
}

pid_t daemon_pid_for(const std::string &socket) {
  const auto control = control_socket(socket);
  for (const auto &one : running_daemons())
    if (one.sockets.control == control) return one.pid;
  // The socket may be named by another path than the daemon's own.
  return keepalived_in(replace_suffix(control, ".control.sock", ".pid"));
}

std::string status_socket(const std::string &given) {
  if (given.empty()) return auto_detected_sockets().status;
  return replace_suffix(replace_suffix(given, "/control.sock", "/status.sock"), ".control.sock", ".sock");
}

std::string control_socket(const std::string &given) {
  if (given.empty()) return auto_detected_sockets().control;
  if (given.ends_with("control.sock")) return given;
  const auto beside = replace_suffix(given, "/status.sock", "/control.sock");
  return beside != given ? beside : replace_suffix(given, ".sock", ".control.sock");
}

std::string daemon_list(std::span<const RunningDaemon> daemons) {
  std::string lines;
  for (const auto &[pid, sockets] : daemons)
    lines += sockets.status.empty() ? base::format("\n  pid {}, whose pid file is not known", pid)
                                    : base::format("\n  -s {} (pid {})", sockets.status, pid);
  return lines;
}

}  // namespace sempervivum::ctl
