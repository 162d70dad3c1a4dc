#include "daemon/api/http_server.hpp"

#include <poll.h>
#include <sys/socket.h>

#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http.hpp>
#include <cerrno>
#include <memory>
#include <string_view>
#include <utility>

#include "base/format.hpp"
#include "daemon/api/fixed_texts.hpp"

namespace sempervivum::daemon {
namespace {

namespace http = boost::beast::http;
using Socket = boost::asio::generic::stream_protocol::socket;

constexpr std::size_t max_request_size = 4096;
constexpr std::chrono::milliseconds idle_timeout{250};

struct Peer {
  uid_t user = 0;
  pid_t process = 0;
  bool known = false;
};

Peer peer_of(base::Fd connection) {
  ucred credentials{};
  socklen_t size = sizeof credentials;
  // A TCP socket reports the uid -1. A client in another pid namespace has a uid and the pid 0.
  if (getsockopt(connection.number(), SOL_SOCKET, SO_PEERCRED, &credentials, &size) != 0 ||
      credentials.uid == static_cast<uid_t>(-1))
    return {};
  return {credentials.uid, credentials.pid, true};
}

int family_of(base::Fd connection) {
  int family = AF_UNIX;
  socklen_t size = sizeof family;
  getsockopt(connection.number(), SOL_SOCKET, SO_DOMAIN, &family, &size);
  return family;
}

/// Whether the client of a Unix socket has closed it. A client that has only shut down its sending side has not.
bool has_hung_up(int connection) {
  pollfd state{connection, 0, 0};
  return poll(&state, 1, 0) > 0 && (state.revents & POLLHUP) != 0;
}

/// Sends 503 without blocking, because the rejected client may never read it.
void reject_connection(base::Fd connection) {
  const auto answer =
      base::format("HTTP/1.1 503 Service Unavailable\r\nConnection: close\r\nContent-Length: {}\r\n\r\n{}",
                   too_many_connections_reply.size(), too_many_connections_reply);
  send(connection.number(), answer.data(), answer.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
}

HttpAnswer error_answer(const boost::system::error_code &error) {
  if (error == http::error::header_limit || error == http::error::buffer_overflow)
    return {431, "the request is too large\n"};
  if (error == http::error::body_limit) return {413, "the request is too large\n"};
  return {400, "not a valid HTTP/1.1 request: " + error.message() + "\n"};
}

bool is_protocol_error(const boost::system::error_code &error) {
  return error.category() == make_error_code(http::error::bad_method).category() &&
         error != http::error::end_of_stream && error != http::error::partial_message;
}

}  // namespace

HttpAnswer method_not_allowed(const std::string &allowed) {
  return {.status = 405, .body = "the method must be " + allowed + "\n", .headers = {{"Allow", allowed}}};
}

class HttpServer::Session : public std::enable_shared_from_this<Session> {
 public:
  Session(HttpServer &server, Socket socket, const Peer &peer)
      : peer_{peer},
        socket_{std::move(socket)},
        timeout_timer_{server.io_},
        ended_{server.lifeline_.guard([&server, user = peer.user] { server.on_session_end(user); })} {
    parser_.header_limit(max_request_size);
    parser_.body_limit(max_request_size);
  }
  Session(const Session &) = delete;
  Session &operator=(const Session &) = delete;
  ~Session() { ended_(); }

  void begin(base::Duration limit, const Handler &handler) {
    timeout_timer_.expires_after(limit);
    timeout_timer_.async_wait([weak = weak_from_this()](const boost::system::error_code &cancelled) {
      const auto self = weak.lock();
      if (!cancelled && self) self->close();
    });
    http::async_read(socket_, buffer_, parser_,
                     [self = shared_from_this(), handler](const boost::system::error_code &error, std::size_t) {
                       self->handle_request(error, handler);
                     });
  }

  void close_if_idle() {
    if (!has_request_ && base::Clock::now() - accepted_at_ >= idle_timeout) close();
  }

