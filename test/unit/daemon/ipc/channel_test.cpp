#include <signal.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <boost/asio/io_context.hpp>
#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "catch.hpp"
#include "daemon/host/service_manager.hpp"
#include "daemon/ipc/control_channel.hpp"
#include "daemon/temporary_directory.hpp"
#include "event/signals.hpp"

namespace channel_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using daemon::ControlChannel;
using daemon::ControlMessage;
using Kind = ControlMessage::Kind;

namespace {

/// Both ends of a channel on one loop; the right end records what it receives.
struct Wire {
  boost::asio::io_context io{1};
  std::vector<ControlMessage> heard;
  bool closed = false;
  std::optional<ControlChannel> left;
  std::optional<ControlChannel> right;

  Wire() {
    auto ends = daemon::make_channel();
    REQUIRE(ends);
    left.emplace(io, std::move(ends->first), ControlChannel::Callbacks{[](const ControlMessage &) {}, [] {}});
    right.emplace(io, std::move(ends->second),
                  ControlChannel::Callbacks{[this](ControlMessage message) { heard.push_back(std::move(message)); },
                                            [this] { closed = true; }});
  }

  void turn() {
    io.restart();
    io.run_for(50ms);
  }

  bool run_until_heard(std::size_t count) {
    io.restart();
    while (heard.size() < count && io.run_one_for(5s) > 0) continue;
    return heard.size() == count;
  }
};

}  // namespace

TEST_CASE("messages arrive whole and in order") {
  Wire wire;
  wire.left->send({Kind::started, {}, {}});
  wire.left->send({Kind::status, "VI_1 MASTER", {}});
  wire.turn();
  REQUIRE(wire.heard.size() == 2);
  CHECK(wire.heard[0].kind == Kind::started);
  CHECK(wire.heard[0].text.empty());
  CHECK(wire.heard[1].kind == Kind::status);
  CHECK(wire.heard[1].text == "VI_1 MASTER");
}

TEST_CASE("a memory file is passed with a message and can be read") {
  Wire wire;
  const std::string contents(100000, 'x');
  auto file = daemon::memory_file("test", contents);
  REQUIRE(file);
  wire.left->send({Kind::reload, {}, std::move(*file)});
  wire.turn();
  REQUIRE(wire.heard.size() == 1);
  CHECK(daemon::read_memory_file(wire.heard[0].file.borrow()) == contents);
}

TEST_CASE("closing one end of a channel is reported to the other") {
  Wire wire;
  wire.left.reset();
  wire.turn();
  CHECK(wire.closed);
  wire.right->send({Kind::started, {}, {}});
  CHECK(wire.right->is_idle());
}

TEST_CASE("a destroyed channel runs no callbacks") {
  Wire wire;
  wire.left->send({Kind::started, {}, {}});
  wire.right.reset();
  wire.turn();
  CHECK(wire.heard.empty());
  CHECK_FALSE(wire.closed);
}

TEST_CASE("messages that do not fit the socket buffer arrive later, in order") {
  Wire wire;
  constexpr std::size_t count = 3000;
  for (std::size_t number = 0; number < count; ++number) wire.left->send({Kind::command, std::to_string(number)});
  CHECK_FALSE(wire.left->is_idle());
  REQUIRE(wire.run_until_heard(count));
  for (std::size_t number = 0; number < count; ++number) REQUIRE(wire.heard[number].text == std::to_string(number));
  CHECK(wire.left->is_idle());
}

TEST_CASE("a queued state message is replaced by a later one for the same subject, at the same position") {
  Wire wire;
  std::size_t filling = 0;
  for (; wire.left->is_idle(); ++filling) wire.left->send({Kind::command});
  for (int value = 1; value <= 1000; ++value) {
    wire.left->send_latest({Kind::session, "a" + std::to_string(value)}, "a");
    wire.left->send_latest({Kind::session, "b" + std::to_string(value)}, "b");
  }
  wire.left->send({Kind::reloaded});
  wire.left->send_latest({Kind::session, "last a"}, "a");
  REQUIRE(wire.run_until_heard(filling + 3));
  CHECK(wire.heard[filling].text == "last a");
  CHECK(wire.heard[filling + 1].text == "b1000");
  CHECK(wire.heard[filling + 2].kind == Kind::reloaded);
}

TEST_CASE("a body of any length arrives whole, and is not replaced once sending has begun") {
  Wire wire;
  std::string body;
  for (int number = 0; number < 500000; ++number) body += std::to_string(number);
  wire.left->send_latest({.kind = Kind::report, .text = "vrrp", .body = body});
  wire.left->send_latest({.kind = Kind::report, .text = "vrrp", .body = "short"});
  REQUIRE(wire.run_until_heard(2));
  CHECK(wire.heard[0].text == "vrrp");
  CHECK((wire.heard[0].body == body));
  CHECK(wire.heard[1].body == "short");
}

TEST_CASE("the last messages of a process that has exited can still be read") {
  Wire wire;
  wire.right->send({Kind::ask});
  wire.left->send({.kind = Kind::overrides, .body = "{}"});
  wire.left.reset();
  const auto last = wire.right->take_arrived();
  REQUIRE(last.size() == 1);
  CHECK(last[0].body == "{}");
}

TEST_CASE("signals are delivered through the event loop") {
  event::block_signals();
  boost::asio::io_context io{1};
  std::vector<int> seen;
  constexpr std::array numbers{SIGUSR1, SIGHUP};
  const event::SignalWatcher watcher{
      io, numbers, [&seen](const signalfd_siginfo &info) { seen.push_back(static_cast<int>(info.ssi_signo)); }};
  kill(getpid(), SIGUSR1);
  kill(getpid(), SIGHUP);
  io.run_for(50ms);
  std::ranges::sort(seen);
  CHECK(seen == std::vector<int>{SIGHUP, SIGUSR1});
}

TEST_CASE("the service manager is notified, and its environment variable is removed") {
  const test::TemporaryDirectory directory;
  const auto path = directory.path("notify");
  const base::UniqueFd socket_fd{socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK, 0)};
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  std::copy(path.begin(), path.end(), address.sun_path);
  REQUIRE(bind(socket_fd.number(), reinterpret_cast<const sockaddr *>(&address), sizeof address) == 0);
  const auto next = [&socket_fd] {
    std::array<char, 256> text{};
    recv(socket_fd.number(), text.data(), text.size() - 1, 0);
    return std::string{text.data()};
  };
  setenv("NOTIFY_SOCKET", path.c_str(), 1);
  auto manager = daemon::ServiceManager::from_environment();
  CHECK(getenv("NOTIFY_SOCKET") == nullptr);
  manager.ready();
  CHECK(next() == "READY=1\nMAINPID=" + std::to_string(getpid()));
  manager.reloading();
  CHECK(next().starts_with("RELOADING=1\nMONOTONIC_USEC="));
  manager.stopping();
  CHECK(next() == "STOPPING=1");
  manager.status("VI_1 MASTER");
  CHECK(next() == "STATUS=VI_1 MASTER");
  manager.failed(22);
  CHECK(next() == "ERRNO=22");
}

TEST_CASE("without a service manager nothing is sent") {
  unsetenv("NOTIFY_SOCKET");
  daemon::ServiceManager::from_environment().ready();
  CHECK(getenv("NOTIFY_SOCKET") == nullptr);
}

}  // namespace channel_test
