#include "base/directory.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>

namespace sempervivum::base {

void repair_directory_of(const std::string &file) {
  for (auto slash = file.find('/', 1); slash != std::string::npos; slash = file.find('/', slash + 1)) {
    const auto directory = file.substr(0, slash);
    struct stat status{};
    if (stat(directory.c_str(), &status) != 0 || !S_ISDIR(status.st_mode)) return;
    if (status.st_uid == geteuid() && (status.st_mode & S_IXUSR) == 0)
      chmod(directory.c_str(), (status.st_mode & ALLPERMS) | S_IXUSR);
  }
}

SystemResult<void> create_directory_of(const std::string &file) {
  repair_directory_of(file);
  constexpr mode_t directory_mode = 0755;
  const auto slash = file.rfind('/');
  if (slash == std::string::npos || slash == 0) return {};
  const auto directory = file.substr(0, slash);
  if (access(directory.c_str(), F_OK) == 0) return {};
  if (auto created = create_directory_of(directory); !created) return created;
  if (mkdir(directory.c_str(), directory_mode) == 0)
    chmod(directory.c_str(), directory_mode);
  else if (errno != EEXIST)
    return std::unexpected(SystemError{errno, "create " + directory});
  return {};
}

}  // namespace sempervivum::base
