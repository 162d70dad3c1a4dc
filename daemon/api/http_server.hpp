/// An HTTP/1.1 server on Boost.Beast for a few untrusted clients: one small request for each connection, with a
/// timeout.
///
/// A user who exceeds the per-user limit gets 503 and is disconnected. When all connections are in use, new ones wait
/// in the kernel's backlog. At either limit, clients that have sent no request for a quarter of a second are
/// disconnected. Otherwise a client that neither sends nor reads keeps its connection for `time` at most.
///
/// Thread: that of the io_context.
#pragma once

#include <sys/types.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/descriptor.hpp"
#include "base/fd.hpp"
#include "base/lifeline.hpp"
#include "base/retry.hpp"

namespace sempervivum::daemon {

/// Lists the values of SSH_CONNECTION for the client's logins, with commas between them. It is a header because older
/// daemons refuse an unknown key in the body.
inline constexpr const char *ssh_logins_header = "SSH-Connection";

struct HttpRequest {
  /// "GET". A HEAD request arrives as GET, and the server leaves out the body of the answer.
  std::string method;
  /// The path and query, not decoded.
  std::string target;
  /// The credentials of the client of a Unix socket.
  uid_t user = 0;
  pid_t process = 0;
  std::string body = {};
  /// The value of ssh_logins_header.
  std::string ssh_logins = {};
};

struct HttpAnswer {
  unsigned status = 200;
  std::string body;
  std::string type = "text/plain; charset=utf-8";
  /// If set, the answer is a stream: this callback receives the non-blocking connection after the body is sent.
  std::function<void(base::UniqueFd connection)> stream{};
  /// Further headers, by name.
  std::map<std::string, std::string> headers{};
};

HttpAnswer method_not_allowed(const std::string &allowed);

struct HttpLimits {
  std::size_t connections = 16;
  /// The connections of one user; applies only to Unix sockets.
  std::size_t per_user = 4;
  /// The timeout from accepting a connection to the last byte of the answer.
  base::Duration time = std::chrono::seconds{2};
};

class HttpServer {
 public:
  /// Must be called once, at any time. It does nothing if the client has disconnected.
  using Respond = std::function<void(HttpAnswer)>;
  using Handler = std::function<void(const HttpRequest &, Respond)>;

  /// `listener` must be a non-blocking socket that already listens.
  HttpServer(boost::asio::io_context &io, base::UniqueFd listener, HttpLimits limits, Handler handler);

  std::size_t connections() const { return connections_; }

 private:
  class Session;

  void wait();
  void accept_all();
  void serve_accepted();
  void close_idle();
  void on_session_end(uid_t user);

  boost::asio::io_context &io_;
  base::Descriptor listener_;
  HttpLimits limits_;
  Handler handler_;
  std::size_t connections_ = 0;
  std::map<uid_t, std::size_t> users_;
  std::vector<std::weak_ptr<Session>> sessions_;
  boost::asio::steady_timer idle_timer_{io_};
  /// A connection that has no session yet.
  base::UniqueFd accepted_;
  base::Retry retry_{io_, [this] { accept_all(); }};
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
