#include "vrrp/kernel/text_file.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdio>
#include <utility>

#include "base/fd.hpp"
#include "base/whole_file.hpp"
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

base::SystemResult<void> replace_text_file(const std::string &path, std::string_view text) {
  const auto fresh = path + ".new";
  const base::UniqueFd file{::open(fresh.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600)};
  if (file && base::write_all(file.borrow(), text) && rename(fresh.c_str(), path.c_str()) == 0) return {};
  base::SystemError error{errno, "write " + path};
  unlink(fresh.c_str());
  return base::unexpected(std::move(error));
}

}  // namespace sempervivum::vrrp
