#include <array>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/steady_timer.hpp>

#include "checkers/probes/dns_probe.hpp"
#include "checkers/probes/endpoint.hpp"
#include "checkers/probes/http_reply.hpp"
#include "checkers/probes/ping_probe.hpp"
#include "servers.hpp"

namespace probe_test {

using namespace sempervivum;
using namespace sempervivum::checkers;
using namespace sempervivum::checkers::test;
using namespace std::chrono_literals;
using Kind = Outcome::Kind;

namespace {

/// A short timeout, only for tests of timeouts.
constexpr base::Duration soon = 100ms;

HttpProbe web(std::uint16_t port, base::Duration timeout = 5s) {
  HttpProbe probe;
  probe.target = target(port, timeout);
  HttpPage page;
  page.path = "/";
  page.host = "test";
  page.statuses = {{200, 299}};
  probe.pages.push_back(page);
  return probe;
}

ConnectionHandler answer(const std::string &text) {
  return [text](tcp::socket &socket) -> asio::awaitable<void> {
    co_await on_result(socket);
    co_await send_text(socket, text);
  };
}

/// Sends nothing until the client disconnects.
asio::awaitable<void> hang(tcp::socket &socket) {
  for (;;) co_await on_result(socket);
}

asio::awaitable<void> send_after(tcp::socket &socket, base::Duration pause, std::string text) {
  asio::steady_timer timer{socket.get_executor(), pause};
  co_await timer.async_wait(asio::use_awaitable);
  co_await send_text(socket, text);
}

asio::awaitable<void> trickle(tcp::socket &socket) {
  co_await send_text(socket, "HTTP/1.0 200 OK\r\n\r\n");
  for (;;) co_await send_after(socket, 20ms, "x");
}

asio::awaitable<void> flood(tcp::socket &socket) {
  const std::string much(1 << 16, 'x');
  co_await send_text(socket, "HTTP/1.0 200 OK\r\n\r\n");
  for (;;) co_await send_text(socket, much);
}

/// Chunks of a thousand bytes each that claim to be endless.
asio::awaitable<void> chunk_bomb(tcp::socket &socket) {
  co_await send_text(socket, "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n");
  for (;;) co_await send_text(socket, "7fffffffffffffff\r\n" + std::string(1000, 'x'));
}

asio::awaitable<void> close_at_once(tcp::socket &socket) {
  socket.close();
  co_return;
}

ConnectionHandler mail_server(const std::string &greeting, const std::string &helo) {
  return [greeting, helo](tcp::socket &socket) -> asio::awaitable<void> {
    co_await send_text(socket, greeting);
    co_await on_result(socket);
    co_await send_text(socket, helo);
    co_await on_result(socket);
    co_await send_text(socket, "221 bye\r\n");
  };
}

/// Answers each datagram with what `reply` makes of it.
class Responder {
 public:
  using Reply = std::function<std::string(std::string)>;
  Responder(asio::io_context &loop, Reply reply)
      : socket_{loop, {asio::ip::address_v4::loopback(), 0}}, reply_{std::move(reply)} {
    asio::co_spawn(loop, serve(), asio::detached);
  }
  std::uint16_t port() const { return socket_.local_endpoint().port(); }

 private:
  asio::awaitable<void> serve() {
    for (;;) {
      std::string bytes(2048, '\0');
      udp::endpoint sender;
      boost::system::error_code error;
      bytes.resize(co_await socket_.async_receive_from(asio::buffer(bytes), sender,
                                                       asio::redirect_error(asio::use_awaitable, error)));
      if (error) co_return;
      const auto answer = reply_(bytes);
      if (!answer.empty()) co_await socket_.async_send_to(asio::buffer(answer), sender, asio::use_awaitable);
    }
  }

  udp::socket socket_;
  Reply reply_;
};

/// A port whose accept queue is full, so that a new connection has to wait.
struct FullPort {
  explicit FullPort(asio::io_context &loop) : acceptor{loop, tcp::v4()}, guest{loop} {
    acceptor.bind({asio::ip::address_v4::loopback(), 0});
    acceptor.listen(0);
    guest.connect(acceptor.local_endpoint());
  }
  std::uint16_t port() const { return acceptor.local_endpoint().port(); }

