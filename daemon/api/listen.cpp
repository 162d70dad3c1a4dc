#include "daemon/api/listen.hpp"

#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <utility>

namespace sempervivum::daemon {
namespace {

constexpr int backlog = 64;

base::SystemError error(const std::string &path, int code) { return {code, "listen at " + path}; }

void make_folder(const std::string &folder) {
  if (mkdir(folder.c_str(), 0755) == 0) chmod(folder.c_str(), 0755);
}

bool is_open_to(const std::string &path, const SocketPlace &place) {
  return chown(path.c_str(), static_cast<uid_t>(-1), place.group) == 0 && chmod(path.c_str(), place.mode) == 0;
}

/// 0: there is none.
ino_t file_at(const std::string &path) {
  struct stat facts {};
  return lstat(path.c_str(), &facts) == 0 ? facts.st_ino : 0;
}

}  // namespace

base::SystemResult<base::UniqueFd> listen_at(const SocketPlace &place) {
  const auto &path = place.path;
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (path.size() >= sizeof address.sun_path) return base::unexpected(error(path, ENAMETOOLONG));
  const auto folder = std::filesystem::path{path}.parent_path().string();
  make_folder(folder);
  // Under another name until it listens: nobody who comes meanwhile is refused.
  const auto fresh = fmt::format("{}/.{}", folder, getpid());
  if (fresh.size() >= sizeof address.sun_path) return base::unexpected(error(path, ENAMETOOLONG));
  std::memcpy(address.sun_path, fresh.c_str(), fresh.size());
  base::UniqueFd socket{::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)};
  if (!socket) return base::unexpected(error(path, errno));
  unlink(fresh.c_str());
  const bool bound = bind(socket.number(), reinterpret_cast<const sockaddr *>(&address), sizeof address) == 0;
  if (bound && is_open_to(fresh, place) && listen(socket.number(), backlog) == 0 &&
      rename(fresh.c_str(), path.c_str()) == 0)
    return socket;
  const int code = errno;
  if (bound) unlink(fresh.c_str());
  return base::unexpected(error(path, code));
}

SocketFile::SocketFile(std::string path) : path_{std::move(path)}, file_{file_at(path_)}, owner_{getpid()} {}

SocketFile::SocketFile(SocketFile &&other) noexcept
    : path_{std::move(other.path_)}, file_{std::exchange(other.file_, 0)}, owner_{other.owner_} {}

SocketFile &SocketFile::operator=(SocketFile &&other) noexcept {
  std::swap(path_, other.path_);
  std::swap(file_, other.file_);
  std::swap(owner_, other.owner_);
  return *this;
}

SocketFile::~SocketFile() {
  if (file_ != 0 && owner_ == getpid() && file_at(path_) == file_) unlink(path_.c_str());
}

}  // namespace sempervivum::daemon
