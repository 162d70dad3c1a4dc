#include "daemon/ctl/common/client.hpp"

#include <sys/socket.h>
#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http.hpp>
#include <boost/json/serialize.hpp>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <limits>
#include <ranges>
#include <thread>

#include "base/denial.hpp"
#include "base/escape.hpp"
#include "base/format.hpp"
#include "base/paths.hpp"
#include "base/text.hpp"
#include "daemon/api/control_records.hpp"
#include "daemon/api/fixed_texts.hpp"
#include "daemon/api/json.hpp"
#include "daemon/api/record.hpp"
#include "daemon/api/routes.hpp"
#include "daemon/ctl/common/http_request.hpp"

namespace sempervivum::ctl {
namespace {

namespace http = boost::beast::http;
using boost::asio::local::stream_protocol;

/// The daemon's reply to a client that exceeds the connection limit.
Reply too_busy() { return {Reply::Kind::answered, 503, std::string{daemon::too_many_connections_reply}}; }

/// Returns nothing on success. It does not wait while the backlog is full, because a hung daemon never empties it.
std::optional<Reply> connect_now(stream_protocol::socket &socket, const stream_protocol::endpoint &address) {
  socket.open();
  socket.native_non_blocking(true);
  if (connect(socket.native_handle(), address.data(), static_cast<socklen_t>(address.size())) == 0) return std::nullopt;
  if (errno == EAGAIN) return Reply{Reply::Kind::timed_out};
  return Reply{base::is_denial(errno) ? Reply::Kind::forbidden : Reply::Kind::no_listener};
}

/// Returns the pid of the process that called listen(2).
pid_t listener_pid(stream_protocol::socket &socket) {
  ucred credentials{};
  socklen_t size = sizeof credentials;
  getsockopt(socket.native_handle(), SOL_SOCKET, SO_PEERCRED, &credentials, &size);
  return credentials.pid;
}

/// JSON and metrics pass unchanged, because their own escaping has already removed all control characters.
void write_lines(std::FILE *stream, std::string_view text) {
  for (const auto [index, part] : std::views::enumerate(base::split(text, '\n'))) {
    if (index > 0) std::fputc('\n', stream);
    const auto line = base::for_terminal(part);
    std::fwrite(line.data(), 1, line.size(), stream);
  }
}

/// Reports a rejected command. A daemon that does not know the command also replies with 404.
int report_rejection(const Reply &reply) {
  if (reply.status == 404 && reply.body == daemon::unknown_path_reply)
    return fail_with(exit_no_answer, "the running keepalived is an older one without this command: restart it");
  if (reply.status == 400 || reply.status == 404) return fail_with(exit_usage, reply.body);
  return fail_with(reply.status == 503 ? exit_no_answer : exit_no, reply.body);
}

/// Returns the reply as an error if the request can be retried: the daemon had no free connection and has not read it.
std::expected<Reply, Reply> ask_once(const DaemonRequest &question, base::Instant end) {
  const base::SocketPath path{question.socket};
  if (!path.fits()) return Reply{};
  boost::asio::io_context io{1};
  stream_protocol::socket socket{io};
  if (auto failed = connect_now(socket, stream_protocol::endpoint{path.text()})) {
    if (failed->kind == Reply::Kind::timed_out) return std::unexpected(std::move(*failed));
    return std::move(*failed);
  }
  if (question.daemon != 0 && listener_pid(socket) != question.daemon) return Reply{Reply::Kind::other_daemon};

  auto request = http_request_of(question);
  boost::beast::flat_buffer buffer;
  http::response_parser<http::string_body> parser;
  parser.body_limit(std::numeric_limits<std::uint32_t>::max());
  Reply reply{Reply::Kind::timed_out};
  http::async_write(socket, request, [&](const boost::system::error_code &, std::size_t) {
    // Read even if the write failed: a daemon that rejects the connection replies without reading the request.
    http::async_read(socket, buffer, parser, [&](const boost::system::error_code &failed, std::size_t) {
      if (!failed) reply = {Reply::Kind::answered, parser.get().result_int(), std::move(parser.get().body())};
    });
  });
  io.run_for(end - base::Clock::now());
  if (reply.status == too_busy().status && reply.body == too_busy().body) return std::unexpected(std::move(reply));
  return reply;
}

}  // namespace

Reply send_request(const DaemonRequest &question) {
  // The pause depends on the pid, so that concurrent clients do not retry at the same time.
  const std::chrono::milliseconds pause{10 + getpid() % 20};
  const auto end = base::Clock::now() + question.limit;
  auto reply = ask_once(question, end);
  while (!reply && base::Clock::now() + 2 * pause < end) {
    std::this_thread::sleep_for(pause);
    reply = ask_once(question, end);
  }
  return reply ? std::move(*reply) : std::move(reply.error());
}

Reply send_after_probe(const DaemonRequest &question, base::Duration probe_timeout) {
  // Every release answers a path that it does not know at once, and logs nothing.
  auto probe =
      send_request({.socket = question.socket, .target = "/", .limit = probe_timeout, .daemon = question.daemon});
  if (probe.kind == Reply::Kind::timed_out) return {Reply::Kind::hung};
  return probe.kind == Reply::Kind::answered && probe.body != too_busy().body ? send_request(question) : probe;
}

Reply request_status(const std::string &socket) {
  return send_request({.socket = socket, .target = std::string{daemon::status_path}});
}

Reply request_events(const std::string &socket, base::Duration limit) {
  return send_request({.socket = socket, .target = std::string{daemon::events_path}, .limit = limit});
}

std::optional<daemon::StatusPage> status_page_in(const Reply &reply) {
  if (reply.kind != Reply::Kind::answered || reply.status != 200) return std::nullopt;
  return record::from_json<daemon::StatusPage>(reply.body);
}

void print(std::string_view text) { write_lines(stdout, text); }
void print_json(const boost::json::value &value) { print(record::to_json(value)); }
void print_error(std::string_view text) { write_lines(stderr, text); }

int fail_with(int status, std::string_view why) {
  print_error(base::format("keepalivedctl: {}{}", why, why.ends_with('\n') ? "" : "\n"));
  return status;
}

int unknown_name(int status, std::string_view name) {
  return fail_with(status, base::format("no such instance, sync group or address: {}", name));
}

std::string why_no_reply(const Reply &reply, const std::string &socket) {
  if (reply.kind == Reply::Kind::forbidden)
    return base::format("permission denied: this user may not connect to {}", socket);
  const auto process = daemon_pid_for(socket);
  if (reply.kind == Reply::Kind::timed_out || reply.kind == Reply::Kind::hung)
    return base::format("keepalived{} does not answer", process == 0 ? "" : base::format(" ({})", process));
  if (process == 0) {
    const auto others = running_daemons();
    if (others.empty()) return std::string{not_running};
    return base::format("no keepalived listens at {}; choose one of the running daemons:{}", socket,
                        daemon_list(others));
  }
  return base::format(
      "the running keepalived ({}) has no socket {}: it is an older one or Debian's, the socket is disabled, or "
      "its log says why it cannot create it (under SELinux it needs the module sempervivum)",
      process, socket);
}

std::optional<pid_t> service_pid() {
  const char *given = std::getenv("MAINPID");
  return given == nullptr ? std::nullopt : std::optional{base::leading_number<pid_t>(given)};
}

int report_undelivered(const Reply &reply, const std::string &socket) {
  if (reply.kind != Reply::Kind::forbidden) return fail_with(exit_no_answer, why_no_reply(reply, socket));
  return fail_with(exit_no,
                   geteuid() == 0 ? why_no_reply(reply, socket) : "permission denied: this command requires root");
}

std::expected<boost::json::object, int> send_command(const ControlRequest &command, const Invocation &invocation) {
  const auto socket = control_socket(invocation.socket);
  const auto reply = send_after_probe({.socket = socket,
                                       .target = std::string{command.path},
                                       .method = "POST",
                                       .limit = command.limit,
                                       .body = command.body});
  if (reply.kind != Reply::Kind::answered) return std::unexpected(report_undelivered(reply, socket));
  if (reply.status != 200) return std::unexpected(report_rejection(reply));
  return as_object(read_json(reply.body));
}

}  // namespace sempervivum::ctl
