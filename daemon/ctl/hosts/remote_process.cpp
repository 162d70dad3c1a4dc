#include "daemon/ctl/hosts/remote_process.hpp"

#include <fcntl.h>
#include <spawn.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <utility>
#include <vector>

#include "base/format.hpp"
#include "base/system_error.hpp"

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

std::vector<std::string> words_of(const RemoteCommand &command, RemoteUse use) {
  if (command.host.is_local) return {"/bin/sh", "-c", command.line};
  std::vector<std::string> words{"ssh", "-o", "BatchMode=yes"};
  if (use == RemoteUse::session)
    words.insert(words.end(), {"-o", "ServerAliveInterval=2", "-o", "ServerAliveCountMax=4"});
  words.insert(words.end(), {"-T", "--", command.host.name, command.line});
  return words;
}

/// `streams` has the new process's ends of the pipes. Returns 0 or an errno.
int spawn(std::vector<std::string> &words, const RemoteProcess &streams, RemoteUse use, pid_t &pid) {
  posix_spawn_file_actions_t files{};
  posix_spawn_file_actions_init(&files);
  posix_spawnattr_t attributes{};
  posix_spawnattr_init(&attributes);
  if (use == RemoteUse::session) {
    posix_spawn_file_actions_adddup2(&files, streams.input.number(), STDIN_FILENO);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP);
  } else {
    posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
  }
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

std::expected<RemoteProcess, std::string> start_remote(const RemoteCommand &command, RemoteUse use) {
  auto words = words_of(command, use);
  RemoteProcess ours;
  RemoteProcess theirs;
  const bool has_pipes = make_pipe(ours.output, theirs.output) && make_pipe(ours.error, theirs.error) &&
                         (use != RemoteUse::session || make_pipe(theirs.input, ours.input));
  if (const int failed = has_pipes ? spawn(words, theirs, use, ours.pid) : errno; failed != 0)
    return std::unexpected(base::format("cannot run {}: {}", words.front(), base::errno_text(failed)));
  return ours;
}

}  // namespace sempervivum::ctl
