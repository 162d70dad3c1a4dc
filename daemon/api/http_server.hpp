/// HTTP/1.1 for a few clients that nobody trusts: one request a connection, small, and soon
/// over (Boost.Beast reads and writes it).
///
/// Whoever is above a limit is told so and let go; where all connections are taken, the next
/// ones wait in the kernel. At either limit, clients that have sent no request for a quarter of a second are
/// disconnected. Otherwise a client that neither asks nor reads costs its connection for
/// `time` at most.
///
/// Thread: that of the io_context.
#pragma once

#include <sys/types.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/fd.hpp"
#include "base/lifeline.hpp"

namespace sempervivum::daemon {

struct HttpRequest {
  /// "GET". A HEAD request arrives as GET, and the server leaves out the body of the answer.
  std::string method;
  /// With its query, as it came.
  std::string target;
  /// Of the process at the other end of a Unix socket.
  uid_t user = 0;
  pid_t process = 0;
  std::string body = {};
};

struct HttpAnswer {
  unsigned status = 200;
  std::string body;
  std::string type = "text/plain; charset=utf-8";
  /// If it is set, the answer has no end yet: gets the connection, which does not block.
  std::function<void(base::UniqueFd connection)> go_on{};
  /// The value of the Allow header, if there is one.
  std::string allow{};
};

HttpAnswer method_not_allowed(const std::string &allowed);

struct HttpLimits {
  std::size_t connections = 16;
  /// Of one user; on a Unix socket only.
  std::size_t per_user = 4;
  /// From the connection to the last byte of the answer.
  base::Duration time = std::chrono::seconds{2};
};

class HttpServer {
 public:
  /// To be called once, at any time; does nothing once the client has gone.
  using Respond = std::function<void(HttpAnswer)>;
  using Handler = std::function<void(const HttpRequest &, Respond)>;

  /// `listener` listens already, and does not block.
  HttpServer(boost::asio::io_context &io, base::UniqueFd listener, HttpLimits limits, Handler handler);

  std::size_t connections() const { return connections_; }

 private:
  class Session;

  void wait();
  void accept_all();
  void begin(base::UniqueFd connection);
  void close_idle();
  void note_end(uid_t user);

  boost::asio::io_context &io_;
  boost::asio::posix::stream_descriptor listener_;
  HttpLimits limits_;
  Handler handler_;
  std::size_t connections_ = 0;
  std::map<uid_t, std::size_t> users_;
  std::vector<std::weak_ptr<Session>> sessions_;
  boost::asio::steady_timer idle_timer_{io_};
  /// Not while all connections are taken.
  bool waiting_ = false;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
