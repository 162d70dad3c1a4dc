#include <fcntl.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <syslog.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <boost/asio/io_context.hpp>
#include <csignal>
#include <ctime>
#include <fstream>
#include <iterator>
#include <memory>
#include <string>

#include "base/fd.hpp"
#include "base/format.hpp"
#include "catch.hpp"
#include "daemon/log/line_stamp.hpp"
#include "daemon/log/logging.hpp"
#include "daemon/log/relay_sink.hpp"
#include "daemon/log/stream_sink.hpp"
#include "daemon/log/syslog_sink.hpp"
#include "daemon/temporary_directory.hpp"

namespace log_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using base::Severity;

namespace {

/// A log daemon that reads only when told to.
class FakeLogDaemon {
 public:
  explicit FakeLogDaemon(const std::string &path) : socket_{socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK, 0)} {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    std::copy(path.begin(), path.end(), address.sun_path);
    unlink(path.c_str());
    REQUIRE(bind(socket_.number(), reinterpret_cast<const sockaddr *>(&address), sizeof address) == 0);
  }

  /// The next line; empty: none.
  std::string next() {
    std::array<char, 2048> line{};
    const auto size = recv(socket_.number(), line.data(), line.size(), 0);
    return size > 0 ? std::string{line.data(), static_cast<std::size_t>(size)} : std::string{};
  }

 private:
  base::UniqueFd socket_;
};

std::string contents(const std::string &path) {
  std::ifstream file{path};
  return {std::istreambuf_iterator<char>{file}, {}};
}

std::unique_ptr<daemon::StreamSink> file_stream(const std::string &path) {
  return std::make_unique<daemon::StreamSink>(base::UniqueFd{open(path.c_str(), O_WRONLY | O_CREAT, 0600)});
}

/// Returns the part of a line after its timestamp.
bool ends_with(const std::string &text, const std::string &end) { return text.ends_with(end); }

}  // namespace

TEST_CASE("log timestamps have the formats of keepalived and syslog") {
  setenv("TZ", "UTC", 1);
  tzset();
  CHECK(daemon::stamped_line(1795417406, "text") == "Mon Nov 23 07:03:26 2026: text\n");
  CHECK(daemon::stamped_line(0, "") == "Thu Jan  1 00:00:00 1970: \n");
  CHECK(daemon::syslog_stamp(1795417406) == "Nov 23 07:03:26");
  CHECK(daemon::syslog_stamp(0) == "Jan  1 00:00:00");
}

TEST_CASE("a syslog line carries priority, time, name and pid") {
  const test::TemporaryDirectory directory;
  FakeLogDaemon log_daemon{directory.path("log")};
  daemon::SyslogSink sink{"Keepalived_vrrp", LOG_LOCAL1, directory.path("log")};
  sink.write(Severity::warning, "hello");
  const auto line = log_daemon.next();
  CHECK(line.starts_with(base::format("<{}>", LOG_LOCAL1 | LOG_WARNING)));
  CHECK(ends_with(line, base::format(" Keepalived_vrrp[{}]: hello", getpid())));
}

TEST_CASE("a syslog daemon on a stream socket gets whole lines, however slowly it reads") {
  const test::TemporaryDirectory directory;
  const auto path = directory.path("log");
  const base::UniqueFd listener{socket(AF_UNIX, SOCK_STREAM, 0)};
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  std::ranges::copy(path, address.sun_path);
  REQUIRE(bind(listener.number(), reinterpret_cast<const sockaddr *>(&address), sizeof address) == 0);
  REQUIRE(listen(listener.number(), 1) == 0);
  daemon::SyslogSink sink{"K", LOG_DAEMON, path};
  boost::asio::io_context io;
  const daemon::SyslogPump pump{io, sink};
  const std::string filling(1000, 'x');
  int written = 0;
  while (sink.waiting() < 30) {
    sink.write(Severity::info, base::format("{} line {}", filling, written));
    REQUIRE(++written < 10000);
  }
  const base::UniqueFd stream{accept(listener.number(), nullptr, nullptr)};
  std::string heard;
  std::array<char, 5000> room{};
  for (int turn = 0; std::ranges::count(heard, '\0') < written && turn < 100000; ++turn) {
    const auto size = recv(stream.number(), room.data(), room.size(), MSG_DONTWAIT);
    if (size > 0) heard.append(room.data(), static_cast<std::size_t>(size));
    io.restart();
    io.poll();
  }
  std::size_t at = 0;
  for (int line = 0; line < written; ++line) {
    const auto end = heard.find('\0', at);
    REQUIRE(end != std::string::npos);
    REQUIRE(ends_with(heard.substr(at, end - at), base::format("]: {} line {}", filling, line)));
    at = end + 1;
  }
  CHECK(sink.lost() == 0);
}

TEST_CASE("log lines that do not fit the buffer are queued and later sent in order") {
  const test::TemporaryDirectory directory;
  FakeLogDaemon log_daemon{directory.path("log")};
  daemon::SyslogSink sink{"K", LOG_DAEMON, directory.path("log")};
  boost::asio::io_context io;
  const daemon::SyslogPump pump{io, sink};
  int written = 0;
  while (sink.waiting() < 30) {
    sink.write(Severity::info, base::format("line {}", written));
    REQUIRE(++written < 100000);
  }
  for (int line = 0; line < written; ++line) {
    auto next = log_daemon.next();
    for (int turn = 0; next.empty() && turn < 1000; ++turn) {
      io.restart();
      io.run_for(10ms);
      next = log_daemon.next();
    }
    REQUIRE(ends_with(next, base::format("]: line {}", line)));
  }
  CHECK(sink.waiting() == 0);
}

