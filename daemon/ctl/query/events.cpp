// keepalivedctl events: prints past events and, with -f, new ones.

#include <boost/asio/io_context.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http.hpp>
#include <cstdio>
#include <expected>
#include <thread>

#include "base/format.hpp"
#include "base/paths.hpp"
#include "base/whole_file.hpp"
#include "daemon/api/event_file.hpp"
#include "daemon/api/routes.hpp"
#include "daemon/ctl/common/client.hpp"
#include "daemon/ctl/common/event_lines.hpp"
#include "daemon/ctl/common/http_request.hpp"
#include "daemon/ctl/common/released_records.hpp"
#include "daemon/ctl/query/actions.hpp"

namespace sempervivum::ctl {
namespace {

namespace http = boost::beast::http;
using boost::asio::local::stream_protocol;

/// The number of past events that -f prints by default.
constexpr std::size_t default_follow_count = 10;

/// Passes each complete line to `take` and removes it from `text`.
template <class Take>
void consume_lines(std::string &text, Take take) {
  std::size_t done = 0;
  for (auto end = text.find('\n'); end != std::string::npos; end = text.find('\n', done)) {
    take(std::string_view{text}.substr(done, end - done));
    done = end + 1;
  }
  text.erase(0, done);
}

class Printer {
 public:
  explicit Printer(const Invocation &invocation) : invocation_{invocation}, lines_{base::seconds_since_1970()} {}

  std::uint64_t last() const { return last_; }

  void print_last(std::string_view text) {
    auto all = parse_events(text);
    const auto count = invocation_.count.value_or(invocation_.follow ? default_follow_count : all.size());
    if (!all.empty()) last_ = all.back().id.value_or(last_);
    if (all.size() > count) all.erase(all.begin(), all.end() - static_cast<std::ptrdiff_t>(count));
    for (const auto &event : all) lines_.widen_for(event);
    for (const auto &event : all) put(event);
  }

  void print(std::string_view line) {
    if (const auto event = read_event(line)) put(*event);
  }

 private:
  void put(const daemon::EventRecord &event) {
    last_ = event.id.value_or(last_);
    ctl::print(lines_.text(event, invocation_));
    std::fflush(stdout);
  }

  const Invocation &invocation_;
  EventLines lines_;
  std::uint64_t last_ = 0;
};

/// Returns the daemon's own words for a refusal, or the HTTP status if it gave none.
std::string refusal_reason(unsigned status, std::string_view body) {
  if (body.ends_with('\n')) body.remove_suffix(1);
  return body.empty() ? base::format("keepalived replied with HTTP status {}", status) : std::string{body};
}

/// Prints events until the daemon closes the connection. Returns whether the daemon replied, or why it refused.
std::expected<bool, std::string> follow_once(const std::string &path, Printer &printer) {
  const base::SocketPath short_path{path};
  if (!short_path.fits()) return false;
  boost::asio::io_context io{1};
  stream_protocol::socket socket{io};
  boost::system::error_code error;
  socket.connect(stream_protocol::endpoint{short_path.text()}, error);
  if (error) return false;
  const auto request = http_request_of(
      {.socket = path, .target = base::format("{}?follow&after={}", daemon::events_path, printer.last())});
  boost::beast::flat_buffer buffer;
  http::response_parser<http::string_body> parser;
  bool answered = false;
  http::async_write(socket, request, [&](const boost::system::error_code &, std::size_t) {
    http::async_read_header(socket, buffer, parser,
                            [&](const boost::system::error_code &failed, std::size_t) { answered = !failed; });
  });
  io.run_for(DaemonRequest{}.limit);
  if (!answered) return false;
  if (parser.get().result() != http::status::ok) {
    http::async_read(socket, buffer, parser, [](const boost::system::error_code &, std::size_t) {});
    io.restart();
    io.run_for(DaemonRequest{}.limit);
    return std::unexpected(refusal_reason(parser.get().result_int(), parser.get().body()));
  }
  std::string text{static_cast<const char *>(buffer.data().data()), buffer.data().size()};
  std::array<char, 4096> part{};
  do {
    consume_lines(text, [&](std::string_view line) { printer.print(line); });
    text.append(part.data(), socket.read_some(boost::asio::buffer(part), error));
  } while (!error);
  return true;
}

/// Follows events across restarts of the daemon, because a restart may be part of the incident under observation.
int follow(const std::string &path, Printer &printer) {
  bool reported_waiting = false;
  while (!std::ferror(stdout)) {
    const auto connected = follow_once(path, printer);
    if (!connected) return fail_with(exit_no, connected.error());
    if (*connected) reported_waiting = false;
    if (!std::exchange(reported_waiting, true)) print_error("keepalivedctl: waiting for keepalived\n");
    std::this_thread::sleep_for(std::chrono::milliseconds{200});
  }
  return exit_no;
}

/// Prints the events that a daemon has left in its file. Returns a line about that file, or nothing if it has none.
std::string print_stored_events(const std::string &socket, Printer &printer) {
  const auto path = daemon::event_file_beside(control_socket(socket));
  const auto text = base::read_optional_file(path);
  if (!text) return base::format("\nits earlier events are not shown: {}", text.error().message());
  printer.print_last(daemon::stored_event_lines(*text, daemon::boot_id()));
  return printer.last() == 0 ? "" : base::format("\nthese events are from {}", path);
}

}  // namespace

int events(const Invocation &invocation) {
  const auto socket = status_socket(invocation.socket);
  const auto reply = request_events(socket);
  Printer printer{invocation};
  if (reply.kind != Reply::Kind::answered) {
    const auto stored = reply.kind == Reply::Kind::no_listener ? print_stored_events(socket, printer) : "";
    // Stored events do not change the status, by which a script tells that the daemon is down.
    return fail_with(exit_no_answer, why_no_reply(reply, socket) + stored);
  }
  if (reply.status != 200) return fail_with(exit_no_answer, refusal_reason(reply.status, reply.body));
  printer.print_last(reply.body);
  return invocation.follow ? follow(socket, printer) : exit_yes;
}

}  // namespace sempervivum::ctl
