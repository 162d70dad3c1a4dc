#include "daemon/ctl/hosts/remote_process.hpp"

#include <fcntl.h>
#include <spawn.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <utility>
#include <vector>

#include "base/format.hpp"
#include "base/system_error.hpp"
#include "base/text.hpp"

namespace sempervivum::ctl {
namespace {

/// Returns false if it fails.
bool make_pipe(base::UniqueFd &reader, base::UniqueFd &writer) {
  std::array<int, 2> ends{-1, -1};
  if (pipe2(ends.data(), O_CLOEXEC) != 0) return false;
  reader = base::UniqueFd{ends[0]};
  writer = base::UniqueFd{ends[1]};
  return true;
}

bool make_socket_pair(base::UniqueFd &one, base::UniqueFd &other) {
  std::array<int, 2> ends{-1, -1};
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) return false;
  one = base::UniqueFd{ends[0]};
  other = base::UniqueFd{ends[1]};
  return true;
}

/// The login shell reads this line, and may be fish or tcsh. Everything else reaches /bin/sh by its standard input.
std::string shell_line(RemoteUse use) {
  // sudo's own search path may lack keepalivedctl. If sudo refuses the shell, as_root() asks it for each command.
  constexpr std::string_view root_shell =
      R"sh([ "$(id -u)" = 0 ] || sudo -n /bin/sh -c 'PATH=$PATH:$1; exec /bin/sh' sh "$PATH"; exec /bin/sh)sh";
  return use == RemoteUse::change ? "sh -c " + base::shell_quoted(root_shell) : "sh";
}

std::vector<std::string> words_of(const Host &host, RemoteUse use) {
  if (host.is_local) return {"/bin/sh", "-c", "exec /bin/" + shell_line(use)};
  return {"ssh", "-o", "BatchMode=yes", "-o",           "ServerAliveInterval=2", "-o", "ServerAliveCountMax=4",
          "-T",  "--", host.name,       shell_line(use)};
}

/// `streams` has the new process's ends of the pipes. Returns 0 or an errno.
int spawn(std::vector<std::string> &words, const RemoteProcess &streams, RemoteUse use, pid_t &pid) {
  posix_spawn_file_actions_t files{};
  posix_spawn_file_actions_init(&files);
  posix_spawnattr_t attributes{};
  posix_spawnattr_init(&attributes);
  if (use == RemoteUse::change) posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP);
  posix_spawn_file_actions_adddup2(&files, streams.input.number(), STDIN_FILENO);
  posix_spawn_file_actions_adddup2(&files, streams.output.number(), STDOUT_FILENO);
  posix_spawn_file_actions_adddup2(&files, streams.error.number(), STDERR_FILENO);
  std::vector<char *> argv(words.size() + 1);
  for (std::size_t at = 0; at < words.size(); ++at) argv[at] = words[at].data();
  const int failed = posix_spawnp(&pid, argv.front(), &files, &attributes, argv.data(), environ);
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&files);
  return failed;
}

}  // namespace

std::expected<RemoteProcess, std::string> start_remote_shell(const Host &host, RemoteUse use) {
  auto words = words_of(host, use);
  RemoteProcess ours;
  RemoteProcess theirs;
  const bool has_pipes = make_pipe(ours.output, theirs.output) && make_pipe(ours.error, theirs.error) &&
                         make_socket_pair(theirs.input, ours.input);
  if (const int failed = has_pipes ? spawn(words, theirs, use, ours.pid) : errno; failed != 0)
    return std::unexpected(base::format("cannot run {}: {}", words.front(), base::errno_text(failed)));
  return ours;
}

}  // namespace sempervivum::ctl
