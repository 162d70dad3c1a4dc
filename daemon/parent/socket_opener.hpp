/// Opens one of the parent's listening sockets, and owns its file.
///
/// If the socket cannot be opened, that is logged and the daemon runs without it, until a shortage has ended.
///
/// Thread: that of the io_context.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <string>

#include "base/fd.hpp"
#include "base/log.hpp"
#include "base/retry.hpp"
#include "daemon/api/listen.hpp"

namespace sempervivum::daemon {

class SocketOpener {
 public:
  using Opened = std::function<void(base::UniqueFd listener)>;

  /// `warning` begins the log line of a failure.
  SocketOpener(boost::asio::io_context &io, base::Log log, std::string warning, Opened opened);

  /// Does nothing if the socket is disabled.
  void open(SocketSpec spec);
  /// Opens a new socket if the file is missing. The callback then replaces the former listener.
  void restore();

 private:
  void attempt();

  base::Log log_;
  std::string warning_;
  Opened opened_;
  SocketSpec spec_;
  SocketFile file_;
  base::Retry retry_;
};

}  // namespace sempervivum::daemon