TEST_CASE("the oldest queued lines are dropped on overflow, and the loss is logged") {
  const test::TemporaryDirectory directory;
  FakeLogDaemon log_daemon{directory.path("log")};
  daemon::SyslogSink sink{"K", LOG_DAEMON, directory.path("log")};
  while (sink.lost() < 3) sink.write(Severity::info, "line");
  CHECK(sink.waiting() == daemon::SyslogSink::max_queued);
  while (sink.waiting() > 0) {
    while (!log_daemon.next().empty()) {
    }
    sink.flush();
  }
  std::string last;
  for (auto line = log_daemon.next(); !line.empty(); line = log_daemon.next()) last = line;
  CHECK(ends_with(last, "]: 3 lines were not logged"));
  CHECK(sink.lost() == 0);
}

TEST_CASE("the log reconnects to a restarted syslog daemon") {
  const test::TemporaryDirectory directory;
  daemon::SyslogSink sink{"K", LOG_DAEMON, directory.path("log")};
  sink.write(Severity::info, "nobody listens");
  CHECK(sink.lost() == 1);
  {
    FakeLogDaemon first{directory.path("log")};
    sink.write(Severity::info, "one");
    CHECK(ends_with(first.next(), "1 lines were not logged"));
    CHECK(ends_with(first.next(), "one"));
  }
  FakeLogDaemon second{directory.path("log")};
  sink.write(Severity::info, "two");
  CHECK(ends_with(second.next(), "two"));
}

TEST_CASE("without a syslog daemon one socket is kept, and lost lines are counted until the daemon appears") {
  const test::TemporaryDirectory directory;
  daemon::SyslogSink sink{"K", LOG_DAEMON, directory.path("log")};
  const auto descriptor = sink.socket().number();
  for (std::uint64_t line = 1; line <= 3; ++line) {
    sink.write(Severity::info, "nobody listens");
    CHECK(sink.lost() == line);
  }
  CHECK(sink.socket().number() == descriptor);
  FakeLogDaemon log_daemon{directory.path("log")};
  sink.write(Severity::info, "heard");
  CHECK(ends_with(log_daemon.next(), "3 lines were not logged"));
  CHECK(ends_with(log_daemon.next(), "heard"));
  CHECK(sink.lost() == 0);
}

TEST_CASE("queued lines come out in order once drained") {
  const test::TemporaryDirectory directory;
  daemon::AsyncSink sink{file_stream(directory.path("log"))};
  for (int line = 0; line < 100; ++line) sink.write(Severity::info, "line " + std::to_string(line));
  REQUIRE(sink.drain(5s));
  const auto text = contents(directory.path("log"));
  CHECK(std::ranges::count(text, '\n') == 100);
  CHECK(ends_with(text, ": line 99\n"));
  CHECK(text.find("line 7\n") < text.find("line 8\n"));
}

TEST_CASE("the thread of a relay writes all lines in order") {
  const test::TemporaryDirectory directory;
  daemon::RelaySink sink{file_stream(directory.path("log"))};
  sink.start();
  for (int line = 0; line < 1000; ++line) sink.write(Severity::info, "line " + std::to_string(line));
  REQUIRE(sink.drain(5s));
  std::ifstream file{directory.path("log")};
  int count = 0;
  for (std::string line; std::getline(file, line); ++count) REQUIRE(ends_with(line, base::format(": line {}", count)));
  CHECK(count == 1000);
}

TEST_CASE("a stuck log target does not block the caller, and drain reports it") {
  std::signal(SIGPIPE, SIG_IGN);  // as in the daemon
  std::array<int, 2> ends{};
  REQUIRE(pipe2(ends.data(), O_CLOEXEC) == 0);
  base::UniqueFd read_end{ends[0]};
  daemon::AsyncSink sink{std::make_unique<daemon::StreamSink>(base::UniqueFd{ends[1]})};
  const std::string line(1000, 'x');
  for (int count = 0; count < 2000; ++count) sink.write(Severity::info, line);
  CHECK_FALSE(sink.drain(50ms));
  read_end.close();  // lets the worker end
}

TEST_CASE("the log is written to every configured target") {
  const test::TemporaryDirectory directory;
  daemon::Options options;
  options.syslog = false;
  options.log_file = directory.path("file");
  options.log_detail = 1;
  for (const auto delivery : {daemon::Delivery::relayed, daemon::Delivery::queued}) {
    daemon::Logging logging{options, "K", delivery};
    logging.log().info("number {}", 5);
    logging.log().detail("more");
    REQUIRE(logging.drain(5s));
  }
  const auto text = contents(directory.path("file"));
  CHECK(std::ranges::count(text, '\n') == 4);
  CHECK(ends_with(text, ": more\n"));
}

TEST_CASE("a write error on the log file is reported once, to another target") {
  daemon::StreamSink full{base::UniqueFd{open("/dev/full", O_WRONLY)}};
  full.write(Severity::info, "one");
  CHECK(full.take_failure() == ENOSPC);
  full.write(Severity::info, "two");
  CHECK(full.take_failure() == 0);
}

TEST_CASE("a log file is never opened through a link") {
  const test::TemporaryDirectory directory;
  directory.write("victim", "");
  REQUIRE(symlink(directory.path("victim").c_str(), directory.path("link").c_str()) == 0);
  daemon::Options options;
  options.syslog = false;
  options.log_file = directory.path("link");
  daemon::Logging logging{options, "K", daemon::Delivery::relayed};
  logging.log().info("text");
  CHECK(contents(directory.path("victim")).empty());
}

}  // namespace log_test
