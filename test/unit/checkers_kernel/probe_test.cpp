#include <array>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/steady_timer.hpp>

#include "checkers/probes/dns_probe.hpp"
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

asio::awaitable<void> trickle(tcp::socket &socket) {
  asio::steady_timer timer{socket.get_executor()};
  co_await send_text(socket, "HTTP/1.0 200 OK\r\n\r\n");
  for (;;) {
    timer.expires_after(20ms);
    co_await timer.async_wait(asio::use_awaitable);
    co_await send_text(socket, "x");
  }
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
  CHECK(fixture.run(TcpProbe{target(1)}) == bad("Connection refused"));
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
  CHECK(fixture.run(TcpProbe{target(full.port(), soon)}) == bad("connection timeout"));
  for (const auto &listener : listeners) REQUIRE_FALSE(listener.heard);
  begun[2].reset();
  opened.acceptor.accept();
  closed.acceptor.close();
  REQUIRE(sempervivum::test::run_until(fixture.loop, [&] { return listeners[0].heard && listeners[1].heard; }));
  CHECK(*listeners[0].heard == good());
  CHECK(*listeners[1].heard == bad("Connection refused"));
  CHECK_FALSE(listeners[2].heard);
}

TEST_CASE("an unreachable network fails, and a foreign source address yields no verdict") {
  ON_LOOPBACK;
  ProbeFixture fixture;
  auto away = target(80);
  away.address = *base::IpAddress::parse("192.0.2.1");
  CHECK(fixture.run(TcpProbe{away}) == bad("Network is unreachable"));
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
  CHECK(fixture.run(web(missing.port())) == bad("HTTP status code 404 (url /)"));
}

TEST_CASE("every URL must pass, and the first failure ends the check") {
  ON_LOOPBACK;
  ProbeFixture fixture;
  Server fine{fixture.loop, answer("HTTP/1.1 200 OK\r\n\r\nhello")};
  auto probe = web(fine.port());
  probe.pages.push_back(probe.pages.front());
  probe.pages.back().digest = std::string(32, '0');
  probe.pages.push_back(probe.pages.front());
  CHECK(fixture.run(probe).kind == Kind::bad);
  CHECK(fine.served() == 2);
}

TEST_CASE("a misbehaving web server yields a verdict within the timeout") {
  ON_LOOPBACK;
  struct Row {
    ConnectionHandler handler;
    std::string_view why;
    base::Duration timeout = 5s;
    std::string_view or_why = why;
  };
  const Row rows[] = {
      {hang, "Timeout WEB read", soon},
      {trickle, "Timeout WEB read", soon},
      // Either the timeout or the size limit ends it, whichever comes first.
      {flood, "Timeout WEB read", soon, "the page is too long"},
      {chunk_bomb, "Timeout WEB read", soon, "the page is too long"},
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
    CHECK((outcome.why.starts_with(row.why) || outcome.why.starts_with(row.or_why)));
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
      {hang, bad("Read timeout from server")},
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
  CHECK(evaluated(with('\x81', '\x83', false), 5s) == bad("read error occurred. (rcode = 3)"));
  CHECK(evaluated(with('\x81', '\x80', true), soon) == bad("read timeout from socket."));
  ProbeFixture fixture;
  CHECK(fixture.run(DnsProbe{target(1), parser::DnsType::a, std::string{"example.org"}}) ==
        bad("failed to read socket; errno 111 (Connection refused)"));
  CHECK(evaluated([](const std::string &) { return std::string{}; }, soon) == bad("read timeout from socket."));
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
  CHECK(fixture.run(probe) == bad("no reply"));
  probe.target = target(polite.port());
  CHECK(fixture.run(probe) == good());
  probe.reply = parser::BytePattern{"pang", std::string("\xff\xff\xff\xff")};
  CHECK(fixture.run(probe) == bad("reply data mismatch"));
  probe.target = target(1);
  CHECK(fixture.run(probe) == bad("Connection refused"));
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
