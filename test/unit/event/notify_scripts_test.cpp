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

struct Site {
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
  Site site;
  for (const auto *path : {"/master", "/backup", "/fault"}) site.submit("VI_1", path);
  CHECK(site.runner.started == Started{"/master"});
  site.runner.end();
  CHECK(site.runner.started == Started{"/master", "/backup"});
  site.runner.end({base::RunResult::Kind::exited, 1});
  site.runner.end({base::RunResult::Kind::signalled, 9});
  CHECK(site.runner.started.back() == "/fault");
  CHECK(site.notify_scripts.idle());
}

TEST_CASE("instances do not wait for each other") {
  Site site;
  site.submit("VI_1", "/slow");
  site.submit("VI_2", "/other");
  CHECK(site.runner.running() == 2);
}

TEST_CASE("idle is reported once the last script has ended") {
  Site site;
  int told = 0;
  site.notify_scripts.when_idle([&] { ++told; });
  site.submit("VI_1", "/a");
  site.submit("VI_1", "/b");
  site.runner.end();
  CHECK(told == 0);
  site.runner.end();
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
  Site site;
  site.submit("VI_1", "/gone");
  site.submit("VI_1", "/b");
  site.runner.end({base::RunResult::Kind::not_started, EACCES});
  CHECK(site.book.lines.size() == 1);
  CHECK(site.book.has("(VI_1) cannot run notify script /gone: Permission denied"));
  CHECK(site.runner.started.back() == "/b");
}

TEST_CASE("the scripts of one event start together, and the next event waits for all of them") {
  Site site;
  site.notify_scripts.submit("VI_1", {command("/master"), command("/any")});
  site.submit("VI_1", "/backup");
  site.runner.end();
  CHECK(site.runner.started == Started{"/master", "/any"});
  site.runner.end();
  CHECK(site.runner.started == Started{"/master", "/any", "/backup"});
}

TEST_CASE("when many events are queued the oldest are skipped, but never the last") {
  Site site;
  const auto events = site.limits.max_waiting + 10;
  for (std::size_t event = 0; event <= events; ++event) site.submit("VI_1", "/" + std::to_string(event));
  while (site.runner.running() > 0) site.runner.end();
  CHECK(site.runner.started.size() == site.limits.max_waiting + 1);
  CHECK(site.runner.started[1] == "/11");
  CHECK(site.runner.started.back() == "/" + std::to_string(events));
  CHECK(site.book.lines.size() == 1);
}

TEST_CASE("a waiting event is skipped if it is a former master's or a later one repeats it") {
  using enum event::NotifyScripts::Role;
  const bool has_waited = GENERATE(false, true);
  Site site{{.outdated_after = has_waited ? 0h : 1h}};
  const auto submit = [&site](event::NotifyScripts::Commands commands, event::NotifyScripts::Role role) {
    site.notify_scripts.submit("VI_1", std::move(commands), {}, role);
  };
  submit({command("/slow")}, inactive);
  for (int flap = 0; flap < 2; ++flap) {
    submit({command("/master")}, active);
    submit({command("/backup")}, inactive);
  }
  submit({command("/master")}, active);
  submit({}, inactive);
  while (site.runner.running() > 0) site.runner.end();
  CHECK(site.runner.started == (has_waited ? Started{"/slow", "/backup"}
                                           : Started{"/slow", "/master", "/backup", "/master", "/backup", "/master"}));
  CHECK(site.book.lines.size() == (has_waited ? 4 : 0));
  CHECK(site.notify_scripts.idle());
}

TEST_CASE("the script of BACKUP runs even if the subject has become master while it waited") {
  using enum event::NotifyScripts::Role;
  Site site{{.outdated_after = 0h}};
  site.notify_scripts.submit("VI_1", {command("/fault")}, {}, inactive);
  site.notify_scripts.submit("VI_1", {command("/backup")}, {}, inactive);
  site.notify_scripts.submit("VI_1", {}, {}, active);
  site.runner.end();
  CHECK(site.runner.started == Started{"/fault", "/backup"});
}

TEST_CASE("of a backlog, a handover starts only the scripts of the present state, and a stop not a master's") {
  using enum event::NotifyScripts::Role;
  Site site{{.outdated_after = 0h}};
  for (const auto *subject : {"backup", "master", "master without a script"}) {
    site.notify_scripts.submit(subject, {command("/slow")}, {}, active);
    site.notify_scripts.submit(subject, {command("/fault")}, {}, inactive);
    site.notify_scripts.submit(subject, {command("/backup")}, {}, inactive);
  }
  for (const auto *path : {"/master", "/lower_priority", "/lower_priority"})
    site.notify_scripts.submit("master", {command(path)}, {}, active);
  site.notify_scripts.submit("master without a script", {}, {}, active);
  site.runner.started.clear();
  SECTION("handover") {
    site.notify_scripts.release();
    CHECK(site.runner.started == Started{"/backup", "/master", "/lower_priority"});
  }
  SECTION("stop") {
    site.notify_scripts.hurry(1h, 1h);
    while (site.runner.running() > 0) site.runner.end();
    CHECK(site.runner.started == Started{"/backup"});
    CHECK(site.notify_scripts.idle());
  }
}

