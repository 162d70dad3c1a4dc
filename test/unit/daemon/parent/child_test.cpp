#include "daemon/parent/child.hpp"

#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "catch.hpp"
#include "fake_runner.hpp"

namespace child_test {

using namespace sempervivum;
using namespace daemon;
using namespace std::chrono_literals;
using Kind = ControlMessage::Kind;

namespace {

constexpr auto soon = 6ms;
constexpr auto never = 1h;

/// A child whose process hangs. The test plays its end of the channel.
struct Bench {
  Bench() = default;
  Bench(const Bench &) = delete;
  Bench &operator=(const Bench &) = delete;
  ~Bench() { reap(); }

  void fork_process() {
    auto ends = make_channel();
    REQUIRE(ends);
    const auto pid = fork();
    if (pid == 0) {
      prctl(PR_SET_PDEATHSIG, SIGKILL);
      for (;;) pause();
    }
    REQUIRE(pid > 0);
    process = pid;
    socket = std::move(ends->second);
    child.on_forked(pid, std::move(ends->first), std::make_shared<Configuration>());
  }

  void start() {
    fork_process();
    child.on_started();
  }

  void reap() {
    if (process == 0) return;
    kill(process, SIGKILL);
    waitpid(std::exchange(process, 0), nullptr, 0);
  }

  ExitedProcess end_process() {
    reap();
    return child.on_exit();
  }

  /// Runs the loop until every timer that was set before, for `delay` or less, has expired.
  void pass(base::Duration delay) {
    bool passed = false;
    boost::asio::steady_timer timer{io, delay + 1ms};
    timer.async_wait([&passed](const auto &) { passed = true; });
    io.restart();
    while (!passed) io.run_one();
  }

  /// Returns whether the process is killed within five seconds, with this text in the log.
  bool is_killed(std::string_view text) {
    int status = 0;
    for (const auto end = base::Clock::now() + 5s; base::Clock::now() < end; pass(soon)) {
      if (waitpid(process, &status, WNOHANG) != process) continue;
      process = 0;
      return WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL && logged(text) == 1;
    }
    return false;
  }

  std::ptrdiff_t logged(std::string_view text) const {
    return std::ranges::count_if(book.lines, [&](const auto &line) { return line.find(text) != std::string::npos; });
  }

  std::vector<Kind> received() const {
    std::vector<Kind> kinds;
    while (const auto message = receive_message(socket.borrow())) kinds.push_back(message->kind);
    return kinds;
  }

