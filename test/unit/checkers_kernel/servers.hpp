/// Servers that behave as a test wants, on 127.0.0.1, in the test's own loop.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/udp.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>
#include <functional>
#include <string>

#include "checkers/probes/http_fetch.hpp"
#include "checkers/probes/page_fetcher.hpp"
#include "checkers/probes/probe.hpp"
#include "namespace.hpp"

namespace sempervivum::checkers::test {

namespace asio = boost::asio;
using asio::ip::tcp;
using asio::ip::udp;

/// What a server does with one connection.
using ConnectionHandler = std::function<asio::awaitable<void>(tcp::socket &)>;

/// Listens at a port of its own choice until the end of the scope.
class Server {
 public:
  Server(asio::io_context &loop, ConnectionHandler handler)
      : acceptor_{loop, {asio::ip::address_v4::loopback(), 0}}, handler_{std::move(handler)} {
    asio::co_spawn(loop, serve(), asio::detached);
  }

  std::uint16_t port() const { return acceptor_.local_endpoint().port(); }
  int served() const { return served_; }

 private:
  asio::awaitable<void> serve() {
    for (;;) {
      boost::system::error_code error;
      auto socket = co_await acceptor_.async_accept(asio::redirect_error(asio::use_awaitable, error));
      if (error) co_return;
      ++served_;
      try {
        co_await handler_(socket);
      } catch (const boost::system::system_error &) {
        // The client has gone.
      }
    }
  }

  tcp::acceptor acceptor_;
  ConnectionHandler handler_;
  int served_ = 0;
};

inline asio::awaitable<void> send_text(tcp::socket &socket, std::string text) {
  co_await asio::async_write(socket, asio::buffer(text), asio::use_awaitable);
}

inline asio::awaitable<std::string> on_result(tcp::socket &socket) {
  std::string text(1024, '\0');
  text.resize(co_await socket.async_read_some(asio::buffer(text), asio::use_awaitable));
  co_return text;
}

/// A script runner for tests that have no scripts.
class NoScripts final : public base::ScriptRunner {
 public:
  void run(const base::Command &, base::Duration, Done done) override { done({base::RunResult::Kind::not_started, 2}); }
};

/// Runs both halves of a web check in the test's process.
class LocalFetcher final : public PageFetcher {
 public:
  explicit LocalFetcher(asio::io_context &loop) : loop_{loop} {}

  void configure(std::optional<FetchSetup> setup) override { REQUIRE(tls_.configure(setup.value().keys)); }

  void fetch(PageOrder order, Done done) override {
    connect_for_page(loop_, order.plan->target, [this, order, done](Connection connection) {
      if (!connection) return done(connection.error());
      const auto reply = std::make_shared<HttpReply>(order.page());
      exchange_page(loop_, std::move(*connection),
                    {*order.plan, order.page(), *reply, tls_, base::Clock::now() + order.limit},
                    [order, done, reply](const auto &failed) { done(failed ? *failed : reply->evaluate()); });
    });
  }

 private:
  asio::io_context &loop_;
  TlsContext tls_;
};

/// Stores the result of a probe.
struct Listener final : ProbeListener {
  void on_result(Outcome outcome, base::Instant) override { heard = std::move(outcome); }
  std::optional<Outcome> heard;
};

/// Everything a probe needs, and running one to its end.
struct ProbeFixture {
  asio::io_context loop{1};
  NoScripts scripts;
  LocalFetcher pages{loop};
  ProbeTools tools{loop, scripts, pages};

  ProbeFixture() { pages.configure(FetchSetup{.uses_tls = true}); }

  std::unique_ptr<RunningProbe> begin(Probe probe, ProbeListener &asker, std::size_t page = 0) {
    auto plan = std::make_shared<CheckPlan>();
    plan->probe = std::move(probe);
    plan->verdict.delay_loop = std::chrono::milliseconds{100};
    return std::make_unique<RunningProbe>(plan, tools, asker, page);
  }

  Outcome run(Probe probe, std::size_t page = 0) {
    Listener listener;
    const auto running = begin(std::move(probe), listener, page);
    REQUIRE(sempervivum::test::run_until(loop, [&] { return listener.heard.has_value(); }));
    return *listener.heard;
  }
};

inline Target target(std::uint16_t port, base::Duration timeout = std::chrono::seconds{5}) {
  Target target;
  target.address = *base::IpAddress::parse("127.0.0.1");
  target.port = port;
  target.timeout = timeout;
  return target;
}

}  // namespace sempervivum::checkers::test