TEST_CASE("a later event waits for a long-running script only until the timeout") {
  Site site{{.max_wait = 1ms}};
  site.submit("VI_1", "/stays");
  site.submit("VI_1", "/later");
  CHECK(site.runner.started == Started{"/stays"});
  site.io.run();
  CHECK(site.runner.started == Started{"/stays", "/later"});
  CHECK(site.book.lines.size() == 1);
}

TEST_CASE("a script that has run for the whole timeout delays nothing") {
  Site site{{.max_wait = 1ms}};
  site.submit("VI_1", "/stays");
  site.io.run();
  CHECK_FALSE(site.notify_scripts.idle());
  CHECK(site.notify_scripts.busy_until(base::Instant::max()) <= base::Clock::now());
  site.submit("VI_1", "/later");
  CHECK(site.runner.started == Started{"/stays", "/later"});
  CHECK(site.book.lines.empty());
}

TEST_CASE("an event that has waited for ten seconds is reported") {
  Site site;
  site.submit("VI_1", "/stays");
  CHECK(site.notify_scripts.delays(base::Clock::now() + 20s).empty());
  site.submit("VI_1", "/later");
  CHECK(site.notify_scripts.delays(base::Clock::now()).empty());
  CHECK_THAT(site.notify_scripts.delays(base::Clock::now() + 20s).at(0),
             Catch::StartsWith("notify script /later of VI_1 waits for /stays"));
}

TEST_CASE("in a hurry all waiting events start, in their order") {
  Site site;
  for (const auto *path : {"/master", "/backup", "/stop"}) site.submit("VI_1", path);
  site.notify_scripts.hurry(1ms, 1h);
  while (site.runner.running() < 3) REQUIRE(site.io.run_one_for(10s) == 1);
  CHECK(site.runner.started == Started{"/master", "/backup", "/stop"});
}

TEST_CASE("in a hurry the stop script waits for a script that had been waiting itself") {
  Site site;
  site.submit("VI_1", "/master");
  site.notify_scripts.submit("VI_1", {command("/backup")}, event::NotifyScripts::AtExit::awaited_if_late);
  site.submit("VI_1", "/stop");
  site.notify_scripts.hurry(1ms, 1h);
  while (site.runner.running() < 2) REQUIRE(site.io.run_one_for(10s) == 1);
  site.io.poll();
  CHECK(site.runner.started == Started{"/master", "/backup"});
  CHECK(site.notify_scripts.awaits_late_script(base::Clock::now()));
  CHECK_FALSE(site.notify_scripts.awaits_late_script(base::Clock::now() + 2h));
  site.runner.end();
  site.runner.end();
  CHECK(site.runner.started.back() == "/stop");
}

TEST_CASE("at shutdown each queued script is started once") {
  Site site;
  site.notify_scripts.submit("server", {command("/up"), command("/any")});
  site.submit("server", "/down");
  site.notify_scripts.release();
  CHECK(site.runner.running() == 3);
  while (site.runner.running() > 0) site.runner.end();
  CHECK(site.runner.started == Started{"/up", "/any", "/down"});
}

TEST_CASE("a script that lacks resources is tried again before the later ones, and logged once") {
  Site site;
  site.submit("VI_1", "/master");
  site.submit("VI_1", "/fault");
  for (int attempt = 0; attempt < 2; ++attempt) {
    site.runner.end({base::RunResult::Kind::not_started, EMFILE});
    CHECK(site.notify_scripts.shortages() ==
          Started{"notify script /master of VI_1 cannot be started: Too many open files"});
    while (site.runner.running() == 0) REQUIRE(site.io.run_one_for(10s) == 1);
  }
  site.runner.end();
  site.runner.end({base::RunResult::Kind::exited, 127});
  CHECK(site.runner.started == Started{"/master", "/master", "/master", "/fault"});
  CHECK(site.notify_scripts.idle());
  CHECK(site.book.lines == Started{"(VI_1) cannot run notify script /master for now: Too many open files",
                                   "(VI_1) notify script /fault failed: exit status 127"});
}

TEST_CASE("a release includes the scripts that lack resources") {
  Site site;
  site.submit("VI_1", "/postponed");
  site.submit("VI_2", "/starting");
  site.runner.end({base::RunResult::Kind::not_started, EAGAIN});
  site.notify_scripts.close();
  site.runner.end({base::RunResult::Kind::not_started, EAGAIN});
  site.submit("VI_1", "/stop");
  CHECK(site.runner.started == Started{"/postponed", "/starting", "/postponed", "/starting", "/stop"});
}

}  // namespace notify_scripts_test
