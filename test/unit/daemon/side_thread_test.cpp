#include "event/side_thread.hpp"

#include <pthread.h>
#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <chrono>
#include <filesystem>
#include <limits>

#include "catch.hpp"
#include "daemon/dbus/bus.hpp"
#include "daemon/dump/dump.hpp"
#include "daemon/scripts/script_runner.hpp"
#include "daemon/snmp/snmp_agent.hpp"
#include "event/service_thread.hpp"
#include "fake_runner.hpp"
#include "temporary_directory.hpp"

namespace side_thread_test {

using namespace sempervivum;
using namespace std::chrono_literals;

namespace {

/// Makes thread creation fail while it exists, by requesting an oversized stack.
class NoThreads {
 public:
  NoThreads() {
    pthread_getattr_default_np(&former_);
    pthread_attr_t attributes;
    pthread_attr_init(&attributes);
    pthread_attr_setstacksize(&attributes, std::numeric_limits<std::size_t>::max() / 4 * 3);
    pthread_setattr_default_np(&attributes);
    pthread_attr_destroy(&attributes);
  }
  NoThreads(const NoThreads &) = delete;
  NoThreads &operator=(const NoThreads &) = delete;
  ~NoThreads() {
    pthread_setattr_default_np(&former_);
    pthread_attr_destroy(&former_);
  }

 private:
  pthread_attr_t former_{};
};

struct ThreadFixture {
  boost::asio::io_context io{1};
  sempervivum::test::LogBook book;
  base::Log log{book};

  /// Exactly one line, with these words in it.
  bool logged(std::string_view text) const {
    return book.lines.size() == 1 && book.lines.front().find(text) != std::string::npos;
  }
};

base::RunResult run(ThreadFixture &fixture, daemon::ScriptRunner &runner) {
  std::optional<base::RunResult> result;
  runner.run({"/bin/true", {"true"}, geteuid(), getegid()}, 5s, [&result](const auto &end) { result = end; });
  const auto deadline = base::Clock::now() + 10s;
  while (!result) {
    REQUIRE(base::Clock::now() < deadline);
    fixture.io.restart();
    fixture.io.run_one_for(100ms);
  }
  return *result;
}

}  // namespace

TEST_CASE("a side thread has a small stack, does its work and ends") {
  event::use_side_stacks();
  std::size_t stack = 0;
  event::SideThread thread;
  CHECK(thread.join_within(0ms));
  REQUIRE(thread.begin([&stack] {
    pthread_attr_t attributes;
    pthread_getattr_np(pthread_self(), &attributes);
    pthread_attr_getstacksize(&attributes, &stack);
    pthread_attr_destroy(&attributes);
  }));
  CHECK(thread.begun());
  REQUIRE(thread.join_within(10s));
  CHECK(stack <= event::side_stack_size);
}

TEST_CASE("without a thread D-Bus logs the failure") {
  ThreadFixture fixture;
  {
    const NoThreads none;
    daemon::Bus bus{fixture.io, fixture.log, {}, {}};
    bus.show({{"VI_1", "/path"}});
    bus.publish_state("VI_1", 2);
    bus.announce_reload();
  }
  CHECK(fixture.logged("is not available: cannot start a thread (a limit of tasks"));
}

TEST_CASE("without a thread SNMP logs the failure") {
  ThreadFixture fixture;
  {
    const NoThreads none;
    daemon::SnmpAgent agent{fixture.io, fixture.log, {}, 0, {}};
    agent.send([] { return std::vector<daemon::SnmpTrap>{}; });
  }
  CHECK(fixture.logged("is not available: cannot start a thread (a limit of tasks"));
}

TEST_CASE("without a thread there is no dump, and the next one is written") {
  const sempervivum::test::TemporaryDirectory directory;
  ThreadFixture fixture;
  {
    daemon::DumpWriter writer{fixture.io, fixture.log};
    {
      const NoThreads none;
      writer.write(directory.path("first"), "text", {});
    }
    CHECK(fixture.logged("No dump to " + directory.path("first")));
    writer.write(directory.path("second"), "text", {});
  }
  CHECK_FALSE(std::filesystem::exists(directory.path("first")));
  CHECK(std::filesystem::file_size(directory.path("second")) == 4);
}

TEST_CASE("a script lacks resources while no thread can be started") {
  ThreadFixture fixture;
  daemon::ScriptRunner runner{fixture.io};
  {
    const NoThreads none;
    CHECK(run(fixture, runner).lacked_resources());
  }
  CHECK(run(fixture, runner) == base::RunResult{base::RunResult::Kind::exited, 0});
}

TEST_CASE("the thread of a service starts when the resource shortage has ended") {
  ThreadFixture fixture;
  const auto ran = std::make_shared<std::atomic<bool>>(false);
  const auto prepare = [] { return base::SystemResult<void>{}; };
  std::optional<NoThreads> none{std::in_place};
  event::ServiceThread thread{fixture.io, fixture.log, {"Test", "test", prepare, [ran] { *ran = true; }, {}}};
  fixture.io.run_one();
  CHECK(fixture.logged("Test is not available"));
  none.reset();
  fixture.io.run_for(10s);
  thread.join_within(10s);
  CHECK(*ran);
}

}  // namespace side_thread_test
