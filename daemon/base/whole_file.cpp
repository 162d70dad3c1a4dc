#include "base/whole_file.hpp"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdio>
#include <tuple>
#include <utility>

#include "base/denial.hpp"
#include "base/paths.hpp"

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

bool is_output_wanted(Fd stream) {
  struct stat facts{};
  return fstat(stream.number(), &facts) == 0 && !S_ISFIFO(facts.st_mode) && !S_ISSOCK(facts.st_mode);
}

SystemResult<void> check_replaceable(const std::string &path, std::span<const std::string> sources) {
  struct stat facts{};
  if ((stat(path.c_str(), &facts) == 0 && !S_ISREG(facts.st_mode)) || is_system_link(path))
    return std::unexpected(SystemError{EEXIST, "replace " + path + ", which is not a regular file"});
  if (is_configuration_file(path, sources))
    return std::unexpected(SystemError{EEXIST, "replace " + path + ", which is a configuration file"});
  return {};
}

SystemResult<void> remove_file(const std::string &path) {
  if (auto checked = check_replaceable(path); !checked) return checked;
  if (unlink(path.c_str()) == 0 || errno == ENOENT) return {};
  return std::unexpected(SystemError{errno, "remove " + path});
}

void discard_file(const std::string &path) {
  // The file does no harm if it stays.
  std::ignore = remove_file(path);
}

SystemResult<void> replace_file(const std::string &path, std::string_view text, const FileReplacement &how) {
  if (auto checked = check_replaceable(path); !checked) return checked;
  auto temporary = path + ".XXXXXX";
  const UniqueFd file{mkostemp(temporary.data(), O_CLOEXEC)};
  if (!file) return std::unexpected(SystemError{errno, "write " + path});
  // Without CAP_CHOWN the file stays ours, which is still better than no file.
  if (how.owner) std::ignore = fchown(file.number(), *how.owner, static_cast<gid_t>(-1));
  // The file is created as `owner_only`. Some file systems, such as FAT, refuse fchmod().
  const bool written = (how.mode == owner_only || fchmod(file.number(), how.mode) == 0) &&
                       write_all(file.borrow(), text) && (!how.sync || fsync(file.number()) == 0);
  if (written && (how.move_into_place ? how.move_into_place(temporary) : rename(temporary.c_str(), path.c_str()) == 0))
    return {};
  SystemError error{errno, "write " + path};
  unlink(temporary.c_str());
  return std::unexpected(std::move(error));
}

SystemResult<std::string> read_file(const std::string &path) {
  constexpr int flags = O_RDONLY | O_CLOEXEC | O_NOCTTY;
  UniqueFd file{open(path.c_str(), flags | O_NONBLOCK)};
  // A regular file fails in this way while another process has a lease on it, which the kernel ends after a while.
  if (!file && errno == EAGAIN) file = UniqueFd{open(path.c_str(), flags)};
  std::string text;
  std::array<char, 4096> buffer;
  while (file) {
    const auto size = read(file.number(), buffer.data(), buffer.size());
    if (size == 0) return text;
    if (size < 0) break;
    if (text.size() >= max_file_size) return std::unexpected(SystemError{EFBIG, "read " + path});
    text.append(buffer.data(), static_cast<std::size_t>(size));
  }
  return std::unexpected(SystemError{errno, "read " + path});
}

SystemResult<std::string> read_optional_file(const std::string &path) {
  auto text = read_file(path);
  if (!text && is_missing(text.error().code)) return std::string{};
  return text;
}

SystemResult<std::string> read_start(const std::string &path, std::size_t limit) {
  const UniqueFd file{open(path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC | O_NOCTTY)};
  std::string text(limit, '\0');
  const auto size = file ? read(file.number(), text.data(), text.size()) : -1;
  if (size < 0) return std::unexpected(SystemError{errno, "read " + path});
  text.resize(static_cast<std::size_t>(size));
  return text;
}

}  // namespace sempervivum::base
