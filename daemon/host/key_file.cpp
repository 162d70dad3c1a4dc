#include "daemon/host/key_file.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>

#include "base/fd.hpp"

namespace sempervivum::daemon {
namespace {

/// This is larger than the longest key with its newline.
constexpr std::size_t key_buffer_size = 80;

/// Returns why the file must not be used, or an empty string.
std::string key_file_problem(const struct stat &status) {
  if (!S_ISREG(status.st_mode)) return "is not a regular file";
  if ((status.st_mode & (S_IRWXG | S_IRWXO)) != 0) return "is accessible to group or others (use chmod 600)";
  return {};
}

}  // namespace

base::Expected<std::string, std::string> read_key_file(const std::string &path) {
  const auto fail = [&](std::string_view why) { return base::unexpected(fmt::format("{} {}", path, why)); };
  const base::UniqueFd file{::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK)};
  struct stat status {};
  if (!file || ::fstat(file.number(), &status) != 0) return fail(std::strerror(errno));
  if (const auto why = key_file_problem(status); !why.empty()) return fail(why);
  std::array<char, key_buffer_size> content{};
  const auto size = ::read(file.number(), content.data(), content.size());
  if (size < 0) return fail(std::strerror(errno));
  if (static_cast<std::size_t>(size) == key_buffer_size) return fail("is too long for a key");
  return std::string{content.data(), static_cast<std::size_t>(size)};
}

}  // namespace sempervivum::daemon
