#include <signal.h>

#include <boost/asio/io_context.hpp>
#include <set>

#include "catch.hpp"
#include "event/notify_scripts.hpp"
#include "fake_runner.hpp"
#include "problem_texts.hpp"

namespace notify_failures_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using Texts = std::vector<std::string>;
using Kind = base::RunResult::Kind;
using Role = event::NotifyScripts::Role;

namespace {

constexpr base::RunResult status_3{Kind::exited, 3};

struct FailuresFixture {
  event::NotifyLimits limits{};
  boost::asio::io_context io{};
  event::Timers timers{io};
  test::FakeRunner runner{};
  test::LogBook book{};
  std::set<std::string> removed{};
  Texts events{};
  event::NotifyScripts scripts{
      io,
      runner,
      timers,
      base::Log{book},
      limits,
      {[this](const std::string &, const base::Command &command) { return !removed.contains(command.path); },
       [this](const std::string &subject, const std::string &text) { events.push_back(subject + ": " + text); }}};

  Texts problems() const { return test::problem_texts(scripts, base::Clock::now()); }

  void submit(const Texts &paths, Role role, const std::string &subject = "VI_1") {
    event::NotifyScripts::Commands commands;
    for (const auto &path : paths) commands.push_back({.path = path, .argv = {path}});
    scripts.submit(subject, std::move(commands), 1h, role);
  }
  void run(const std::string &path, Role role, base::RunResult result = {}) {
    submit({path}, role);
    runner.end(result);
  }
};

}  // namespace

TEST_CASE("a notify script that fails is logged, and reported as an event and as a health problem") {
  const auto [result, cause] =
      GENERATE(table<base::RunResult, std::string>({{status_3, "exit status 3"},
                                                    {{Kind::signalled, SIGKILL}, "ended by signal 9"},
                                                    {{Kind::not_started, EACCES}, "Permission denied"}}));
  FailuresFixture fixture;
  fixture.run("/master", Role::active, result);
  CHECK(fixture.book.lines.size() == 1);
  CHECK(fixture.events == Texts{"VI_1: /master failed: " + cause});
  CHECK(fixture.problems() == Texts{"WARNING notify_failed: notify script /master of VI_1 failed: " + cause});
}

TEST_CASE("a notify failure is cleared only by a script for a later state of the same instance") {
  FailuresFixture fixture;
  fixture.submit({"/master", "/any"}, Role::active);
  fixture.runner.end(status_3);
  fixture.runner.end();
  fixture.run("/lower", Role::stays_active);
  fixture.submit({"/master"}, Role::active, "VI_2");
  fixture.runner.end();
  fixture.submit({}, Role::inactive);
  CHECK(fixture.problems().size() == 1);
  fixture.run("/fault", Role::inactive);
  CHECK(fixture.problems().empty());
}

TEST_CASE("a reload that removes a notify script clears its failure") {
  FailuresFixture fixture;
  fixture.run("/master", Role::active, status_3);
  fixture.scripts.on_reload();
  CHECK(fixture.problems().size() == 1);
  fixture.removed = {"/master", "/deleted"};
  fixture.scripts.on_reload();
  fixture.run("/deleted", Role::inactive, status_3);
  CHECK(fixture.problems().empty());
  CHECK(fixture.book.has("(VI_1) notify script /deleted failed: exit status 3"));
}

TEST_CASE("a notify script that is terminated after its state has ended does not count as failed") {
  FailuresFixture fixture;
  fixture.submit({"/master"}, Role::active);
  SECTION("a later state") { fixture.submit({}, Role::inactive); }
  SECTION("the end of the process") { fixture.scripts.on_stop(); }
  fixture.runner.end(GENERATE(base::RunResult{Kind::signalled, SIGTERM}, base::RunResult{Kind::exited, 128 + SIGTERM}));
  CHECK(fixture.book.lines.empty());
  CHECK(fixture.problems().empty());
}

TEST_CASE("a script that fails after a later state's script has succeeded is only logged") {
  test::LogBook book;
  event::NotifyFailures failures{base::Log{book}, {}};
  const auto master = failures.on_event("VI_1", false, true);
  failures.on_result("VI_1", failures.on_event("VI_1", false, true), {.path = "/backup", .argv = {}}, {});
  failures.on_result("VI_1", master, {.path = "/master", .argv = {}}, status_3);
  CHECK(book.lines.size() == 1);
  CHECK(test::problem_texts(failures).empty());
}

TEST_CASE("a script that fails at every advert is logged once, and its own success clears the failure") {
  FailuresFixture fixture;
  for (int advert = 0; advert < 100; ++advert) fixture.run("/lower", Role::stays_active, status_3);
  CHECK(fixture.book.lines.size() == 1);
  CHECK(fixture.events.size() == 1);
  CHECK(fixture.problems().size() == 1);
  fixture.run("/lower", Role::stays_active);
  CHECK(fixture.problems().empty());
}

TEST_CASE("a script that waits for resources has not failed") {
  FailuresFixture fixture;
  fixture.run("/master", Role::active, {Kind::not_started, EMFILE});
  CHECK(fixture.events.empty());
  CHECK(fixture.problems() ==
        Texts{"WARNING shortage: notify script /master of VI_1 cannot be started: Too many open files"});
}

TEST_CASE("a script that ends after a later state's has started is a problem until the next change of state") {
  FailuresFixture fixture{{.wait = 0s}};
  fixture.submit({"/backup"}, Role::inactive);
  fixture.submit({"/master"}, Role::active);
  CHECK(fixture.problems().empty());
  fixture.runner.end();
  fixture.runner.end();
  fixture.run("/lower", Role::stays_active);
  REQUIRE(fixture.problems().size() == 1);
  CHECK_THAT(fixture.problems()[0],
             Catch::Matchers::StartsWith(
                 "WARNING script_overtaken: notify script /backup of VI_1 ended after the script of a later state"));
  CHECK(fixture.problems()[0].find("--notify-wait") != std::string::npos);
  CHECK(fixture.book.lines.size() == 1);
  CHECK(fixture.runner.started == Texts{"/backup", "/master", "/lower"});
  SECTION("a change of state, also one without a script") { fixture.submit({}, Role::inactive); }
  SECTION("a reload that removes the script") {
    fixture.removed = {"/backup"};
    fixture.scripts.on_reload();
  }
  CHECK(fixture.problems().empty());
}

TEST_CASE("a script is not overtaken if a signal ends it, or if no script of a later state has started") {
  FailuresFixture fixture{{.wait = 0s}};
  fixture.submit({"/master"}, Role::active);
  base::RunResult result;
  SECTION("a signal") {
    fixture.submit({"/backup"}, Role::inactive);
    result = {Kind::signalled, SIGTERM};
  }
  SECTION("a state without a script") { fixture.submit({}, Role::inactive); }
  SECTION("a script of the same state") { fixture.submit({"/lower"}, Role::stays_active); }
  fixture.runner.end(result);
  CHECK(fixture.problems().empty());
  CHECK(fixture.book.lines.empty());
}

}  // namespace notify_failures_test