 private:
  void handle_request(const boost::system::error_code &error, const Handler &handler) {
    has_request_ = true;
    if (error) return is_protocol_error(error) ? respond(error_answer(error)) : close();
    // A command may have waited in the socket while this process was stopped, and its client has given up.
    if (has_hung_up(socket_.native_handle())) return close();
    const auto &message = parser_.get();
    const HttpRequest request{is_head() ? "GET" : std::string{message.method_string()},
                              std::string{message.target()},
                              peer_.user,
                              peer_.process,
                              message.body(),
                              std::string{message[ssh_logins_header]}};
    handler(request, [self = shared_from_this()](HttpAnswer answer) { self->respond(std::move(answer)); });
  }

  bool is_head() const { return parser_.get().method() == http::verb::head; }

  void respond(HttpAnswer answer) {
    if (!socket_.is_open()) return;
    response_.result(answer.status);
    response_.version(11);
    response_.keep_alive(false);
    response_.set(http::field::content_type, answer.type);
    response_.set(http::field::cache_control, "no-store");
    response_.body() = std::move(answer.body);
    for (const auto &[name, value] : answer.headers) response_.set(name, value);
    if (!answer.stream) response_.prepare_payload();
    if (is_head()) {
      response_.body().clear();
      answer.stream = nullptr;
    }
    http::async_write(socket_, response_,
                      [self = shared_from_this(), stream = std::move(answer.stream)](
                          const boost::system::error_code &error, std::size_t) {
                        if (stream && !error && self->socket_.is_open()) stream(self->release_socket());
                        self->close();
                      });
  }

  base::UniqueFd release_socket() {
    boost::system::error_code ignored;
    return base::UniqueFd{socket_.release(ignored)};
  }

  void close() {
    boost::system::error_code ignored;
    socket_.close(ignored);
    timeout_timer_.cancel();
  }

  Peer peer_;
  base::Instant accepted_at_ = base::Clock::now();
  bool has_request_ = false;
  Socket socket_;
  boost::asio::steady_timer timeout_timer_;
  std::function<void()> ended_;
  boost::beast::flat_buffer buffer_{2 * max_request_size};
  http::request_parser<http::string_body> parser_;
  http::response<http::string_body> response_;
};

HttpServer::HttpServer(boost::asio::io_context &io, base::UniqueFd listener, HttpLimits limits, Handler handler)
    : io_{io}, listener_{io, std::move(listener)}, limits_{limits}, handler_{std::move(handler)} {
  wait();
}

void HttpServer::wait() {
  if (connections_ >= limits_.connections)
    return lifeline_.call_after(idle_timer_, idle_timeout, [this] { close_idle(); });
  listener_.when_readable([this] { accept_all(); });
}

// During a shortage the clients wait, in the kernel's backlog or in `accepted_`.
void HttpServer::accept_all() {
  while (connections_ < limits_.connections) {
    if (!accepted_)
      accepted_ = base::UniqueFd{accept4(listener_.number(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC)};
    if (!accepted_ && (errno == ECONNABORTED || errno == EINTR)) continue;
    if (!accepted_ && errno == EAGAIN) break;
    if (!accepted_) return retry_.schedule();
    serve_accepted();
    if (accepted_) return retry_.schedule();
  }
  retry_.reset();
  wait();
}

/// Leaves the connection in `accepted_` if the event loop cannot take it.
void HttpServer::serve_accepted() {
  const auto peer = peer_of(accepted_.borrow());
  if (peer.known && users_[peer.user] >= limits_.per_user) {
    close_idle();
    reject_connection(accepted_.borrow());
    return accepted_.close();
  }
  Socket socket{io_};
  boost::system::error_code error;
  socket.assign(boost::asio::generic::stream_protocol{family_of(accepted_.borrow()), 0}, accepted_.number(), error);
  if (error) return;
  accepted_.release();
  const auto session = std::make_shared<Session>(*this, std::move(socket), peer);
  ++users_[peer.user];
  ++connections_;
  std::erase_if(sessions_, [](const auto &one) { return one.expired(); });
  sessions_.push_back(session);
  session->begin(limits_.time, handler_);
}

void HttpServer::close_idle() {
  for (const auto &one : sessions_)
    if (const auto session = one.lock()) session->close_if_idle();
}

void HttpServer::on_session_end(uid_t user) {
  --connections_;
  if (--users_[user] == 0) users_.erase(user);
  wait();
}

}  // namespace sempervivum::daemon
