/// The parent's side of status.sock. The parent listens, and the status process serves the clients.
///
/// The status process starts at the first connection (status/status_server.hpp). It accepts connections itself and runs
/// as the user of host/account.hpp, without capabilities and without a copy of the parent's memory. The parent forwards
/// its requests to the children, and passes their replies back unread.
///
/// When a client connects, the parent asks the status process whether it is alive, and replaces it if it does not
/// reply. If it cannot be started several times in a row, the parent closes the connections that wait, and tries
/// again only for a new one.
///
/// Thread: that of the io_context.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <string_view>

#include "base/descriptor.hpp"
#include "base/fd.hpp"
#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "daemon/ipc/control_channel.hpp"
#include "daemon/ipc/report.hpp"
#include "daemon/parent/socket_opener.hpp"

namespace sempervivum::daemon {

class StatusService {
 public:
  /// Receives a request of the status process, which may have any values. The replies go to pass_on().
  using Wanted = std::function<void(const ReportRequest &request)>;

  StatusService(boost::asio::io_context &io, base::Log log, Wanted wanted);

  void open(const SocketSpec &spec) { opener_.open(spec); }
  void restore_socket() { opener_.restore(); }
  /// Sends a report to the status process, if that runs.
  void pass_on(Report report);

 private:
  void on_opened(base::UniqueFd listener);
  void wait();
  void on_client();
  void start();
  void check_reply();
  void on_message(const ControlMessage &message);
  void end();
  void on_failed_start(std::string_view cause);

  boost::asio::io_context &io_;
  base::Log log_;
  Wanted wanted_;
  SocketOpener opener_;
  std::optional<base::Descriptor> listener_;
  /// The channel to the status process, while that runs.
  std::unique_ptr<ControlChannel> server_;
  pid_t process_ = 0;
  /// The starts that have failed since a status process last sent a message.
  int failed_starts_ = 0;
  /// The status process has sent a message since its start, and since the last heartbeat request.
  bool has_sent_message_ = false;
  bool has_replied_ = false;
  bool is_exec_denied_ = false;
  /// Times the reply to a heartbeat request, or the pause before the next start.
  boost::asio::steady_timer timer_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
