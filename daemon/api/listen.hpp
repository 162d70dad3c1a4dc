/// Unix sockets that others find by their path.
#pragma once

#include <sys/types.h>

#include <string>

#include "base/expected.hpp"
#include "base/fd.hpp"

namespace sempervivum::daemon {

struct SocketPlace {
  /// Empty: there is to be none.
  std::string path;
  mode_t mode = 0600;
  /// -1: as the process has it.
  gid_t group = static_cast<gid_t>(-1);
};

/// Listens, in place of an older socket there, for whom mode and group allow it. Makes the
/// folder (0755) where it is missing. Fails with ENAMETOOLONG above 107 bytes.
base::SystemResult<base::UniqueFd> listen_at(const SocketPlace &place);

/// The file of a socket of ours, which goes with it, unless another's has taken its place
/// by then or a fork of ours ends.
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
