#include "daemon/parent/socket_opener.hpp"

#include <unistd.h>

#include <cerrno>
#include <utility>

#include "base/shortage.hpp"

namespace sempervivum::daemon {

SocketOpener::SocketOpener(boost::asio::io_context &io, base::Log log, std::string warning, Opened opened)
    : log_{log}, warning_{std::move(warning)}, opened_{std::move(opened)}, retry_{io, [this] { attempt(); }} {}

void SocketOpener::open(SocketSpec spec) {
  spec_ = std::move(spec);
  if (!spec_.path.empty()) attempt();
}

void SocketOpener::restore() {
  if (spec_.path.empty() || access(spec_.path.c_str(), F_OK) == 0 || errno != ENOENT) return;
  log_.info("The socket {} is missing: opening it again", spec_.path);
  attempt();
}

void SocketOpener::attempt() {
  auto socket = listen_at(spec_);
  if (!socket) {
    if (!retry_.is_failing()) log_.warning("{}: {}", warning_, socket.error().message());
    if (base::is_shortage(socket.error().code)) retry_.schedule();
    return;
  }
  retry_.reset();
  file_ = SocketFile{spec_.path};
  opened_(std::move(*socket));
}

}  // namespace sempervivum::daemon
