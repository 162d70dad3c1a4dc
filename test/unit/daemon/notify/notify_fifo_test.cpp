#include "daemon/notify/notify_fifo.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <cerrno>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <string>

#include "catch.hpp"
#include "daemon/notify/messenger.hpp"
#include "daemon/temporary_directory.hpp"
#include "fake_runner.hpp"
#include "without_descriptors.hpp"

namespace notify_fifo_test {

using namespace sempervivum;
using daemon::NotifyFifo;

namespace {

struct FifoFixture {
  sempervivum::test::TemporaryDirectory directory;
  boost::asio::io_context io;
  sempervivum::test::LogBook book;
  daemon::ScriptStarter starter{io};
  std::string path = directory.path("fifo");

  daemon::FifoSettings settings() const { return {path, {geteuid(), getegid()}, std::nullopt}; }
  NotifyFifo make() { return {io, base::Log{book}, starter, settings()}; }
};

std::string read_all(const base::UniqueFd &fifo) {
  std::string text(1 << 20, '\0');
  const auto size = read(fifo.number(), text.data(), text.size());
  text.resize(size < 0 ? 0 : static_cast<std::size_t>(size));
  return text;
}

base::UniqueFd open_reader(const std::string &path) {
  return base::UniqueFd{open(path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC)};
}

void reap_children_of_other_tests() {
  while (waitpid(-1, nullptr, __WALL | WNOHANG) > 0) continue;
}

bool a_child_ends_by_sigterm() {
  for (int status = 0; waitpid(-1, &status, __WALL) > 0;)
    if (WIFSIGNALED(status) && WTERMSIG(status) == SIGTERM) return true;
  return false;
}

}  // namespace

TEST_CASE("lines arrive in order, and the FIFO is removed by its creator") {
  FifoFixture fixture;
  {
    auto fifo = fixture.make();
    const auto reader = open_reader(fixture.path);
    fifo.write("one");
    fifo.write("two");
    CHECK(read_all(reader) == "one\ntwo\n");
  }
  CHECK_FALSE(std::filesystem::exists(fixture.path));
  CHECK(fixture.book.lines.empty());
}

TEST_CASE("while the FIFO is full, lines are queued and the newest are kept") {
  FifoFixture fixture;
  auto fifo = fixture.make();
  const std::string padding(1000, 'x');
  const auto count = NotifyFifo::max_queued + 200;
  for (std::size_t line = 0; line < count; ++line) fifo.write(std::to_string(line) + padding);
  CHECK(fixture.book.lines.size() == 1);
  const auto reader = open_reader(fixture.path);
  std::string text;
  const auto last = "\n" + std::to_string(count - 1) + padding + "\n";
  while (!text.ends_with(last)) {
    text += read_all(reader);
    fixture.io.run_for(std::chrono::milliseconds{1});
    fixture.io.restart();
  }
  CHECK(text.starts_with("0x"));
  CHECK(fixture.book.lines.size() == 2);
}

TEST_CASE("a file that is not our FIFO is left untouched") {
  FifoFixture fixture;
  const base::UniqueFd file{open(fixture.path.c_str(), O_CREAT | O_WRONLY | O_CLOEXEC, 0600)};
  {
    auto fifo = fixture.make();
    fifo.write("line");
  }
  CHECK(std::filesystem::file_size(fixture.path) == 0);
  CHECK(fixture.book.lines.size() == 1);
}

TEST_CASE("the reader script is terminated even if its FIFO is closed right after the start") {
  reap_children_of_other_tests();
  {
    FifoFixture fixture;
    auto settings = fixture.settings();
    settings.reader = base::Command{"/bin/sh", {"sh", "-c", "exec sleep 10"}, geteuid(), getegid()};
    const NotifyFifo fifo{fixture.io, base::Log{fixture.book}, fixture.starter, settings};
  }
  CHECK(a_child_ends_by_sigterm());
}

TEST_CASE("the reload of a handover ends the reader script at once") {
  FifoFixture fixture;
  auto settings = fixture.settings();
  settings.reader = base::Command{"/bin/sh", {"sh", "-c", "echo $$ > $0; exec sleep 10"}, geteuid(), getegid()};
  daemon::Messenger messenger{fixture.io, base::Log{fixture.book}, fixture.starter};
  messenger.configure({{settings}, std::nullopt});
  // The loop waits only for the result of the start.
  REQUIRE(fixture.io.run_one() == 1);
  const auto fifo = open_reader(fixture.path);
  pollfd line{fifo.number(), POLLIN, 0};
  REQUIRE(poll(&line, 1, 10'000) == 1);
  const pid_t script = std::stoi(read_all(fifo));
  messenger.await_successor();
  messenger.configure({{settings}, std::nullopt});
  // The reload itself reaps a script that has died quickly.
  int status = 0;
  const bool was_reaped = waitpid(script, &status, __WALL) < 0 && errno == ECHILD;
  CHECK((was_reaped || (WIFSIGNALED(status) && WTERMSIG(status) == SIGTERM)));
}

TEST_CASE("a reload lets the reader script read the line of another process, for a limited time") {
  using namespace std::chrono_literals;
  FifoFixture fixture;
  auto settings = fixture.settings();
  const auto starts = fixture.directory.path("starts");
  settings.reader = base::Command{"/bin/sh", {"sh", "-c", "echo >> $0; exec sleep 20", starts}, geteuid(), getegid()};
  NotifyFifo fifo{fixture.io, base::Log{fixture.book}, fixture.starter, settings};
  const auto has_started = [&](std::uintmax_t times) {
    const auto is_reached = [&] {
      return std::filesystem::exists(starts) && std::filesystem::file_size(starts) == times;
    };
    for (const auto end = base::Clock::now() + 10s; !is_reached() && base::Clock::now() < end;) {
      fixture.io.restart();
      fixture.io.run_for(10ms);
    }
    return is_reached();
  };
  REQUIRE(has_started(1));
  std::ofstream{fixture.path} << "never read\n";
  const auto reloaded_at = base::Clock::now();
  fifo.reload(500ms);
  REQUIRE(has_started(2));
  CHECK(base::Clock::now() - reloaded_at >= 500ms);
}

TEST_CASE("lines are queued while a resource shortage prevents opening the FIFO") {
  FifoFixture fixture;
  {
    std::optional<sempervivum::test::WithoutDescriptors> shortage{std::in_place};
    auto fifo = fixture.make();
    fifo.write("one");
    fixture.io.run_one();
    shortage.reset();
    const auto reader = open_reader(fixture.path);
    fixture.io.run_for(std::chrono::seconds{10});
    CHECK(read_all(reader) == "one\n");
  }
  CHECK_FALSE(std::filesystem::exists(fixture.path));
  CHECK(fixture.book.lines.size() == 1);
}

}  // namespace notify_fifo_test
