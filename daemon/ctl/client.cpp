#include "daemon/ctl/client.hpp"

#include <fmt/format.h>
#include <sys/socket.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http.hpp>
#include <boost/json/serialize.hpp>
#include <charconv>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <limits>

#include "base/process_identity.hpp"
#include "daemon/options/install_paths.hpp"
#include "daemon/status/json.hpp"

namespace sempervivum::ctl {
namespace {

namespace http = boost::beast::http;
using boost::asio::local::stream_protocol;

Reply::Kind kind_of(const boost::system::error_code &error) {
  if (error == boost::asio::error::access_denied || error == boost::system::errc::operation_not_permitted)
    return Reply::Kind::forbidden;
  return error == boost::asio::error::try_again ? Reply::Kind::silent : Reply::Kind::nobody;
}

/// Who has called listen(2).
pid_t daemon_of(stream_protocol::socket &socket) {
  ucred facts{};
  socklen_t size = sizeof facts;
  getsockopt(socket.native_handle(), SOL_SOCKET, SO_PEERCRED, &facts, &size);
  return facts.pid;
}

pid_t number_in(std::string_view text) {
  pid_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

/// Of the daemon that has the socket.
std::string pid_file(const std::string &socket) {
  if (socket == usual_status_socket() || socket == usual_control_socket())
    return fmt::format("{}/keepalived.pid", daemon::run_directory);
  for (const std::string_view extension : {".control.sock", ".sock"})
    if (socket.ends_with(extension)) return socket.substr(0, socket.size() - extension.size()) + ".pid";
  return {};
}

std::string replaced_end(const std::string &path, std::string_view end, std::string_view fresh) {
  return path.ends_with(end) ? path.substr(0, path.size() - end.size()).append(fresh) : path;
}

/// 404 is also what a daemon says that knows no such order at all.
int refused(const Reply &reply) {
  if (reply.status == 404 && reply.body == "there is no such order\n")
    return give_up(exit_no_answer, "the keepalived that runs is an older one, which cannot do that: restart it");
  if (reply.status == 400 || reply.status == 404) return give_up(exit_usage, reply.body);
  return give_up(reply.status == 503 ? exit_no_answer : exit_no, reply.body);
}

}  // namespace

Reply ask(const Question &question) {
  // The longest path that fits, and the zero behind it.
  if (question.socket.size() >= sizeof(sockaddr_un{}.sun_path)) return {};
  boost::asio::io_context io{1};
  stream_protocol::socket socket{io};
  boost::system::error_code error;
  socket.connect(stream_protocol::endpoint{question.socket}, error);
  if (error) return {kind_of(error)};
  if (question.daemon != 0 && daemon_of(socket) != question.daemon) return {Reply::Kind::stranger};

  http::request<http::string_body> request{http::string_to_verb(question.method), question.target, 11, question.body};
  request.set(http::field::host, "keepalived");
  request.prepare_payload();
  boost::beast::flat_buffer buffer;
  http::response_parser<http::string_body> parser;
  parser.body_limit(std::numeric_limits<std::uint32_t>::max());
  Reply reply{Reply::Kind::silent};
  http::async_write(socket, request, [&](const boost::system::error_code &, std::size_t) {
    // Who is turned away at once may not have been able to ask, and gets an answer all the same.
    http::async_read(socket, buffer, parser, [&](const boost::system::error_code &failed, std::size_t) {
      if (!failed) reply = {Reply::Kind::answered, parser.get().result_int(), std::move(parser.get().body())};
    });
  });
  io.run_for(question.limit);
  return reply;
}

void print(std::string_view text) { std::fwrite(text.data(), 1, text.size(), stdout); }
void print_json(const boost::json::value &value) { print(boost::json::serialize(value) + "\n"); }
void complain(std::string_view text) { std::fwrite(text.data(), 1, text.size(), stderr); }

int give_up(int status, std::string_view why) {
  complain(fmt::format("keepalivedctl: {}{}", why, why.ends_with('\n') ? "" : "\n"));
  return status;
}

std::string usual_status_socket() { return fmt::format("{}/keepalived/status.sock", daemon::run_directory); }
std::string usual_control_socket() { return fmt::format("{}/keepalived/control.sock", daemon::run_directory); }

std::string status_socket(const std::string &given) {
  if (given.empty()) return usual_status_socket();
  return replaced_end(replaced_end(given, "/control.sock", "/status.sock"), ".control.sock", ".sock");
}

std::string control_socket(const std::string &given) {
  if (given.empty()) return usual_control_socket();
  if (given.ends_with("control.sock")) return given;
  const auto beside = replaced_end(given, "/status.sock", "/control.sock");
  return beside != given ? beside : replaced_end(given, ".sock", ".control.sock");
}

pid_t daemon_behind(const std::string &socket) {
  std::ifstream file{pid_file(socket)};
  std::string line;
  const auto process = std::getline(file, line) ? number_in(line) : 0;
  return base::is_keepalived(process) ? process : 0;
}

std::string absence(const Reply &reply, const std::string &socket) {
  if (reply.kind == Reply::Kind::forbidden) return fmt::format("{} is not for this user", socket);
  const auto process = daemon_behind(socket);
  if (reply.kind == Reply::Kind::silent) return fmt::format("keepalived ({}) does not answer", process);
  if (process == 0) return std::string{not_running};
  return fmt::format(
      "the keepalived that runs ({}) has no socket {}: it is an older one or Debian's, or was told to have none",
      process, socket);
}

pid_t service_pid() {
  const char *given = std::getenv("MAINPID");
  return given == nullptr ? 0 : number_in(given);
}

int unheard(const Reply &reply, const std::string &socket) {
  if (reply.kind == Reply::Kind::forbidden) return give_up(exit_no, "only root gives keepalived orders");
  return give_up(exit_no_answer, absence(reply, socket));
}

base::Expected<boost::json::object, int> give(const Order &order, const Invocation &invocation) {
  const auto socket = control_socket(invocation.socket);
  const auto reply = ask({.socket = socket,
                          .target = order.path,
                          .method = "POST",
                          .limit = order.limit,
                          .body = boost::json::serialize(order.body)});
  if (reply.kind != Reply::Kind::answered) return base::unexpected(unheard(reply, socket));
  if (reply.status != 200) return base::unexpected(refused(reply));
  return as_object(read_json(reply.body));
}

}  // namespace sempervivum::ctl
