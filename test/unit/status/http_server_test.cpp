#include "daemon/api/http_server.hpp"

#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <array>
#include <boost/asio/io_context.hpp>
#include <cerrno>
#include <cstring>
#include <optional>
#include <vector>

#include "catch.hpp"
#include "daemon/api/listen.hpp"
#include "daemon/temporary_directory.hpp"
#include "namespace.hpp"

namespace http_server_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using daemon::HttpAnswer;
using daemon::HttpLimits;
using daemon::HttpRequest;
using daemon::HttpServer;

namespace {

/// A server that echoes the request, and a client for it.
struct ServerFixture {
  test::TemporaryDirectory directory;
  boost::asio::io_context io{1};
  std::string path = directory.path("status.sock");
  std::optional<HttpServer> server;

  explicit ServerFixture(HttpLimits limits = {.time = 30s}) {
    auto socket = daemon::listen_at({.path = path, .mode = 0666});
    REQUIRE(socket);
    server.emplace(io, std::move(*socket), limits, [](const HttpRequest &request, const HttpServer::Respond &respond) {
      respond({200, request.method + " " + request.target});
    });
  }

  base::UniqueFd connect() const {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    std::memcpy(address.sun_path, path.c_str(), path.size());
    base::UniqueFd socket{::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)};
    REQUIRE(::connect(socket.number(), reinterpret_cast<const sockaddr *>(&address), sizeof address) == 0);
    return socket;
  }

  /// Everything up to the end of the connection.
  std::string read(const base::UniqueFd &socket) {
    std::string text;
    std::array<char, 4096> part{};
    const auto deadline = base::Clock::now() + 20s;
    while (base::Clock::now() < deadline) {
      io.restart();
      io.poll();
      pollfd notifications{socket.number(), POLLIN, 0};
      if (poll(&notifications, 1, 5) <= 0) continue;
      const auto size = ::read(socket.number(), part.data(), part.size());
      if (size <= 0) return text;
      text.append(part.data(), static_cast<std::size_t>(size));
    }
    FAIL("the connection does not end");
    return text;
  }

  std::string answer(const std::string &request) {
    const auto socket = connect();
    // As much as fits: nobody reads more of it than the limit.
    std::ignore = send(socket.number(), request.data(), request.size(), MSG_NOSIGNAL);
    return read(socket);
  }
};

std::string status_line(const std::string &answer) { return answer.substr(0, answer.find("\r\n")); }

}  // namespace

TEST_CASE("a request gets its answer, and the connection ends") {
  ServerFixture fixture;
  const auto answer = fixture.answer("GET /livez HTTP/1.1\r\nHost: x\r\n\r\n");
  CHECK(status_line(answer) == "HTTP/1.1 200 OK");
  CHECK(answer.ends_with("\r\n\r\nGET /livez"));
}

TEST_CASE("an invalid or oversized request gets an error response") {
  ServerFixture fixture;
  CHECK(status_line(fixture.answer("how are you?\r\n\r\n")) == "HTTP/1.1 400 Bad Request");
  CHECK(status_line(fixture.answer("GET /" + std::string(1'000'000, 'x'))).starts_with("HTTP/1.1 431"));
  CHECK(status_line(fixture.answer("POST / HTTP/1.1\r\nContent-Length: 1000000\r\n\r\n")).starts_with("HTTP/1.1 413"));
}

TEST_CASE("an incomplete request times out") {
  ServerFixture fixture{{.time = 50ms}};
  CHECK(fixture.answer("GET /livez HTT").empty());
  CHECK(fixture.server->connections() == 0);
}

TEST_CASE("a client that disconnects before its response leaks nothing") {
  ServerFixture fixture;
  {
    const auto socket = fixture.connect();
    CHECK(send(socket.number(), "GET / HTTP/1.1\r\n\r\n", 18, MSG_NOSIGNAL) == 18);
  }
  CHECK(status_line(fixture.answer("GET / HTTP/1.1\r\n\r\n")) == "HTTP/1.1 200 OK");
  CHECK(test::run_until(fixture.io, [&] { return fixture.server->connections() == 0; }));
}

TEST_CASE("a thousand idle clients use only their user's share of connections") {
  ServerFixture fixture;
  std::vector<base::UniqueFd> clients;
  for (int count = 0; count < 1000; ++count) {
    clients.push_back(fixture.connect());
    fixture.io.poll();
  }
  CHECK(fixture.server->connections() == 4);
  CHECK(status_line(fixture.read(clients.back())) == "HTTP/1.1 503 Service Unavailable");
  clients.clear();
  CHECK(test::run_until(fixture.io, [&] { return fixture.server->connections() == 0; }));
  CHECK(status_line(fixture.answer("GET / HTTP/1.1\r\n\r\n")) == "HTTP/1.1 200 OK");
}

TEST_CASE("a socket gets the requested mode, and replaces a stale socket file") {
  test::TemporaryDirectory directory;
  const auto path = directory.path("new/status.sock");
  REQUIRE(daemon::listen_at({.path = path, .mode = 0666}));
  REQUIRE(daemon::listen_at({.path = path, .mode = 0600}));
  struct stat facts{};
  REQUIRE(stat(path.c_str(), &facts) == 0);
  CHECK(S_ISSOCK(facts.st_mode));
  CHECK((facts.st_mode & 0777) == 0600);
}

TEST_CASE("a path that is too long for a socket is refused, with the reason") {
  const auto failed = daemon::listen_at({.path = "/tmp/" + std::string(103, 'x')});
  REQUIRE_FALSE(failed);
  CHECK(failed.error().code == ENAMETOOLONG);
}

TEST_CASE("a socket file is removed by its owner unless it has been replaced") {
  test::TemporaryDirectory directory;
  const auto path = directory.path("status.sock");
  const auto exists = [&] { return std::filesystem::exists(path); };
  const auto first = daemon::listen_at({.path = path});
  auto file = std::make_optional<daemon::SocketFile>(path);
  file.reset();
  CHECK_FALSE(exists());
  const auto second = daemon::listen_at({.path = path});
  file.emplace(path);
  const auto third = daemon::listen_at({.path = path});
  file.reset();
  CHECK(exists());
}

}  // namespace http_server_test
