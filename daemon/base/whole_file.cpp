#include "base/whole_file.hpp"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <fstream>
#include <sstream>
#include <utility>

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

SystemResult<void> replace_file(const std::string &path, std::string_view text, const FileReplacement &how) {
  auto temporary = path + ".XXXXXX";
  const UniqueFd file{mkostemp(temporary.data(), O_CLOEXEC)};
  if (!file) return unexpected(SystemError{errno, "write " + path});
  // The file is created as `owner_only`. Some file systems, such as FAT, refuse fchmod().
  const bool written = (how.mode == owner_only || fchmod(file.number(), how.mode) == 0) &&
                       write_all(file.borrow(), text) && (!how.sync || fsync(file.number()) == 0);
  if (written && (how.move_into_place ? how.move_into_place(temporary) : rename(temporary.c_str(), path.c_str()) == 0))
    return {};
  SystemError error{errno, "write " + path};
  unlink(temporary.c_str());
  return unexpected(std::move(error));
}

std::string read_file(const std::string &path) {
  std::ifstream file{path};
  // Unlike an iterator, this does not throw when a read fails.
  std::ostringstream content;
  content << file.rdbuf();
  return std::move(content).str();
}

SystemResult<std::string> read_start(const std::string &path, std::size_t limit) {
  const UniqueFd file{open(path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC | O_NOCTTY)};
  std::string text(limit, '\0');
  const auto size = file ? read(file.number(), text.data(), text.size()) : -1;
  if (size < 0) return unexpected(SystemError{errno, "read " + path});
  text.resize(static_cast<std::size_t>(size));
  return text;
}

}  // namespace sempervivum::base
