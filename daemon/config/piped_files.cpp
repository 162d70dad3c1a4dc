#include "daemon/config/piped_files.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>

#include "base/fd.hpp"
#include "base/whole_file.hpp"

namespace sempervivum::daemon {
namespace {

using parser::FileFailure;
using PipeText = std::expected<std::string, FileFailure>;

PipeText unreadable_pipe(int error) { return std::unexpected(FileFailure{FileFailure::Kind::unreadable, error}); }

PipeText read_to_end(base::Fd pipe) {
  std::string text;
  std::array<char, 16384> buffer{};
  while (text.size() <= parser::DiskFiles::limit) {
    // An inherited descriptor may be non-blocking.
    pollfd source{pipe.number(), POLLIN, 0};
    const auto got = poll(&source, 1, -1) < 0 ? -1 : ::read(pipe.number(), buffer.data(), buffer.size());
    if (got < 0 && errno != EINTR && errno != EAGAIN) return unreadable_pipe(errno);
    if (got == 0) return text.empty() ? unreadable_pipe(ENODATA) : text;
    if (got > 0) text.append(buffer.data(), static_cast<std::size_t>(got));
  }
  return std::unexpected(FileFailure{FileFailure::Kind::too_large, 0});
}

bool is_standard_input(const struct stat &file) {
  struct stat input{};
  return fstat(STDIN_FILENO, &input) == 0 && input.st_dev == file.st_dev && input.st_ino == file.st_ino;
}

/// Standard input is not opened again, which fails for a socket and for the pipe of another user.
PipeText read_pipe(const std::string &path, const struct stat &file) {
  if (is_standard_input(file)) return read_to_end(base::Fd{STDIN_FILENO});
  const base::UniqueFd pipe{open(path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC)};
  return pipe ? read_to_end(pipe.borrow()) : unreadable_pipe(errno);
}

}  // namespace

void PipedFiles::add(const std::string &path) {
  struct stat file{};
  if (texts_.contains(path)) return;
  if (path == "-") {
    texts_.emplace(path, read_to_end(base::Fd{STDIN_FILENO}));
    return;
  }
  if (stat(path.c_str(), &file) != 0) return;
  if (S_ISFIFO(file.st_mode) || (S_ISSOCK(file.st_mode) && is_standard_input(file)))
    texts_.emplace(path, read_pipe(path, file));
}

void PipedFiles::add_executable(const std::string &path) {
  struct stat file{};
  if (stat(path.c_str(), &file) != 0 || !S_ISREG(file.st_mode) || (file.st_mode & (S_IXUSR | S_IXGRP | S_IXOTH)) == 0)
    return;
  const auto text = base::read_file(path);
  texts_.emplace(path, text ? PipeText{*text} : unreadable_pipe(text.error().code));
}

std::expected<std::string, parser::FileFailure> PipedFiles::read(const std::string &path) {
  const auto pipe = texts_.find(path);
  return pipe == texts_.end() ? disk_.read(path) : pipe->second;
}

}  // namespace sempervivum::daemon
