#include <signal.h>

#include <boost/asio/io_context.hpp>
#include <set>

#include "catch.hpp"
#include "event/notify_scripts.hpp"
#include "fake_runner.hpp"

namespace notify_failures_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using Texts = std::vector<std::string>;
using Kind = base::RunResult::Kind;
using Role = event::NotifyScripts::Role;

namespace {

constexpr base::RunResult status_3{Kind::exited, 3};

struct Site {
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

  void submit(const Texts &paths, Role role, const std::string &subject = "VI_1") {
    event::NotifyScripts::Commands commands;
    for (const auto &path : paths) commands.push_back({.path = path, .argv = {path}});
    scripts.submit(subject, std::move(commands), {}, role);
  }
  void run(const std::string &path, Role role, base::RunResult result = {}) {
    submit({path}, role);
    runner.end(result);
  }
};

}  // namespace

TEST_CASE("a notify script that fails is logged, is an event and is a problem") {
  const auto [result, cause] =
      GENERATE(table<base::RunResult, std::string>({{status_3, "exit status 3"},
                                                    {{Kind::signalled, SIGKILL}, "ended by signal 9"},
                                                    {{Kind::not_started, EACCES}, "Permission denied"}}));
  Site site;
  site.run("/master", Role::active, result);
  CHECK(site.book.lines.size() == 1);
  CHECK(site.events == Texts{"VI_1: /master failed: " + cause});
  CHECK(site.scripts.failures() == Texts{"notify script /master of VI_1 failed: " + cause});
}

TEST_CASE("only a script of a later state of the same subject ends a failure") {
  Site site;
  site.submit({"/master", "/any"}, Role::active);
  site.runner.end(status_3);
  site.runner.end();
  site.run("/lower", Role::stays_active);
  site.submit({"/master"}, Role::active, "VI_2");
  site.runner.end();
  site.submit({}, Role::inactive);
  CHECK(site.scripts.failures().size() == 1);
  site.run("/fault", Role::inactive);
  CHECK(site.scripts.failures().empty());
}

TEST_CASE("a reload that removes a notify script ends its failure") {
  Site site;
  site.run("/master", Role::active, status_3);
  site.scripts.on_reload();
  CHECK(site.scripts.failures().size() == 1);
  site.removed = {"/master", "/deleted"};
  site.scripts.on_reload();
  site.run("/deleted", Role::inactive, status_3);
  CHECK(site.scripts.failures().empty());
  CHECK(site.book.has("(VI_1) notify script /deleted failed: exit status 3"));
}

TEST_CASE("a script that is ended after its state has not failed") {
  Site site;
  site.submit({"/master"}, Role::active);
  SECTION("a later state") { site.submit({}, Role::inactive); }
  SECTION("the end of the process") { site.scripts.hurry(1h, 1h); }
  site.runner.end(GENERATE(base::RunResult{Kind::signalled, SIGTERM}, base::RunResult{Kind::exited, 128 + SIGTERM}));
  CHECK(site.book.lines.empty());
  CHECK(site.scripts.failures().empty());
}

TEST_CASE("a script that fails after a later state's script has succeeded is only logged") {
  test::LogBook book;
  event::NotifyFailures failures{base::Log{book}, {}};
  const auto master = failures.on_event("VI_1", false, true);
  failures.on_result("VI_1", failures.on_event("VI_1", false, true), {.path = "/backup", .argv = {}}, {});
  failures.on_result("VI_1", master, {.path = "/master", .argv = {}}, status_3);
  CHECK(book.lines.size() == 1);
  CHECK(failures.texts().empty());
}

TEST_CASE("a script that fails at every advert is logged once, and its own success ends the failure") {
  Site site;
  for (int advert = 0; advert < 100; ++advert) site.run("/lower", Role::stays_active, status_3);
  CHECK(site.book.lines.size() == 1);
  CHECK(site.events.size() == 1);
  CHECK(site.scripts.failures().size() == 1);
  site.run("/lower", Role::stays_active);
  CHECK(site.scripts.failures().empty());
}

TEST_CASE("a script that waits for resources has not failed") {
  Site site;
  site.run("/master", Role::active, {Kind::not_started, EMFILE});
  CHECK(site.events.empty());
  CHECK(site.scripts.failures().empty());
}

}  // namespace notify_failures_test
