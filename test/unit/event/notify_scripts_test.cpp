#include "event/notify_scripts.hpp"

#include <boost/asio/io_context.hpp>

#include "catch.hpp"
#include "fake_runner.hpp"

namespace notify_scripts_test {

using namespace sempervivum;
using Started = std::vector<std::string>;
using namespace std::chrono_literals;

namespace {

base::Command command(const std::string &path) { return {.path = path, .argv = {path}}; }

struct ScriptsFixture {
  event::NotifyLimits limits{};
  boost::asio::io_context io{};
  event::Timers timers{io};
  test::FakeRunner runner{};
  test::LogBook book{};
  event::NotifyScripts notify_scripts{io, runner, timers, base::Log{book}, limits};

  void submit(const std::string &subject, const std::string &path) { notify_scripts.submit(subject, {command(path)}); }
};

}  // namespace

TEST_CASE("scripts of one instance run one after the other, in order") {
  ScriptsFixture fixture;
  for (const auto *path : {"/master", "/backup", "/fault"}) fixture.submit("VI_1", path);
  CHECK(fixture.runner.started == Started{"/master"});
  fixture.runner.end();
  CHECK(fixture.runner.started == Started{"/master", "/backup"});
  fixture.runner.end({base::RunResult::Kind::exited, 1});
  fixture.runner.end({base::RunResult::Kind::signalled, 9});
  CHECK(fixture.runner.started.back() == "/fault");
  CHECK(fixture.notify_scripts.idle());
}

TEST_CASE("instances do not wait for each other") {
  ScriptsFixture fixture;
  fixture.submit("VI_1", "/slow");
  fixture.submit("VI_2", "/other");
  CHECK(fixture.runner.running() == 2);
}

TEST_CASE("idle is reported once the last script has ended") {
  ScriptsFixture fixture;
  int told = 0;
  fixture.notify_scripts.when_idle([&] { ++told; });
  fixture.submit("VI_1", "/a");
  fixture.submit("VI_1", "/b");
  fixture.runner.end();
  CHECK(told == 0);
  fixture.runner.end();
  CHECK(told == 1);
}

TEST_CASE("a result that arrives after the notifier is destroyed is discarded") {
  test::FakeRunner runner;
  {
    boost::asio::io_context io;
    event::Timers timers{io};
    event::NotifyScripts notify_scripts{io, runner, timers, base::Log{}};
    notify_scripts.submit("VI_1", {command("/a")});
    notify_scripts.submit("VI_1", {command("/b")});
  }
  runner.end();
  CHECK(runner.started == Started{"/a"});
}

TEST_CASE("a script that cannot be started is reported and the next one runs") {
  ScriptsFixture fixture;
  fixture.submit("VI_1", "/gone");
  fixture.submit("VI_1", "/b");
  fixture.runner.end({base::RunResult::Kind::not_started, EACCES});
  CHECK(fixture.book.lines.size() == 1);
  CHECK(fixture.book.has("(VI_1) cannot run notify script /gone: Permission denied"));
  CHECK(fixture.runner.started.back() == "/b");
}

TEST_CASE("the scripts of one event start together, and the next event waits for all of them") {
  ScriptsFixture fixture;
  fixture.notify_scripts.submit("VI_1", {command("/master"), command("/any")});
  fixture.submit("VI_1", "/backup");
  fixture.runner.end();
  CHECK(fixture.runner.started == Started{"/master", "/any"});
  fixture.runner.end();
  CHECK(fixture.runner.started == Started{"/master", "/any", "/backup"});
}

TEST_CASE("when many events are queued the oldest are skipped, but never the last") {
  ScriptsFixture fixture;
  const auto events = fixture.limits.max_waiting + 10;
  for (std::size_t event = 0; event <= events; ++event) fixture.submit("VI_1", "/" + std::to_string(event));
  while (fixture.runner.running() > 0) fixture.runner.end();
  CHECK(fixture.runner.started.size() == fixture.limits.max_waiting + 1);
  CHECK(fixture.runner.started[1] == "/11");
  CHECK(fixture.runner.started.back() == "/" + std::to_string(events));
  CHECK(fixture.book.lines.size() == 1);
}

TEST_CASE("a queued event is skipped if it belongs to a former master state or a later event repeats it") {
  using enum event::NotifyScripts::Role;
  const bool has_waited = GENERATE(false, true);
  ScriptsFixture fixture{{.outdated_after = has_waited ? 0h : 1h}};
  const auto submit = [&fixture](event::NotifyScripts::Commands commands, event::NotifyScripts::Role role) {
    fixture.notify_scripts.submit("VI_1", std::move(commands), {}, role);
  };
  submit({command("/slow")}, inactive);
  for (int flap = 0; flap < 2; ++flap) {
    submit({command("/master")}, active);
    submit({command("/backup")}, inactive);
  }
  submit({command("/master")}, active);
  submit({}, inactive);
  while (fixture.runner.running() > 0) fixture.runner.end();
  CHECK(fixture.runner.started == (has_waited
                                       ? Started{"/slow", "/backup"}
                                       : Started{"/slow", "/master", "/backup", "/master", "/backup", "/master"}));
  CHECK(fixture.book.lines.size() == (has_waited ? 4 : 0));
  CHECK(fixture.notify_scripts.idle());
}

TEST_CASE("the script of BACKUP runs even if the subject has become master while it waited") {
  using enum event::NotifyScripts::Role;
  ScriptsFixture fixture{{.outdated_after = 0h}};
  fixture.notify_scripts.submit("VI_1", {command("/fault")}, {}, inactive);
  fixture.notify_scripts.submit("VI_1", {command("/backup")}, {}, inactive);
  fixture.notify_scripts.submit("VI_1", {}, {}, active);
  fixture.runner.end();
  CHECK(fixture.runner.started == Started{"/fault", "/backup"});
}

TEST_CASE(
    "of the queued scripts, a handover starts only those of the current state, and a stop skips those of MASTER") {
  using enum event::NotifyScripts::Role;
  ScriptsFixture fixture{{.outdated_after = 0h}};
  for (const auto *subject : {"backup", "master", "master without a script"}) {
    fixture.notify_scripts.submit(subject, {command("/slow")}, {}, active);
    fixture.notify_scripts.submit(subject, {command("/fault")}, {}, inactive);
    fixture.notify_scripts.submit(subject, {command("/backup")}, {}, inactive);
  }
  for (const auto *path : {"/master", "/lower_priority", "/lower_priority"})
    fixture.notify_scripts.submit("master", {command(path)}, {}, active);
  fixture.notify_scripts.submit("master without a script", {}, {}, active);
  fixture.runner.started.clear();
  SECTION("handover") {
    fixture.notify_scripts.start_waiting_detached();
    CHECK(fixture.runner.started == Started{"/backup", "/master", "/lower_priority"});
  }
  SECTION("stop") {
    fixture.notify_scripts.limit_waits(1h, 1h);
    while (fixture.runner.running() > 0) fixture.runner.end();
    CHECK(fixture.runner.started == Started{"/backup"});
    CHECK(fixture.notify_scripts.idle());
  }
}

TEST_CASE("a later event waits for a long-running script only until the timeout") {
  ScriptsFixture fixture{{.max_wait = 1ms}};
  fixture.submit("VI_1", "/stays");
  fixture.submit("VI_1", "/later");
  CHECK(fixture.runner.started == Started{"/stays"});
  fixture.io.run();
  CHECK(fixture.runner.started == Started{"/stays", "/later"});
  CHECK(fixture.book.lines.size() == 1);
}

TEST_CASE("a script that has run for the whole timeout delays nothing") {
  ScriptsFixture fixture{{.max_wait = 1ms}};
  fixture.submit("VI_1", "/stays");
  fixture.io.run();
  CHECK_FALSE(fixture.notify_scripts.idle());
  CHECK(fixture.notify_scripts.busy_until(base::Instant::max()) <= base::Clock::now());
  fixture.submit("VI_1", "/later");
  CHECK(fixture.runner.started == Started{"/stays", "/later"});
  CHECK(fixture.book.lines.empty());
}

TEST_CASE("an event that has waited for ten seconds is reported") {
  ScriptsFixture fixture;
  fixture.submit("VI_1", "/stays");
  CHECK(fixture.notify_scripts.delays(base::Clock::now() + 20s).empty());
  fixture.submit("VI_1", "/later");
  CHECK(fixture.notify_scripts.delays(base::Clock::now()).empty());
  CHECK_THAT(fixture.notify_scripts.delays(base::Clock::now() + 20s).at(0),
             Catch::Matchers::StartsWith("notify script /later of VI_1 waits for /stays"));
}

TEST_CASE("when the process is about to exit, all queued events start in order") {
  ScriptsFixture fixture;
  for (const auto *path : {"/master", "/backup", "/stop"}) fixture.submit("VI_1", path);
  fixture.notify_scripts.limit_waits(1ms, 1h);
  while (fixture.runner.running() < 3) REQUIRE(fixture.io.run_one_for(10s) == 1);
  CHECK(fixture.runner.started == Started{"/master", "/backup", "/stop"});
}

TEST_CASE("when the process is about to exit, the stop script waits for a script that was itself delayed") {
  ScriptsFixture fixture;
  fixture.submit("VI_1", "/master");
  fixture.notify_scripts.submit("VI_1", {command("/backup")}, event::NotifyScripts::AtExit::awaited_if_late);
  fixture.submit("VI_1", "/stop");
  fixture.notify_scripts.limit_waits(1ms, 1h);
  while (fixture.runner.running() < 2) REQUIRE(fixture.io.run_one_for(10s) == 1);
  fixture.io.poll();
  CHECK(fixture.runner.started == Started{"/master", "/backup"});
  CHECK(fixture.notify_scripts.awaits_late_script(base::Clock::now()));
  CHECK_FALSE(fixture.notify_scripts.awaits_late_script(base::Clock::now() + 2h));
  fixture.runner.end();
  fixture.runner.end();
  CHECK(fixture.runner.started.back() == "/stop");
}

TEST_CASE("at shutdown each queued script is started once") {
  ScriptsFixture fixture;
  fixture.notify_scripts.submit("server", {command("/up"), command("/any")});
  fixture.submit("server", "/down");
  fixture.notify_scripts.start_waiting_detached();
  CHECK(fixture.runner.running() == 3);
  while (fixture.runner.running() > 0) fixture.runner.end();
  CHECK(fixture.runner.started == Started{"/up", "/any", "/down"});
}

TEST_CASE("a script that lacks resources is tried again before the later ones, and logged once") {
  ScriptsFixture fixture;
  fixture.submit("VI_1", "/master");
  fixture.submit("VI_1", "/fault");
  for (int attempt = 0; attempt < 2; ++attempt) {
    fixture.runner.end({base::RunResult::Kind::not_started, EMFILE});
    CHECK(fixture.notify_scripts.shortages() ==
          Started{"notify script /master of VI_1 cannot be started: Too many open files"});
    while (fixture.runner.running() == 0) REQUIRE(fixture.io.run_one_for(10s) == 1);
  }
  fixture.runner.end();
  fixture.runner.end({base::RunResult::Kind::exited, 127});
  CHECK(fixture.runner.started == Started{"/master", "/master", "/master", "/fault"});
  CHECK(fixture.notify_scripts.idle());
  CHECK(fixture.book.lines == Started{"(VI_1) cannot run notify script /master for now: Too many open files",
                                      "(VI_1) notify script /fault failed: exit status 127"});
}

TEST_CASE("closing the queue also starts the scripts that lacked resources") {
  ScriptsFixture fixture;
  fixture.submit("VI_1", "/postponed");
  fixture.submit("VI_2", "/starting");
  fixture.runner.end({base::RunResult::Kind::not_started, EAGAIN});
  fixture.notify_scripts.close();
  fixture.runner.end({base::RunResult::Kind::not_started, EAGAIN});
  fixture.submit("VI_1", "/stop");
  CHECK(fixture.runner.started == Started{"/postponed", "/starting", "/postponed", "/starting", "/stop"});
}

}  // namespace notify_scripts_test
