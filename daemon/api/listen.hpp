/// Listening Unix sockets with a path in the file system.
#pragma once

#include <sys/types.h>

#include <string>

#include "base/fd.hpp"
#include "base/system_error.hpp"

namespace sempervivum::daemon {

struct SocketSpec {
  /// Empty if the socket is disabled.
  std::string path;
  mode_t mode = 0600;
  /// -1 keeps the group of the process.
  gid_t group = static_cast<gid_t>(-1);
};

/// Returns whether `path` leads to no file or to a socket. Any other file is somebody else's.
bool is_free_for_socket(const std::string &path);

/// Listens on the path with the given mode and group, and replaces an existing socket. Creates a missing directory with
/// mode 0755. Fails with ENAMETOOLONG if the name does not fit, and with EEXIST if another kind of file is there.
base::SystemResult<base::UniqueFd> listen_at(const SocketSpec &spec);

/// Removes a socket's file on destruction, unless another file has replaced it or the destructor runs in a forked
/// child.
class SocketFile {
 public:
  SocketFile() = default;
  explicit SocketFile(std::string path);
  SocketFile(const SocketFile &) = delete;
  SocketFile &operator=(const SocketFile &) = delete;
  SocketFile(SocketFile &&other) noexcept;
  SocketFile &operator=(SocketFile &&other) noexcept;
  ~SocketFile();

 private:
  std::string path_;
  ino_t file_ = 0;
  pid_t owner_ = 0;
};

}  // namespace sempervivum::daemon
