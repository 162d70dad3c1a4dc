#include "base/whole_file.hpp"

#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <fstream>
#include <iterator>

namespace sempervivum::base {

bool write_all(Fd file, std::string_view text) {
  while (!text.empty()) {
    const auto size = ::write(file.number(), text.data(), text.size());
    if (size < 0 && errno == EINTR) continue;
    if (size <= 0) return false;
    text.remove_prefix(static_cast<std::size_t>(size));
  }
  return true;
}

SystemResult<void> replace_file(const std::string &path, std::string_view text) {
  auto temporary = path + ".XXXXXX";
  const UniqueFd file{mkostemp(temporary.data(), O_CLOEXEC)};
  if (!file) return unexpected(SystemError{errno, "write " + path});
  if (write_all(file.borrow(), text) && fsync(file.number()) == 0 && rename(temporary.c_str(), path.c_str()) == 0)
    return {};
  SystemError error{errno, "write " + path};
  unlink(temporary.c_str());
  return unexpected(std::move(error));
}

std::string read_file(const std::string &path) {
  std::ifstream file{path};
  return {std::istreambuf_iterator<char>{file}, {}};
}

}  // namespace sempervivum::base
