/// The parent's side of status.sock: it listens, and has another process answer.
///
/// Nothing more than the socket is there until somebody asks. Then a process is started that
/// accepts connections itself, as nobody, without capabilities and without what is in the
/// parent's memory (status/status_server.hpp). What it wants to know it asks the parent, which
/// passes the question on and the answers back, unread.
///
/// Thread: that of the io_context.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "base/clock.hpp"
#include "base/fd.hpp"
#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "daemon/api/listen.hpp"
#include "daemon/ipc/control_channel.hpp"

namespace sempervivum::daemon {

class StatusService {
 public:
  /// What is wanted: empty, how all are; or the name of a dump. It comes by pass_on().
  using Wanted = std::function<void(const std::string &what)>;

  StatusService(boost::asio::io_context &io, base::Log log, Wanted wanted);

  /// What cannot be is logged, and the daemon does without.
  void open(const SocketPlace &place);
  /// What a process says, or a dump.
  void pass_on(std::string_view name, base::UniqueFd report);

 private:
  void wait();
  void start();
  void end();

  boost::asio::io_context &io_;
  base::Log log_;
  Wanted wanted_;
  SocketFile file_;
  std::optional<boost::asio::posix::stream_descriptor> listener_;
  /// To the process that answers, while there is one.
  std::unique_ptr<ControlChannel> server_;
  base::Instant started_{};
  bool has_asked_ = false;
  boost::asio::steady_timer pause_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
