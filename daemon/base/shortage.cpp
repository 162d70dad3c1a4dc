#include "base/shortage.hpp"

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/fd.hpp"

namespace sempervivum::base {

SystemResult<void> probe_for_shortage() {
  struct stat facts{};
  if (stat("/dev/null", &facts) != 0 && is_shortage(errno))
    return std::unexpected(SystemError{errno, "look up a file"});
  const UniqueFd file{open("/dev/null", O_RDONLY | O_CLOEXEC)};
  if (!file && is_shortage(errno)) return std::unexpected(SystemError{errno, "open a file"});
  char byte = 0;
  if (file && read(file.number(), &byte, 1) < 0 && is_shortage(errno))
    return std::unexpected(SystemError{errno, "read a file"});
  const UniqueFd local{socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0)};
  if (!local && is_shortage(errno)) return std::unexpected(SystemError{errno, "open a socket"});
  return {};
}

}  // namespace sempervivum::base
