#include "daemon/api/listen.hpp"

#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "base/directory.hpp"
#include "base/paths.hpp"
#include "daemon/options/socket_paths.hpp"

namespace sempervivum::daemon {
namespace {

constexpr int backlog = 64;

base::SystemError error(const std::string &path, int code) { return {code, "listen at " + path}; }

/// A filter of system calls may forbid chown, so it is called only if the group differs.
bool set_socket_access(const std::string &path, const SocketSpec &spec) {
  struct stat info{};
  const bool has_group =
      spec.group == static_cast<gid_t>(-1) || (stat(path.c_str(), &info) == 0 && info.st_gid == spec.group);
  if (!has_group && chown(path.c_str(), static_cast<uid_t>(-1), spec.group) != 0) return false;
  return chmod(path.c_str(), spec.mode) == 0;
}

/// Returns 0 if the file does not exist.
ino_t inode_at(const std::string &path) {
  struct stat info{};
  return lstat(path.c_str(), &info) == 0 ? info.st_ino : 0;
}

}  // namespace

bool is_free_for_socket(const std::string &path) {
  struct stat info{};
  return stat(path.c_str(), &info) != 0 || S_ISSOCK(info.st_mode);
}

base::SystemResult<base::UniqueFd> listen_at(const SocketSpec &spec) {
  const auto &path = spec.path;
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (!is_free_for_socket(path)) return std::unexpected(error(path, EEXIST));
  if (const auto created = base::create_directory_of(path); !created) return std::unexpected(created.error());
  // Bind to a temporary name and rename it after listen(), so that no client is refused in between.
  const auto temporary = path.substr(0, path.rfind('/') + 1) + bound_socket_name(getpid());
  const base::SocketPath bound_path{temporary};
  if (!bound_path.fits() || !base::SocketPath{path}.fits()) return std::unexpected(error(path, ENAMETOOLONG));
  std::memcpy(address.sun_path, bound_path.text().c_str(), bound_path.text().size());
  base::UniqueFd socket{::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)};
  if (!socket) return std::unexpected(error(path, errno));
  if (is_free_for_socket(temporary)) unlink(temporary.c_str());
  const bool bound = bind(socket.number(), reinterpret_cast<const sockaddr *>(&address), sizeof address) == 0;
  if (bound && set_socket_access(temporary, spec) && listen(socket.number(), backlog) == 0 &&
      rename(temporary.c_str(), path.c_str()) == 0)
    return socket;
  const int code = errno;
  if (bound) unlink(temporary.c_str());
  return std::unexpected(error(path, code));
}

SocketFile::SocketFile(std::string path) : path_{std::move(path)}, file_{inode_at(path_)}, owner_{getpid()} {}

SocketFile::SocketFile(SocketFile &&other) noexcept
    : path_{std::move(other.path_)}, file_{std::exchange(other.file_, 0)}, owner_{other.owner_} {}

SocketFile &SocketFile::operator=(SocketFile &&other) noexcept {
  std::swap(path_, other.path_);
  std::swap(file_, other.file_);
  std::swap(owner_, other.owner_);
  return *this;
}

SocketFile::~SocketFile() {
  if (file_ != 0 && owner_ == getpid() && inode_at(path_) == file_) unlink(path_.c_str());
}

}  // namespace sempervivum::daemon
