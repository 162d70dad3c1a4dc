#include "daemon/scripts/script_runner.hpp"

#include <fcntl.h>
#include <signal.h>
#include <sys/file.h>
#include <sys/wait.h>
#include <unistd.h>

#include <boost/asio/steady_timer.hpp>
#include <cerrno>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <memory>
#include <optional>
#include <string>

#include "catch.hpp"
#include "daemon/temporary_directory.hpp"
#include "without_descriptors.hpp"

namespace script_runner_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using base::RunResult;
using Kind = RunResult::Kind;
using ExitDetection = daemon::ScriptRunner::ExitDetection;

namespace {

base::Command shell(std::string text) { return {"/bin/sh", {"sh", "-c", std::move(text)}, geteuid(), getegid()}; }

/// A loop that gives up after a deadline.
struct Loop {
  boost::asio::io_context io{1};
  daemon::ScriptRunner runner;

  explicit Loop(ExitDetection notice = ExitDetection::pidfd) : runner{io, notice} {}

  RunResult run(const base::Command &command, base::Duration timeout) {
    std::optional<RunResult> result;
    runner.run(command, timeout, [&result](const RunResult &end) { result = end; });
    CHECK_FALSE(result);
    wait_until([&result] { return result.has_value(); });
    return *result;
  }

  template <class Condition>
  void wait_until(Condition condition) {
    const auto deadline = base::Clock::now() + 10s;
    while (!condition()) {
      REQUIRE(base::Clock::now() < deadline);
      io.restart();
      io.run_one_for(100ms);
    }
  }
};

/// A script whose exec hangs while this object exists, because it holds a lease on the file.
class HangingScript {
 public:
  HangingScript() {
    std::ofstream{command.path} << "#!/bin/sh\n";
    std::filesystem::permissions(command.path, std::filesystem::perms::owner_all);
    lease_ = base::UniqueFd{open(command.path.c_str(), O_RDONLY | O_CLOEXEC)};
    // The default signal for a broken lease would end the test.
    REQUIRE(fcntl(lease_.number(), F_SETSIG, SIGURG) == 0);
    REQUIRE(fcntl(lease_.number(), F_SETLEASE, F_WRLCK) == 0);
  }

  const test::TemporaryDirectory directory;
  const base::Command command{directory.path("hangs"), {"hangs"}, geteuid(), getegid()};

 private:
  base::UniqueFd lease_;
};

}  // namespace

TEST_CASE("the result of a script is delivered through the event loop") {
  Loop loop;
  CHECK(loop.run(shell("exit 0"), 5s) == RunResult{Kind::exited, 0});
  CHECK(loop.run(shell("exit 3"), 0s) == RunResult{Kind::exited, 3});
  CHECK(loop.run(shell("kill -TERM $$"), 5s) == RunResult{Kind::signalled, SIGTERM});
  CHECK(loop.run({"/nonexistent", {"x"}, geteuid(), getegid()}, 5s) == RunResult{Kind::not_started, ENOENT});
  CHECK(loop.runner.running() == 0);
}

TEST_CASE("a script that times out is terminated with its process group") {
  Loop loop;
  const auto before = base::Clock::now();
  CHECK(loop.run(shell("sleep 60 & wait"), 50ms) == RunResult{Kind::timed_out, SIGTERM});
  CHECK(base::Clock::now() - before < 1s);
}

TEST_CASE("a script that ignores SIGTERM is killed after two seconds") {
  Loop loop;
  const auto before = base::Clock::now();
  CHECK(loop.run(shell("trap '' TERM; while :; do sleep 0.1; done"), 50ms) == RunResult{Kind::timed_out, SIGKILL});
  CHECK(base::Clock::now() - before >= 2s);
}

TEST_CASE("a script that timed out keeps its exit status only if it ignored SIGTERM") {
  Loop loop;
  CHECK(loop.run(shell("trap '' TERM; sleep 1"), 500ms) == RunResult{Kind::exited, 0});
  CHECK(loop.run(shell("trap 'exit 0' TERM; sleep 3 & wait"), 500ms).kind == Kind::timed_out);
  CHECK(loop.run(shell("trap 'sleep 0.2; exit 143' TERM; sleep 3 & wait"), 500ms).kind == Kind::timed_out);
}

TEST_CASE("a hundred scripts run at once") {
  Loop loop;
  int ended = 0;
  for (int run = 0; run < 100; ++run)
    loop.runner.run(shell("exit 0"), 5s, [&ended](const RunResult &end) { ended += end.ok() ? 1 : 0; });
  CHECK(loop.runner.running() == 100);
  loop.wait_until([&loop] { return loop.runner.running() == 0; });
  CHECK(ended == 100);
}

TEST_CASE("without pidfds a script's exit is detected through SIGCHLD") {
  event::block_signals();
  Loop loop{ExitDetection::sigchld};
  CHECK(loop.run(shell("exit 0"), 5s) == RunResult{Kind::exited, 0});
  CHECK(loop.run(shell("sleep 0.1; exit 4"), 5s) == RunResult{Kind::exited, 4});
  CHECK(loop.run(shell("sleep 60 & wait"), 50ms) == RunResult{Kind::timed_out, SIGTERM});
  int ended = 0;
  for (int run = 0; run < 20; ++run) loop.runner.run(shell("exit 0"), 5s, [&ended](const RunResult &) { ++ended; });
  loop.wait_until([&ended] { return ended == 20; });
}