  boost::asio::io_context io;
  test::LogBook book;
  pid_t process = 0;
  base::UniqueFd socket;
  int starts = 0;
  std::vector<Kind> heard;
  Child child{ChildKind::vrrp,
              io,
              base::Log{book},
              {.start = [this] { ++starts; }, .message = [this](ControlMessage one) { heard.push_back(one.kind); }}};
};

}  // namespace

TEST_CASE_METHOD(Bench, "a child counts as dead from its crash until its successor has started") {
  start();
  const auto crashed = child.configuration();
  const auto exited = end_process();
  CHECK(exited.had_started);
  CHECK(child.pid() == 0);
  child.record_crash(crashed);
  child.restart_later(exited);
  pass(soon);
  CHECK(starts == 1);
  fork_process();
  CHECK(child.has_died());
  CHECK(child.is_starting());
  CHECK(child.crashed_with() == ConfigurationSet{crashed});
  child.on_started();
  CHECK_FALSE(child.has_died());
  CHECK_FALSE(child.is_starting());
  CHECK(child.crashed_with().empty());
}

TEST_CASE_METHOD(Bench, "a stop, a decommission or another start ends the wait for a start") {
  start();
  const auto exited = end_process();
  if (GENERATE(false, true))
    child.restart_later(exited);
  else
    child.retry_start();
  SECTION("stop") { child.expect_stop(never); }
  SECTION("decommission") { child.decommission(never); }
  SECTION("start") { fork_process(); }
  pass(base::Retry::first_delay);
  CHECK(starts == 0);
}

TEST_CASE_METHOD(Bench, "a fork that keeps failing is tried again, and logged once") {
  for (const int attempt : {1, 2}) {
    child.on_fork_failed({EAGAIN, "fork"});
    CHECK(child.is_starting());
    pass(attempt * base::Retry::first_delay);
    CHECK(starts == attempt);
  }
  CHECK(logged("Cannot start the VRRP child process") == 1);
}

TEST_CASE_METHOD(Bench, "a child that does not answer a reload is killed, even if it completes its startup") {
  fork_process();
  child.send_reload({Kind::reload}, soon);
  child.on_started();
  CHECK(received() == std::vector{Kind::reload});
  CHECK(is_killed("has not answered for 0.006 s: killed"));
}

TEST_CASE_METHOD(Bench, "an answer, a postponement or a stop ends the wait for the answer to a reload") {
  start();
  child.send_reload({Kind::reload}, soon);
  SECTION("answer") { child.on_reload_answered(nullptr); }
  SECTION("postponement") {
    child.postpone_reload(never, [] {});
  }
  SECTION("stop") { child.expect_stop(never); }
  for (int round = 0; round < 10; ++round) pass(soon);
  CHECK(logged("killed") == 0);
}

TEST_CASE_METHOD(Bench, "a postponed reload is sent again, and only an applied one changes the configuration") {
  start();
  const auto before = child.configuration();
  child.send_reload({Kind::reload}, never);
  child.postpone_reload(soon, [this] { child.send_reload({Kind::reload}, never); });
  pass(soon);
  CHECK(received() == std::vector{Kind::reload, Kind::reload});
  child.on_reload_answered(nullptr);
  CHECK(child.configuration() == before);
  const auto applied = std::make_shared<Configuration>();
  child.on_reload_answered(applied);
  CHECK(child.configuration() == applied);
}

TEST_CASE_METHOD(Bench, "no later reload cancels or delays the kill of a decommissioned child") {
  start();
  child.decommission(soon);
  child.decommission(never);
  child.send_reload({Kind::reload}, never);
  child.postpone_reload(never, [] {});
  child.on_reload_answered(nullptr);
  CHECK(received() == std::vector{Kind::decommission});
  CHECK(is_killed("did not stop within"));
  CHECK(end_process().was_decommissioned);
  CHECK_FALSE(child.has_died());
}

TEST_CASE_METHOD(Bench, "the limit of a process that has exited does not apply to its successor") {
  start();
  child.decommission(soon);
  end_process();
  start();
  pass(soon);
  CHECK(logged("killed") == 0);
  CHECK_FALSE(child.is_decommissioned());
}

TEST_CASE_METHOD(Bench, "the wait for a notify script starts the limit of an exit again") {
  start();
  child.decommission(soon);
  child.on_awaits_script(never);
  pass(soon);
  CHECK(logged("killed") == 0);
  CHECK(child.is_decommissioned());
}

TEST_CASE_METHOD(Bench, "a child that another process has told to stop has a limit too, and counts as dead") {
  start();
  child.on_awaits_script(soon);
  CHECK(is_killed("did not stop within"));
  end_process();
  CHECK(child.has_died());
}

TEST_CASE_METHOD(Bench, "a child that is starting or decommissioned is not asked to wait for a successor") {
  fork_process();
  if (GENERATE(false, true)) {
    child.on_started();
    child.decommission(never);
  }
  child.hand_over({Kind::hand_over}, never);
  CHECK_FALSE(child.is_handing_over());
  CHECK(std::ranges::count(received(), Kind::hand_over) == 0);
}

TEST_CASE_METHOD(Bench, "a child is killed unless it confirms a handover, after which it is still heard") {
  start();
  child.hand_over({Kind::hand_over}, soon);
  child.expect_stop(soon);
  CHECK(child.is_handing_over());
  CHECK(received() == std::vector{Kind::hand_over});
  SECTION("without a confirmation") { CHECK(is_killed("did not stop within")); }
  SECTION("with a confirmation") {
    child.on_handed_over();
    CHECK_FALSE(child.running());
    REQUIRE(send_message(socket.borrow(), {Kind::events}));
    pass(soon);
    CHECK(logged("killed") == 0);
    CHECK(heard == std::vector{Kind::events});
  }
}

TEST_CASE_METHOD(Bench, "an unanswered request for a report is repeated only after three seconds") {
  start();
  const auto now = base::Clock::now();
  for (const auto later : {0s, 2s, 3s}) child.request_report(ReportKind::status, now + later);
  CHECK(received().size() == 2);
  child.on_report(ReportKind::status);
  child.request_report(ReportKind::status, now + 3s);
  CHECK(received() == std::vector{Kind::report_wanted});
}

}  // namespace child_test
