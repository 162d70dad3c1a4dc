/// Carries the states of BFD sessions from the BFD process straight to the children that track them, so that a failover
/// does not depend on the parent.
///
/// The parent creates a socket pair for each tracking child and keeps both ends open, so the pair outlives a restart of
/// either process. A tracking child that starts discards what its predecessor left unread, and asks for all states.
///
/// Thread: that of the io_context.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <map>
#include <string>

#include "base/fd.hpp"
#include "daemon/config/session_report.hpp"
#include "daemon/ipc/control_channel.hpp"

namespace sempervivum::daemon {

/// The end in the BFD process.
class SessionPublisher {
 public:
  SessionPublisher(boost::asio::io_context &io, base::UniqueFd socket);

  void publish(const SessionReport &report);

 private:
  void send(const SessionReport &report);

  /// By session name.
  std::map<std::string, SessionReport> latest_;
  ControlChannel channel_;
};

/// The end in the VRRP or checker process.
class SessionSubscriber {
 public:
  /// Is called once for each report, also if the BFD process repeats it on request.
  using Callback = std::function<void(const SessionReport &report)>;

  SessionSubscriber(boost::asio::io_context &io, base::UniqueFd socket, Callback callback);

 private:
  void on_message(const ControlMessage &message);

  Callback callback_;
  /// The time of the last report, by session name.
  std::map<std::string, base::Instant> reported_at_;
  ControlChannel channel_;
};

}  // namespace sempervivum::daemon