TEST_CASE("a callback may start the next script") {
  Loop loop;
  int ended = 0;
  std::function<void(const RunResult &)> again = [&](const RunResult &) {
    if (++ended < 3) loop.runner.run(shell("exit 0"), 5s, again);
  };
  loop.runner.run(shell("exit 0"), 5s, again);
  loop.wait_until([&ended] { return ended == 3; });
}

TEST_CASE("a script left behind by its runner finishes, and its callback is not called") {
  const test::TemporaryDirectory directory;
  const auto mark = directory.path("mark");
  bool called = false;
  {
    Loop loop;
    loop.runner.run(shell("sleep 0.2; echo done > " + mark), 5s, [&called](const RunResult &) { called = true; });
  }
  // Earlier cases may have left children too.
  while (wait(nullptr) > 0) continue;
  CHECK(std::ifstream{mark}.good());
  CHECK_FALSE(called);
}

TEST_CASE("a check that is ended has no result, and other scripts go on") {
  Loop loop;
  std::optional<RunResult> check;
  std::optional<RunResult> other;
  loop.runner.run(shell("sleep 60"), 60s, [&check](const RunResult &end) { check = end; });
  // Scripts start in order, so the check runs by now.
  REQUIRE(loop.run(shell("exit 0"), 0s).ok());
  loop.runner.run(shell("sleep 0.2"), 0s, [&other](const RunResult &end) { other = end; });
  CHECK(loop.runner.running_checks() == std::set<std::string>{"/bin/sh"});
  loop.runner.end_checks();
  loop.wait_until([&loop] { return loop.runner.running() == 0; });
  CHECK_FALSE(check);
  CHECK((other && other->ok()));
}

TEST_CASE("a check that starts only when its runner is destroyed is ended too") {
  const test::TemporaryDirectory directory;
  const auto mark = directory.path("mark");
  {
    Loop loop;
    loop.runner.run(shell("sleep 5; echo done > " + mark), 60s, [](const RunResult &) {});
    loop.runner.end_checks();
  }
  while (wait(nullptr) > 0) continue;
  CHECK_FALSE(std::ifstream{mark}.good());
}

TEST_CASE("scripts that hang in exec delay no other script, and time out") {
  const HangingScript hanging;
  Loop loop;
  int timed_out = 0;
  for (int run = 0; run < 100; ++run)
    loop.runner.run(hanging.command, 2s,
                    [&](const RunResult &end) { timed_out += end.kind == Kind::timed_out ? 1 : 0; });
  CHECK(loop.run(shell("exit 0"), 5s).ok());
  CHECK(timed_out == 0);
  loop.wait_until([&] { return loop.runner.running() == 0; });
  CHECK(timed_out == 100);
}

TEST_CASE("a script that hangs in its exec keeps none of our locks") {
  const HangingScript hanging;
  const auto open_lock = [&] {
    return base::UniqueFd{open(hanging.directory.path("lock").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600)};
  };
  Loop loop;
  {
    const auto lock = open_lock();
    REQUIRE(flock(lock.number(), LOCK_EX) == 0);
    loop.runner.run(hanging.command, 1h, [](const RunResult &) {});
    CHECK(loop.run(shell("exit 0"), 5s).ok());
  }
  CHECK(flock(open_lock().number(), LOCK_EX | LOCK_NB) == 0);
}

TEST_CASE("exit status 127 is a result unless the host is short of resources") {
  Loop loop;
  CHECK(loop.run(shell("exit 127"), 5s) == RunResult{Kind::exited, 127});
  const test::WithoutDescriptors shortage;
  CHECK(loop.run(shell("exit 0"), 5s) == RunResult{Kind::not_started, EMFILE});
}

TEST_CASE("a script that fails to load during a shortage counts as not started") {
  const test::TemporaryDirectory directory;
  Loop loop;
  std::optional<RunResult> result;
  const auto mark = directory.path("mark");
  loop.runner.run(shell(": > " + mark + "; while [ -e " + mark + " ]; do sleep 0.02; done; exit 127"), 10s,
                  [&result](const RunResult &end) { result = end; });
  loop.wait_until([&mark] { return std::filesystem::exists(mark); });
  const test::WithoutDescriptors shortage;
  unlink(mark.c_str());
  loop.wait_until([&result] { return result.has_value(); });
  CHECK(result->lacked_resources());
}

TEST_CASE("the end of a script that another process has started is noticed, also without a pidfd") {
  Loop predecessor;
  pid_t script = 0;
  predecessor.runner.run_tied(shell("exec sleep 600"), [&script](pid_t pid) { script = pid; }, {});
  predecessor.wait_until([&script] { return script != 0; });
  Loop loop;
  bool has_ended = false;
  {
    std::optional<test::WithoutDescriptors> shortage;
    if (GENERATE(false, true)) shortage.emplace();
    loop.runner.adopt(script, [&has_ended] { has_ended = true; });
  }
  loop.io.poll();
  CHECK_FALSE(has_ended);
  kill(script, SIGKILL);
  predecessor.wait_until([&predecessor] { return predecessor.runner.running() == 0; });
  loop.wait_until([&has_ended] { return has_ended; });
}

}  // namespace script_runner_test
