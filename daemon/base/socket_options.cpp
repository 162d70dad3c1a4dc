#include "base/socket_options.hpp"

#include <sys/socket.h>

#include <cerrno>

namespace sempervivum::base {

void set_receive_buffer(Fd socket, std::size_t bytes) {
  const auto size = static_cast<int>(bytes);
  if (setsockopt(socket.number(), SOL_SOCKET, SO_RCVBUFFORCE, &size, sizeof size) == 0) return;
  setsockopt(socket.number(), SOL_SOCKET, SO_RCVBUF, &size, sizeof size);
}

void set_send_buffer(Fd socket, std::size_t bytes) {
  const auto size = static_cast<int>(bytes);
  if (setsockopt(socket.number(), SOL_SOCKET, SO_SNDBUFFORCE, &size, sizeof size) == 0) return;
  setsockopt(socket.number(), SOL_SOCKET, SO_SNDBUF, &size, sizeof size);
}

// The const_cast is safe, because the kernel only reads the program.
SystemResult<void> attach_filter(Fd socket, std::span<const sock_filter> program, const char *action) {
  const sock_fprog all{static_cast<unsigned short>(program.size()), const_cast<sock_filter *>(program.data())};
  if (setsockopt(socket.number(), SOL_SOCKET, SO_ATTACH_FILTER, &all, sizeof all) == 0) return {};
  return std::unexpected(SystemError{errno, action});
}

}  // namespace sempervivum::base
