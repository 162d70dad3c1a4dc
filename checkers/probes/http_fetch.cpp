#include "checkers/probes/http_fetch.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <array>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/error.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/ssl/context.hpp>
#include <boost/asio/ssl/error.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>
#include <string>

#include "base/format.hpp"
#include "checkers/probes/endpoint.hpp"

namespace sempervivum::checkers {
namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;
using Failed = std::optional<Outcome>;
using TlsStream = asio::ssl::stream<tcp::socket &>;

constexpr std::size_t http_read_size = std::size_t{4} * 1024;

/// The state of one request, over a connected socket or a TLS stream.
template <class Stream>
struct Fetch {
  const HttpProbe &plan;
  const HttpPage &page;
  HttpReply &reply;
  Stream &stream;
  Watchdog &watchdog;

  void begin_step() const { watchdog.allow(plan.target.timeout); }
};

/// No server can cause EPERM. It is the answer of the seccomp filter to a call that a newer library makes.
Failed failure_of_this_host(const error_code &error) {
  if (is_shortage(error)) return postponed(error.message());
  if (error == asio::error::no_permission) return untried("a system call is forbidden to the process that fetches");
  return std::nullopt;
}

Outcome handshake_failure(const error_code &error, const HttpPage &page) {
  auto outcome = bad("SSL handshake/communication error: " + error.message(), failure_kind(error));
  const bool is_about_name = error.category() == asio::error::get_ssl_category() &&
                             ERR_GET_REASON(static_cast<unsigned long>(error.value())) == SSL_R_TLSV1_UNRECOGNIZED_NAME;
  if (!is_about_name) return outcome;
  if (page.sni.empty())
    return explained(std::move(outcome), "the check sends no name, so set enable_sni and virtualhost");
  return explained(std::move(outcome), base::format("enable_sni or sni_name sends the name {}", page.sni));
}

asio::awaitable<Failed> tls_handshake(Fetch<TlsStream> fetch) {
  if (!fetch.page.sni.empty())
    SSL_ctrl(fetch.stream.native_handle(), SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name,
             const_cast<char *>(fetch.page.sni.c_str()));
  error_code error;
  fetch.begin_step();
  co_await fetch.stream.async_handshake(asio::ssl::stream_base::client,
                                        asio::redirect_error(asio::use_awaitable, error));
  if (fetch.watchdog.expired()) co_return fetch.watchdog.timeout("Timeout SSL handshake");
  if (error) co_return failure_of_this_host(error).value_or(handshake_failure(error, fetch.page));
  co_return std::nullopt;
}

template <class Stream>
asio::awaitable<Failed> send_http_request(Fetch<Stream> fetch) {
  const auto request = http_request(fetch.page, fetch.plan.protocol);
  error_code error;
  fetch.begin_step();
  co_await asio::async_write(fetch.stream, asio::buffer(request), asio::redirect_error(asio::use_awaitable, error));
  if (fetch.watchdog.expired()) co_return fetch.watchdog.timeout("Timeout WEB write");
  if (error)
    co_return failure_of_this_host(error).value_or(
        bad("Cannot send get request: " + error.message(), failure_kind(error)));
  co_return std::nullopt;
}

/// Whether the error only marks the end of the response. Many TLS servers close without close_notify or with a reset;
/// the data received so far counts.
template <class Stream>
bool is_end(const error_code &error, const Fetch<Stream> &fetch) {
  if (error == asio::error::eof || fetch.reply.has_stated_length()) return true;
  if (!fetch.plan.tls) return false;
  return error == asio::ssl::error::stream_truncated || fetch.reply.has_header();
}

/// A server may keep the connection open after a whole page.
template <class Stream>
Failed read_timeout(const Fetch<Stream> &fetch) {
  if (fetch.reply.has_stated_length()) return std::nullopt;
  return fetch.watchdog.timeout("Timeout WEB read");
}

template <class Stream>
asio::awaitable<Failed> read_http_response(Fetch<Stream> fetch) {
  std::array<char, http_read_size> bytes;
  auto state = HttpReply::State::more;
  while (state == HttpReply::State::more) {
    if (is_over(fetch.watchdog.end())) co_return read_timeout(fetch);
    error_code error;
    fetch.begin_step();
    const auto size =
        co_await fetch.stream.async_read_some(asio::buffer(bytes), asio::redirect_error(asio::use_awaitable, error));
    if (fetch.watchdog.expired()) co_return read_timeout(fetch);
    if (auto failed = failure_of_this_host(error)) co_return failed;
    if (size != 0) state = fetch.reply.feed({bytes.data(), size});
    if (error && is_end(error, fetch)) break;
    if (error) co_return bad("Read error: " + error.message(), failure_kind(error));
  }
  co_return std::nullopt;
}

/// Sends close_notify without waiting for the server's. Its errors say nothing about the page.
void send_close_notify(TlsStream &stream) {
  error_code error;
  stream.next_layer().non_blocking(true, error);
  if (!error) stream.shutdown(error);
}

/// Reads the response and ends TLS with close_notify, also at a timeout. It then waits for the server's close_notify,
/// which a closed socket would answer with a reset.
asio::awaitable<Failed> read_and_close_tls(Fetch<TlsStream> fetch) {
  fetch.watchdog.before_closing([&stream = fetch.stream] { send_close_notify(stream); });
  auto failed = co_await read_http_response(fetch);
  fetch.watchdog.before_closing({});
  if (fetch.watchdog.expired()) co_return failed;
  error_code ignored;
  fetch.begin_step();
  co_await fetch.stream.async_shutdown(asio::redirect_error(asio::use_awaitable, ignored));
  co_return failed;
}

asio::awaitable<Failed> fetch_tls(Fetch<tcp::socket> plain, TlsContext &tls) {
  TlsStream stream{plain.stream, tls.get()};
  const Fetch<TlsStream> fetch{plain.plan, plain.page, plain.reply, stream, plain.watchdog};
  if (auto failed = co_await tls_handshake(fetch)) co_return failed;
  if (auto failed = co_await send_http_request(fetch)) co_return failed;
  if (fetch.page.tls_compliant) co_return co_await read_and_close_tls(fetch);
  co_return co_await read_http_response(fetch);
}

asio::awaitable<Connection> open_connection(asio::io_context &loop, Target target) {
  tcp::socket socket{loop};
  Watchdog watchdog{socket, base::Instant::max()};
  if (auto failed = co_await connect(socket, target, watchdog, FirstSender::ours))
    co_return std::unexpected(std::move(*failed));
  co_return base::UniqueFd{socket.release()};
}

asio::awaitable<Failed> fetch_page(asio::io_context &loop, base::UniqueFd connected, PageExchange exchange) {
  tcp::socket socket{loop};
  if (auto failed = adopt(socket, std::move(connected), exchange.plan.target)) co_return failed;
  Watchdog watchdog{socket, exchange.end};
  const Fetch<tcp::socket> fetch{exchange.plan, exchange.page, exchange.reply, socket, watchdog};
  if (exchange.plan.tls) co_return co_await fetch_tls(fetch, exchange.tls);
  if (auto failed = co_await send_http_request(fetch)) co_return failed;
  co_return co_await read_http_response(fetch);
}

}  // namespace

std::string http_request(const HttpPage &page, parser::HttpProtocol protocol) {
  return base::format("GET {} HTTP/1.{}\r\nUser-Agent: KeepAliveClient\r\n{}Host: {}\r\n\r\n", page.path,
                      protocol == parser::HttpProtocol::http_1_1 ? 1 : 0,
                      protocol == parser::HttpProtocol::http_1_0 ? "" : "Connection: close\r\n", page.host);
}

void connect_for_page(asio::io_context &loop, const Target &target, std::function<void(Connection)> done) {
  asio::co_spawn(loop, open_connection(loop, target),
                 [done = std::move(done)](const std::exception_ptr &thrown, Connection connection) {
                   done(thrown ? std::unexpected(local_failure(thrown)) : std::move(connection));
                 });
}

void exchange_page(asio::io_context &loop, base::UniqueFd socket, PageExchange exchange,
                   std::function<void(Failed)> done) {
  asio::co_spawn(loop, fetch_page(loop, std::move(socket), exchange),
                 [done = std::move(done)](const std::exception_ptr &thrown, Failed failed) {
                   done(thrown ? local_failure(thrown) : std::move(failed));
                 });
}

}  // namespace sempervivum::checkers
