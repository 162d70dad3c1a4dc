/// The parent's side of status.sock. The parent listens, and the status process serves the clients.
///
/// The status process starts at the first connection (status/status_server.hpp). It accepts connections itself and runs
/// as user nobody, without capabilities and without a copy of the parent's memory. The parent forwards its requests to
/// the children, and passes their replies back unread.
///
/// Thread: that of the io_context.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "base/clock.hpp"
#include "base/descriptor.hpp"
#include "base/fd.hpp"
#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "daemon/api/listen.hpp"
#include "daemon/ipc/control_channel.hpp"

namespace sempervivum::daemon {

class StatusService {
 public:
  /// Requests the status if `what` is empty, and otherwise the dump of that name. The replies go to pass_on().
  using Wanted = std::function<void(const std::string &what)>;

  StatusService(boost::asio::io_context &io, base::Log log, Wanted wanted);

  /// If the socket cannot be opened, that is logged and the daemon runs without it.
  void open(const SocketSpec &place);
  /// Sends the status of a process, or a dump, to the status process.
  void pass_on(std::string_view name, base::UniqueFd report);

 private:
  void wait();
  void start();
  void end();

  boost::asio::io_context &io_;
  base::Log log_;
  Wanted wanted_;
  SocketFile file_;
  std::optional<base::Descriptor> listener_;
  /// The channel to the status process, while that runs.
  std::unique_ptr<ControlChannel> server_;
  base::Instant started_{};
  bool has_asked_ = false;
  boost::asio::steady_timer pause_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
