#include "vrrp/kernel/text_file.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cerrno>

#include "base/fd.hpp"
#include "netlink/transient.hpp"

namespace sempervivum::vrrp {

base::SystemResult<std::string> read_text_file(const std::string &path) {
  const base::UniqueFd file{::open(path.c_str(), O_RDONLY | O_CLOEXEC)};
  std::string text;
  std::array<char, 4096> buffer;
  while (file) {
    const auto size = ::read(file.number(), buffer.data(), buffer.size());
    if (size == 0) return text;
    if (size < 0) break;
    text.append(buffer.data(), static_cast<std::size_t>(size));
  }
  if (netlink::is_transient(errno)) return base::unexpected(base::SystemError{errno, "read " + path});
  return std::string{};
}

}  // namespace sempervivum::vrrp
