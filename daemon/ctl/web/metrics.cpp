#include "daemon/api/metrics.hpp"

#include <sys/socket.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/v6_only.hpp>
#include <cstdio>

#include "base/format.hpp"
#include "base/host_name.hpp"
#include "base/text.hpp"
#include "daemon/api/http_server.hpp"
#include "daemon/api/routes.hpp"
#include "daemon/ctl/common/client.hpp"
#include "daemon/ctl/common/event_lines.hpp"
#include "daemon/ctl/web/actions.hpp"
#include "daemon/ctl/web/problems.hpp"
#include "daemon/ctl/web/web_page.hpp"

namespace sempervivum::ctl {
namespace {

using boost::asio::ip::tcp;

constexpr const char *metrics_path = "/metrics";

daemon::HttpAnswer forward_metrics(const std::string &socket) {
  auto reply = send_request({.socket = socket, .target = metrics_path});
  if (reply.kind != Reply::Kind::answered) return {200, daemon::metrics_when_down(), daemon::metrics_type};
  return {reply.status, std::move(reply.body), daemon::metrics_type};
}

/// Answers the requests that arrive over TCP.
class Exporter {
 public:
  daemon::HttpAnswer answer(const std::string &socket, const daemon::HttpRequest &request) {
    if (request.method != "GET") return daemon::method_not_allowed("GET, HEAD");
    if (request.target == "/" || request.target.starts_with("/?")) return web_page(socket);
    const auto *route = daemon::find_route(request.target);
    if (route == nullptr || !route->over_tcp) return {404, "there is no such page\n"};
    return route->path == metrics_path ? forward_metrics(socket) : probe(socket, request.target);
  }

 private:
  /// A parent that hangs sends no events, and the page must still tell of it.
  static constexpr std::chrono::milliseconds events_timeout{500};

  /// The daemon's own answer to a probe quotes a problem, which may have paths and users. So the probe is answered
  /// here, with the texts of the web page.
  daemon::HttpAnswer probe(const std::string &socket, std::string_view target) {
    auto status = request_status(socket);
    if (!probed_ || probed_->status != status.body) {
      auto page = status_page_in(status);
      if (!page) return {503, "keepalived does not answer\n"};
      page->problems = web::public_problems(*page);
      probed_ = PublicStatus{std::move(status.body), std::move(*page)};
    }
    return daemon::answer(probed_->page, target);
  }

  /// The daemon repeats its status for up to a second, so the page is rendered only when a reply has changed.
  daemon::HttpAnswer web_page(const std::string &socket) {
    auto status = request_status(socket);
    if (status.status != 200) return page_without_daemon(status.kind);
    auto events = request_events(socket, events_timeout);
    if (events.status != 200) events.body.clear();
    if (last_ && last_->status == status.body && last_->events == events.body) return last_->page;
    const auto page = status_page_in(status);
    if (!page) return page_without_daemon(status.kind);
    auto rendered = web::render_page(*page, parse_events(events.body));
    last_ = Rendered{std::move(status.body), std::move(events.body), std::move(rendered)};
    return last_->page;
  }

  static daemon::HttpAnswer page_without_daemon(Reply::Kind reply) {
    return web::render_absence(base::short_host_name(), reply, base::seconds_since_1970());
  }

  struct Rendered {
    std::string status;
    std::string events;
    daemon::HttpAnswer page;
  };
  struct PublicStatus {
    std::string status;
    daemon::StatusPage page;
  };
  std::optional<Rendered> last_;
  std::optional<PublicStatus> probed_;
};

/// Parses "9165", ":9165", "10.0.0.1:9165" or "[::1]:9165". Returns nothing for any other form.
std::optional<tcp::endpoint> endpoint(std::string_view text) {
  const auto colon = text.rfind(':');
  auto host = colon == std::string_view::npos ? std::string_view{} : text.substr(0, colon);
  const auto digits = colon == std::string_view::npos ? text : text.substr(colon + 1);
  const auto port = base::parse_number<std::uint16_t>(digits).value_or(0);
  if (port == 0) return std::nullopt;
  if (host.empty()) return tcp::endpoint{tcp::v6(), port};
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  boost::system::error_code error;
  const auto address = boost::asio::ip::make_address(std::string{host}, error);
  return error ? std::nullopt : std::optional{tcp::endpoint{address, port}};
}

/// With `takes_ipv4`, an IPv6 socket accepts both families, whatever net.ipv6.bindv6only says.
boost::system::error_code listen_at(tcp::acceptor &acceptor, const tcp::endpoint &local, bool takes_ipv4 = false) {
  boost::system::error_code error;
  acceptor.open(local.protocol(), error);
  if (!error) acceptor.set_option(tcp::acceptor::reuse_address{true}, error);
  if (!error && takes_ipv4) acceptor.set_option(boost::asio::ip::v6_only{false}, error);
  if (!error) acceptor.bind(local, error);
  if (!error) acceptor.listen(boost::asio::socket_base::max_listen_connections, error);
  if (!error) acceptor.non_blocking(true, error);
  return error;
}

int serve(const Invocation &invocation) {
  const auto wanted = endpoint(invocation.listen);
  if (!wanted) return fail_with(exit_usage, base::format("--listen takes [ADDRESS:]PORT, not '{}'", invocation.listen));
  boost::asio::io_context io{1};
  tcp::acceptor acceptor{io};
  const bool has_no_address = invocation.listen.find(':', 1) == std::string::npos;
  auto error = listen_at(acceptor, *wanted, has_no_address);
  // Fall back to IPv4 on a host without IPv6.
  if (error == boost::asio::error::address_family_not_supported && wanted->address().is_unspecified())
    error = listen_at(acceptor, {tcp::v4(), wanted->port()});
  if (error) return fail_with(exit_no, base::format("cannot listen at {}: {}", invocation.listen, error.message()));
  Exporter exporter;
  const daemon::HttpServer server{io,
                                  base::UniqueFd{acceptor.release()},
                                  {.connections = 128, .time = std::chrono::seconds{5}},
                                  [&](const daemon::HttpRequest &request, const auto &respond) {
                                    // The daemon may start later, so look for its socket each time.
                                    respond(exporter.answer(status_socket(invocation.socket), request));
                                  }};
  io.run();
  return exit_yes;
}

}  // namespace

int metrics(const Invocation &invocation) {
  if (!invocation.listen.empty()) return serve(invocation);
  const auto socket = status_socket(invocation.socket);
  const auto reply = send_request({.socket = socket, .target = metrics_path});
  const bool answered = reply.kind == Reply::Kind::answered && reply.status == 200;
  print(answered ? reply.body : daemon::metrics_when_down());
  return answered ? exit_yes : exit_no_answer;
}

}  // namespace sempervivum::ctl
