#include "event/notify_scripts.hpp"

#include <algorithm>
#include <boost/asio/io_context.hpp>

#include "catch.hpp"
#include "fake_runner.hpp"
#include "problem_texts.hpp"

namespace notify_scripts_test {

using namespace sempervivum;
using Started = std::vector<std::string>;
using namespace std::chrono_literals;
using Role = event::NotifyScripts::Role;

namespace {

base::Command command(const std::string &path) { return {.path = path, .argv = {path}}; }

struct ScriptsFixture {
  event::NotifyLimits limits{};
  boost::asio::io_context io{};
  event::Timers timers{io};
  test::FakeRunner runner{};
  test::LogBook book{};
  event::NotifyScripts notify_scripts{io, runner, timers, base::Log{book}, limits};

  void submit(const std::string &subject, const std::string &path) { submit(subject, path, Role::inactive); }
  void submit(const std::string &subject, const std::string &path, Role role) {
    notify_scripts.submit(subject, {command(path)}, 1h, role);
  }
  bool idle() const { return notify_scripts.unfinished().empty(); }
};

/// Returns an event of VI_1 that has happened, and has started, so long ago.
event::NotifyEvent past_event(const std::string &path, base::Duration happened, std::optional<base::Duration> started) {
  const auto now = base::Clock::now();
  event::NotifyEvent event{.subject = "VI_1", .queue = "VI_1", .scripts = {{command(path)}}, .default_wait = 30s};
  event.happened = now - happened;
  if (started) {
    event.started = now - *started;
    event.scripts.front().pid = 77;
  }
  return event;
}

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
  CHECK(fixture.idle());
}

TEST_CASE("instances do not wait for each other") {
  ScriptsFixture fixture;
  fixture.submit("VI_1", "/slow");
  fixture.submit("VI_2", "/other");
  CHECK(fixture.runner.running() == 2);
}

TEST_CASE("a result that arrives after the notifier is destroyed is discarded") {
  test::FakeRunner runner;
  {
    boost::asio::io_context io;
    event::Timers timers{io};
    event::NotifyScripts notify_scripts{io, runner, timers, base::Log{}};
    notify_scripts.submit("VI_1", {command("/a")}, 1h);
    notify_scripts.submit("VI_1", {command("/b")}, 1h);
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
  fixture.notify_scripts.submit("VI_1", {command("/master"), command("/any")}, 1h);
  fixture.submit("VI_1", "/backup");
  fixture.runner.end();
  CHECK(fixture.runner.started == Started{"/master", "/any"});
  fixture.runner.end();
  CHECK(fixture.runner.started == Started{"/master", "/any", "/backup"});
}

TEST_CASE("a flood of events builds no backlog, and its last event runs") {
  ScriptsFixture fixture{{.skipped_after = 1h}};
  fixture.submit("VI_1", "/master", Role::active);
  for (int advert = 0; advert < 1000; ++advert) fixture.submit("VI_1", "/lower", Role::stays_active);
  CHECK(fixture.notify_scripts.unfinished().size() < 70);
  fixture.submit("VI_1", "/backup");
  CHECK(fixture.book.count("(VI_1) notify script /lower is skipped: it is queued again") < 20);
  while (fixture.runner.running() > 0) fixture.runner.end();
  CHECK(fixture.runner.started.back() == "/backup");
}

TEST_CASE("a queued script of MASTER is skipped as soon as that state ends, also for a state without a script") {
  ScriptsFixture fixture{{.skipped_after = 1h}};
  fixture.submit("VI_1", "/backup");
  fixture.submit("VI_1", "/master", Role::active);
  fixture.notify_scripts.submit("VI_1", {}, {}, Role::inactive);
  fixture.runner.end();
  CHECK(fixture.runner.started == Started{"/backup"});
  CHECK(fixture.book.lines == Started{"(VI_1) notify script /master is skipped: its state has ended while it waited"});
  CHECK(fixture.idle());
}

TEST_CASE("of a flap behind a slow script only the last event runs, and quick scripts see every event") {
  const bool has_waited = GENERATE(false, true);
  ScriptsFixture fixture{{.skipped_after = has_waited ? 0h : 1h}};
  const Started events{"/down", "/up", "/down", "/up"};
  for (const auto &path : events) fixture.submit("server", path);
  while (fixture.runner.running() > 0) fixture.runner.end();
  CHECK(fixture.runner.started == (has_waited ? Started{"/down", "/up"} : events));
}

TEST_CASE("the script of BACKUP runs even if the subject has become master while it waited") {
  using enum event::NotifyScripts::Role;
  ScriptsFixture fixture{{.skipped_after = 0h}};
  fixture.submit("VI_1", "/fault");
  fixture.submit("VI_1", "/backup");
  fixture.notify_scripts.submit("VI_1", {}, {}, active);
  fixture.runner.end();
  CHECK(fixture.runner.started == Started{"/fault", "/backup"});
}

TEST_CASE("a later event waits for a script until its time is over, counted from its start") {
  ScriptsFixture fixture;
  fixture.notify_scripts.submit("VI_1", {command("/stays")}, 200ms);
  const auto started = fixture.notify_scripts.unfinished().at(0).started.value();
  fixture.submit("VI_1", "/later");
  while (fixture.runner.running() < 2) REQUIRE(fixture.io.run_one_for(10s) == 1);
  CHECK(fixture.notify_scripts.unfinished().at(1).started.value() >= started + 200ms);
  CHECK(fixture.runner.started == Started{"/stays", "/later"});
}

TEST_CASE("a script that has run for its whole time delays nothing, and the option replaces that time") {
  const auto wait = GENERATE(std::optional<base::Duration>{}, std::optional<base::Duration>{60s});
  ScriptsFixture fixture{{.wait = wait}};
  fixture.notify_scripts.inherit({past_event("/stays", 31s, 31s)});
  fixture.submit("VI_1", "/later");
  CHECK(fixture.runner.started == (wait ? Started{} : Started{"/later"}));
}

TEST_CASE("without a wait all scripts start at once") {
  ScriptsFixture fixture{{.wait = 0s}};
  for (const auto *path : {"/master", "/backup", "/master"}) fixture.submit("VI_1", path);
  CHECK(fixture.runner.started == Started{"/master", "/backup", "/master"});
  CHECK(fixture.book.lines.empty());
}

TEST_CASE("a script that had to wait keeps its lead over the next event, up to a third of the wait") {
  const auto is_waited_for = [](base::Duration happened, base::Duration started) {
    ScriptsFixture fixture;
    fixture.notify_scripts.inherit({past_event("/backup", happened, started)});
    fixture.submit("VI_1", "/master");
    return fixture.runner.started.empty();
  };
  CHECK_FALSE(is_waited_for(35s, 35s));
  CHECK(is_waited_for(38s, 35s));
  CHECK_FALSE(is_waited_for(60s, 41s));
}

TEST_CASE("a sync group and its members do not wait for each other, but a delayed script is not passed") {
  ScriptsFixture fixture;
  const auto submit = [&fixture](const std::string &subject, const std::string &path, Role role) {
    fixture.notify_scripts.submit(subject, {command(path)}, 1h, role, "group G");
  };
  submit("VI_1", "/fault", Role::inactive);
  submit("VI_2", "/other", Role::inactive);
  CHECK(fixture.runner.started == Started{"/fault", "/other"});
  submit("VI_1", "/backup", Role::inactive);
  submit("group G", "/master", Role::active);
  CHECK(fixture.runner.running() == 2);
  while (fixture.runner.running() > 0) fixture.runner.end();
  CHECK(fixture.runner.started == Started{"/fault", "/other", "/backup", "/master"});
}

TEST_CASE("a script keeps --fast-failover from acting for a minute, whatever the wait") {
  ScriptsFixture fixture{{.wait = 0s}};
  fixture.submit("VI_1", "/stays");
  const auto started = fixture.notify_scripts.unfinished().at(0).started.value();
  CHECK(fixture.notify_scripts.busy_until(started + 50s) == started + 50s);
  CHECK(fixture.notify_scripts.busy_until(started + 70s) == started + 60s);
  fixture.runner.end();
  CHECK(fixture.notify_scripts.busy_until(started + 50s) <= base::Clock::now());
}

TEST_CASE("an event that has waited for ten seconds is reported") {
  ScriptsFixture fixture;
  fixture.submit("VI_1", "/stays");
  CHECK(test::problem_texts(fixture.notify_scripts, base::Clock::now() + 20s).empty());
  fixture.submit("VI_1", "/later");
  CHECK(test::problem_texts(fixture.notify_scripts, base::Clock::now()).empty());
  CHECK_THAT(test::problem_texts(fixture.notify_scripts, base::Clock::now() + 20s).at(0),
             Catch::Matchers::StartsWith("WARNING script_delayed: notify script /later of VI_1 waits for /stays"));
}

TEST_CASE("the exit waits for the queued scripts and the last one, but not for a script whose time is over") {
  ScriptsFixture fixture;
  auto lasting = past_event("/lasts", 1h, 1h);
  lasting.subject = "VI_2";
  lasting.queue = "VI_2";
  fixture.submit("VI_1", "/backup");
  fixture.submit("VI_1", "/stop");
  bool is_settled = false;
  fixture.notify_scripts.when_settled([&] { is_settled = true; });
  fixture.runner.end();
  CHECK_FALSE(is_settled);
  CHECK(fixture.notify_scripts.is_script_awaited(base::Clock::now()));
  fixture.notify_scripts.inherit({lasting});
  fixture.runner.end();
  CHECK(is_settled);
  CHECK_FALSE(fixture.notify_scripts.is_script_awaited(base::Clock::now() + 1s));
}

TEST_CASE("the exit waits for a script that has yet to get a process, while others get theirs") {
  ScriptsFixture fixture;
  fixture.submit("other", "/down");
  fixture.runner.end();
  auto in_line = past_event("/down", 1h, 1h);
  in_line.scripts.front().pid = 0;
  fixture.notify_scripts.inherit({in_line});
  bool is_settled = false;
  fixture.notify_scripts.when_settled([&] { is_settled = true; });
  CHECK_FALSE(is_settled);
  fixture.runner.end();
  CHECK(is_settled);
}

TEST_CASE("only the option lets a script of MASTER hold back a stop script for its whole time") {
  const auto wait = GENERATE(std::optional<base::Duration>{}, std::optional<base::Duration>{1h});
  ScriptsFixture fixture{{.wait = wait}};
  fixture.submit("VI_1", "/master", Role::active);
  fixture.submit("VI_2", "/backup");
  fixture.notify_scripts.on_stop();
  fixture.submit("VI_1", "/stop 1");
  fixture.submit("VI_2", "/stop 2");
  CHECK(fixture.runner.running() == 2);
  if (wait) {
    fixture.io.run_for(700ms);
    CHECK(fixture.runner.running() == 2);
  } else {
    while (fixture.runner.running() == 2) REQUIRE(fixture.io.run_one_for(10s) == 1);
    CHECK(fixture.runner.started == Started{"/master", "/backup", "/stop 1"});
  }
}

TEST_CASE("the exit waits longer for a script of the stop, unless the program still runs for an earlier state") {
  struct Row {
    std::vector<std::string> earlier, at_stop;
    bool is_awaited;
  };
  const auto row = GENERATE(values<Row>({{{"/up"}, {"/save"}, true},
                                         {{"/any", "MASTER"}, {"/any", "STOP"}, false},
                                         {{"/sh", "/up"}, {"/sh", "/save"}, true}}));
  ScriptsFixture fixture{{.min_wait_at_exit = 0s}};
  fixture.notify_scripts.submit("VI_1", {{.path = row.earlier[0], .argv = row.earlier}}, 1ms);
  fixture.notify_scripts.on_stop();
  fixture.notify_scripts.submit("VI_1", {{.path = row.at_stop[0], .argv = row.at_stop}}, 1ms);
  bool is_settled = false;
  fixture.notify_scripts.when_settled([&] { is_settled = true; });
  if (row.is_awaited) {
    fixture.io.run_for(100ms);
    CHECK_FALSE(is_settled);
    while (fixture.runner.running() > 0) fixture.runner.end();
  }
  while (!is_settled) REQUIRE(fixture.io.run_one_for(10s) == 1);
  const auto reports_end = [](const std::string &line) { return line.ends_with("at the stop, and is ended"); };
  CHECK(std::ranges::count_if(fixture.book.lines, reports_end) == (row.is_awaited ? 0 : 1));
}

TEST_CASE("without a wait the exit still gives a script its least time") {
  ScriptsFixture fixture{{.wait = 0s, .min_wait_at_exit = 100ms}};
  const auto before = base::Clock::now();
  fixture.submit("VI_1", "/stop");
  bool is_settled = false;
  fixture.notify_scripts.when_settled([&] { is_settled = true; });
  while (!is_settled) REQUIRE(fixture.io.run_one_for(10s) == 1);
  CHECK(base::Clock::now() >= before + 100ms);
}

TEST_CASE("a successor waits for the scripts of its predecessor, and runs those that waited") {
  ScriptsFixture predecessor;
  predecessor.submit("VI_1", "/fault");
  predecessor.submit("VI_1", "/backup");
  ScriptsFixture successor;
  successor.notify_scripts.inherit(predecessor.notify_scripts.unfinished());
  successor.submit("VI_1", "/master", Role::active);
  CHECK(successor.runner.adopted == std::vector<pid_t>{1});
  CHECK(successor.runner.started.empty());
  while (successor.runner.running() > 0) successor.runner.end();
  CHECK(successor.runner.started == Started{"/backup", "/master"});
  CHECK(successor.book.lines.empty());
}

TEST_CASE(
    "after any number of handovers, the scripts of states that were over are ended when they have had their time") {
  const auto before = base::Clock::now();
  ScriptsFixture first;
  first.submit("VI_1", "/fault");
  first.submit("VI_2", "/lasts", Role::active);
  first.submit("VI_1", "/backup");
  first.notify_scripts.submit("VI_1", {}, 1h, Role::active);
  ScriptsFixture second;
  second.notify_scripts.inherit(first.notify_scripts.unfinished());
  CHECK(second.runner.terminated.empty());
  ScriptsFixture third{{.wait = 50ms, .min_wait_at_exit = 0s}};
  third.runner.started = first.runner.started;
  third.notify_scripts.inherit(second.notify_scripts.unfinished());
  while (third.runner.terminated.size() < 2) REQUIRE(third.io.run_one_for(10s) == 1);
  CHECK(third.runner.terminated == std::vector<pid_t>{1, 3});
  CHECK(base::Clock::now() >= before + 100ms);
  third.runner.end();
  CHECK(test::problem_texts(third.notify_scripts, base::Clock::now()).empty());
}

TEST_CASE("an inherited script is ended with its state, unless it is one that lasts") {
  ScriptsFixture fixture;
  auto lasting = past_event("/lasts", 1h, 1h);
  lasting.scripts.front().pid = 76;
  fixture.notify_scripts.inherit({lasting, past_event("/backup", 31s, 31s)});
  CHECK(fixture.runner.terminated.empty());
  fixture.submit("VI_1", "/master", Role::active);
  while (fixture.runner.terminated.empty()) REQUIRE(fixture.io.run_one_for(10s) == 1);
  CHECK(fixture.runner.terminated == std::vector<pid_t>{77});
}

TEST_CASE("for a successor that cannot inherit them, the waiting scripts start at once, each once") {
  ScriptsFixture fixture;
  fixture.submit("VI_1", "/postponed");
  fixture.runner.end({base::RunResult::Kind::not_started, EAGAIN});
  fixture.submit("VI_1", "/later");
  for (const auto *path : {"/up", "/down"}) fixture.submit("server", path);
  fixture.notify_scripts.end_waits();
  while (fixture.runner.running() > 0) fixture.runner.end();
  CHECK(fixture.runner.started == Started{"/postponed", "/up", "/postponed", "/later", "/down"});
}

TEST_CASE("a script that lacks resources is tried again before the later ones, and logged once") {
  ScriptsFixture fixture;
  fixture.submit("VI_1", "/master");
  fixture.submit("VI_1", "/fault");
  for (int attempt = 0; attempt < 2; ++attempt) {
    fixture.runner.end({base::RunResult::Kind::not_started, EMFILE});
    CHECK(test::problem_texts(fixture.notify_scripts, base::Clock::now()) ==
          Started{"WARNING shortage: notify script /master of VI_1 cannot be started: Too many open files"});
    while (fixture.runner.running() == 0) REQUIRE(fixture.io.run_one_for(10s) == 1);
  }
  fixture.runner.end();
  fixture.runner.end({base::RunResult::Kind::exited, 127});
  CHECK(fixture.runner.started == Started{"/master", "/master", "/master", "/fault"});
  CHECK(fixture.idle());
  CHECK(fixture.book.lines == Started{"(VI_1) cannot run notify script /master for now: Too many open files",
                                      "(VI_1) notify script /fault failed: exit status 127"});
}

}  // namespace notify_scripts_test