  tcp::acceptor acceptor;
  tcp::socket guest;
};

#define ON_LOOPBACK    \
  IN_NETWORK_NAMESPACE \
  sempervivum::test::ip("link set lo up")

}  // namespace

TEST_CASE("an established connection passes, a refused one fails") {
  ON_LOOPBACK;
  ProbeFixture fixture;
  Server server{fixture.loop, hang};
  CHECK(fixture.run(TcpProbe{target(server.port())}) == good());
  CHECK(fixture.run(TcpProbe{target(1)}) == bad("Connection refused", FailureKind::refused));
}

TEST_CASE("a slow connection is awaited until the timeout or until the probe is cancelled") {
  ON_LOOPBACK;
  ProbeFixture fixture;
  FullPort opened{fixture.loop};
  FullPort closed{fixture.loop};
  FullPort full{fixture.loop};
  std::array<Listener, 3> listeners;
  std::array begun{fixture.begin(TcpProbe{target(opened.port())}, listeners[0]),
                   fixture.begin(TcpProbe{target(closed.port())}, listeners[1]),
                   fixture.begin(TcpProbe{target(opened.port())}, listeners[2])};
  CHECK(fixture.run(TcpProbe{target(full.port(), soon)}) == timed_out("connection timeout", soon));
  for (const auto &listener : listeners) REQUIRE_FALSE(listener.heard);
  begun[2].reset();
  opened.acceptor.accept();
  closed.acceptor.close();
  REQUIRE(sempervivum::test::run_until(fixture.loop, [&] { return listeners[0].heard && listeners[1].heard; }));
  CHECK(*listeners[0].heard == good());
  CHECK(*listeners[1].heard == bad("Connection refused", FailureKind::refused));
  CHECK_FALSE(listeners[2].heard);
}

TEST_CASE("an unreachable network fails, and a foreign source address yields no verdict") {
  ON_LOOPBACK;
  ProbeFixture fixture;
  auto away = target(80);
  away.address = *base::IpAddress::parse("192.0.2.1");
  CHECK(fixture.run(TcpProbe{away}) == bad("Network is unreachable", FailureKind::unreachable));
  auto strange = target(80);
  strange.source.made().address = *base::IpAddress::parse("192.0.2.9");
  CHECK(fixture.run(TcpProbe{strange}).kind == Kind::untried);
  auto nowhere = target(80);
  nowhere.source.made().interface = "none0";
  CHECK(fixture.run(TcpProbe{nowhere}).kind == Kind::untried);
}

TEST_CASE("a page is fetched and evaluated") {
  ON_LOOPBACK;
  ProbeFixture fixture;
  Server fine{fixture.loop, answer("HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhello")};
  Server missing{fixture.loop, answer("HTTP/1.1 404 Not Found\r\n\r\n")};
  CHECK(fixture.run(web(fine.port())) == good());
  CHECK(fixture.run(web(missing.port())) == bad("HTTP status code 404 (url /)", FailureKind::status, 404));
}

TEST_CASE("a probe fetches only the url that it is given") {
  ON_LOOPBACK;
  ProbeFixture fixture;
  Server fine{fixture.loop, answer("HTTP/1.1 200 OK\r\n\r\nhello")};
  auto probe = web(fine.port());
  probe.pages.push_back(probe.pages.front());
  probe.pages.back().digest = std::string(32, '0');
  CHECK(fixture.run(probe, 0) == good());
  const auto second = fixture.run(probe, 1);
  CHECK(second.kind == Kind::bad);
  CHECK(second.page == 1);
  CHECK(fine.served() == 2);
}

TEST_CASE("a slow server passes as long as no step is late") {
  ON_LOOPBACK;
  ProbeFixture fixture;
  Server page{fixture.loop, [](tcp::socket &socket) -> asio::awaitable<void> {
                co_await on_result(socket);
                co_await send_text(socket, "HTTP/1.0 200 OK\r\n\r\n");
                for (int piece = 0; piece < 12; ++piece) co_await send_after(socket, 100ms, "x");
              }};
  CHECK(fixture.run(web(page.port(), 500ms)) == good());
  Server mail{fixture.loop, [](tcp::socket &socket) -> asio::awaitable<void> {
                co_await send_after(socket, 700ms, "220 hi\r\n");
                co_await on_result(socket);
                co_await send_after(socket, 700ms, "250 ok\r\n");
                co_await on_result(socket);
                co_await send_after(socket, 700ms, "221 bye\r\n");
              }};
  CHECK(fixture.run(SmtpProbe{target(mail.port(), 1s), "me"}) == good());
}

TEST_CASE("an answer without end is given up, and is no verdict on the server") {
  ON_LOOPBACK;
  for (const auto handler : {trickle, flood, chunk_bomb}) {
    ProbeFixture fixture;
    Server server{fixture.loop, handler};
    const auto plan = web(server.port());
    std::optional<Outcome> heard;
    fixture.pages.fetch({std::make_shared<HttpProbe>(plan), 0, 100ms},
                        [&heard](Outcome outcome) { heard = std::move(outcome); });
    REQUIRE(sempervivum::test::run_until(fixture.loop, [&] { return heard.has_value(); }));
    CHECK(heard->kind == Kind::untried);
    CHECK(heard->why.find("the limit of a whole check") != std::string::npos);
    CheckPlan check;
    check.probe = plan;
    CHECK(probe_timeout(check) == 90s);
  }
}

TEST_CASE("a server may keep the connection open after a page that a pattern is searched in") {
  ON_LOOPBACK;
  ProbeFixture fixture;
  Server server{fixture.loop, [](tcp::socket &socket) -> asio::awaitable<void> {
                  co_await on_result(socket);
                  co_await send_text(socket, "HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nall");
                  co_await send_after(socket, 20ms, " is well");
                  co_await hang(socket);
                }};
  auto probe = web(server.port(), 500ms);
  probe.pages.front().regex.made().text = "well";
  CHECK(fixture.run(probe) == good());
}

TEST_CASE("a connect that this host forbids is no verdict, except for UDP_CHECK and PING_CHECK") {
  ON_LOOPBACK;
  sempervivum::test::ip("route add prohibit 192.0.2.1");
  ProbeFixture fixture;
  auto denied = web(80);
  denied.target.address = *base::IpAddress::parse("192.0.2.1");
  const auto permission = PingPermission::get();
  UdpProbe datagram;
  datagram.target = denied.target;
  const std::pair<Probe, Kind> rows[] = {
      {TcpProbe{denied.target}, Kind::untried},
      {denied, Kind::untried},
      {SmtpProbe{denied.target, "me"}, Kind::untried},
      {DnsProbe{denied.target, parser::DnsType::soa, {}}, Kind::untried},
      {datagram, Kind::bad},
      {PingProbe{denied.target}, Kind::bad},
  };
  for (const auto &row : rows) {
    const auto outcome = fixture.run(row.first);
    CAPTURE(row.first.index(), outcome.why);
    CHECK(outcome.kind == row.second);
    CHECK(outcome.why.find("Permission denied; this host forbids it, by SELinux") != std::string::npos);
  }
}

TEST_CASE("only an unreachable server makes an error of connect a failure") {
  for (const int code : {EPERM, EADDRNOTAVAIL, EINVAL}) CHECK(connect_failure(code).kind == Kind::untried);
  for (const int code : {ECONNREFUSED, EHOSTUNREACH, ENETDOWN}) CHECK(connect_failure(code).kind == Kind::bad);
  CHECK(connect_failure(ENOBUFS).lacked_resources);
  CHECK(send_failure({EPERM, boost::system::system_category()}).kind == Kind::bad);
}

TEST_CASE("a misbehaving web server yields a verdict within the timeout") {
  ON_LOOPBACK;
  struct Row {
    ConnectionHandler handler;
    std::string_view why;
    base::Duration timeout = 5s;
  };
  const Row rows[] = {
      {hang, "Timeout WEB read; connect_timeout allows 0.1 s for each step", soon},
      {close_at_once, ""},
      {answer(""), "no data received"},
      {answer("HTTP/1.0 200"), "no complete HTTP header"},
      {answer("\x16\x03\x01\x02"), "no complete HTTP header"},
      {answer(std::string(2000, 'x')), "no complete HTTP header"},
      {answer(std::string(HttpReply::max_header_size + 1000, 'x')), "invalid HTTP response"},
  };
  for (const auto &row : rows) {
    CAPTURE(row.why);
    ProbeFixture fixture;
    Server server{fixture.loop, row.handler};
    const auto outcome = fixture.run(web(server.port(), row.timeout));
    CHECK(outcome.kind == Kind::bad);
    CAPTURE(outcome.why);
    CHECK(outcome.why.starts_with(row.why));
  }
}

TEST_CASE("a server without TLS fails a TLS check") {
  ON_LOOPBACK;
  ProbeFixture fixture;
  Server plain{fixture.loop, answer("HTTP/1.0 200 OK\r\n\r\n")};
  Server silent{fixture.loop, hang};
  auto probe = web(plain.port());
  probe.tls = true;
  CHECK(fixture.run(probe).why.starts_with("SSL handshake/communication error"));
  auto waiting = web(silent.port(), soon);
  waiting.tls = true;
  CHECK(fixture.run(waiting).why.starts_with("Timeout SSL handshake"));
}

TEST_CASE("SMTP_CHECK sends HELO and QUIT") {
  ON_LOOPBACK;
  struct Row {
    ConnectionHandler handler;
    Outcome outcome;
  };
  const Row rows[] = {
      {mail_server("220 hi\r\n", "250 ok\r\n"), good()},
      {mail_server("554 no\r\n", "250 ok\r\n"), bad("Bad greeting banner from server")},
      {mail_server("220 hi\r\n", "501 no\r\n"), bad("Bad HELO response from server")},
      {hang, timed_out("Read timeout from server", soon)},
  };
  for (const auto &row : rows) {
    CAPTURE(row.outcome.why);
    ProbeFixture fixture;
    Server server{fixture.loop, row.handler};
    const auto outcome =
        fixture.run(SmtpProbe{target(server.port(), row.outcome.why.starts_with("Read timeout") ? soon : 5s), "me"});
    CHECK(outcome.kind == row.outcome.kind);
    CHECK(outcome.why == row.outcome.why);
    CHECK(outcome.in_dialogue == (row.outcome != good()));
  }
}

TEST_CASE("a DNS check passes only if the response matches its query") {
  ON_LOOPBACK;
  const auto with = [](char flags, char code, bool other_id) {
    return [=](std::string question) {
      question[0] = static_cast<char>(question[0] ^ (other_id ? 1 : 0));
      question[2] = flags;
      question[3] = code;
      return question;
    };
  };
  const auto evaluated = [](const Responder::Reply &reply, base::Duration timeout) {
    ProbeFixture fixture;
    Responder server{fixture.loop, reply};
    return fixture.run(DnsProbe{target(server.port(), timeout), parser::DnsType::a, std::string{"example.org"}});
  };
  CHECK(evaluated(with('\x81', '\x80', false), 5s) == good());
  CHECK(evaluated(with('\x81', '\x83', false), 5s) ==
        explained(bad("read error occurred. (rcode = 3)"), "the server answers NXDOMAIN"));
  CHECK(evaluated(with('\x81', '\x80', true), soon) == timed_out("read timeout from socket.", soon));
  ProbeFixture fixture;
  Responder refusing{fixture.loop, with('\x81', '\x85', false)};
  const auto refused = fixture.run(DnsProbe{target(refusing.port()), parser::DnsType::soa, {}});
  CHECK(refused.bare_reason() == "read error occurred. (rcode = 5)");
  CHECK(refused.why.find("REFUSED; the check asks for the root's SOA record") != std::string::npos);
  CHECK(fixture.run(DnsProbe{target(1), parser::DnsType::a, std::string{"example.org"}}) ==
        bad("failed to read socket; errno 111 (Connection refused)", FailureKind::refused));
  CHECK(evaluated([](const std::string &) { return std::string{}; }, soon) ==
        timed_out("read timeout from socket.", soon));
}

TEST_CASE("UDP_CHECK passes unless it is rejected or a required reply is missing") {
  ON_LOOPBACK;
  ProbeFixture fixture;
  Responder silent{fixture.loop, [](const std::string &) { return std::string{}; }};
  Responder polite{fixture.loop, [](const std::string &) { return std::string{"pong"}; }};
  UdpProbe probe;
  probe.target = target(silent.port(), soon);
  CHECK(fixture.run(probe) == good());
  probe.require_reply = true;
  CHECK(fixture.run(probe) == timed_out("no reply", soon));
  probe.target = target(polite.port());
  CHECK(fixture.run(probe) == good());
  probe.reply = parser::BytePattern{"pang", std::string("\xff\xff\xff\xff")};
  CHECK(fixture.run(probe) == bad("reply data mismatch"));
  probe.target = target(1);
  CHECK(fixture.run(probe) == bad("Connection refused", FailureKind::refused));
}

TEST_CASE("PING_CHECK works over IPv4 and IPv6, and its sysctl is restored") {
  ON_LOOPBACK;
  ProbeFixture fixture;
  {
    const auto permission = PingPermission::get();
    REQUIRE(permission);
    CHECK(fixture.run(PingProbe{target(0)}) == good());
    auto long_reply = target(0);
    long_reply.address = *base::IpAddress::parse("::1");
    CHECK(fixture.run(PingProbe{long_reply}) == good());
  }
  CHECK(fixture.run(PingProbe{target(0)}).kind == Kind::untried);
}

}  // namespace probe_test
