#include "vrrp/track/script_monitor.hpp"

#include <boost/asio/io_context.hpp>

#include "catch.hpp"
#include "fake_runner.hpp"
#include "problem_texts.hpp"
#include "vrrp/plans.hpp"

namespace script_monitor_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using vrrp::Verdict;
using Trouble = vrrp::ScriptTrouble;
using Kind = base::RunResult::Kind;

namespace {

vrrp::ScriptPlan script(const std::string &name, base::Duration interval = 5ms) {
  return {.name = name, .command = test::command("/" + name), .interval = interval, .timeout = 1h};
}

struct Bench {
  boost::asio::io_context io;
  test::FakeRunner runner;
  test::LogBook book;
  event::Timers timers{io};
  std::vector<std::string> changed;
  vrrp::ScriptMonitor monitor{io, runner, timers, base::Log{book},
                              [this](const auto &name) { changed.push_back(name); }};

  void watch(const std::vector<vrrp::ScriptPlan> &scripts) { monitor.watch(scripts, base::Clock::now()); }
  /// Runs the loop until `happened`, at most ten seconds.
  template <class Predicate>
  bool wait_for(Predicate happened) {
    const auto deadline = base::Clock::now() + 10s;
    while (!happened() && base::Clock::now() < deadline) io.run_one_until(deadline);
    return happened();
  }
};

base::Probations probation_of(const vrrp::ScriptPlan &plan,
                              base::Probation::Until until = base::Probation::Until::passed) {
  return {{base::probation_key(plan.command), {until, "cause", "advice"}}};
}

/// Ends the present run of `chk`, and starts the next.
Verdict verdict_after_run(Bench &bench, const base::RunResult &result) {
  bench.runner.end(result);
  bench.monitor.run_now("chk", base::Clock::now());
  return bench.monitor.verdict("chk");
}

}  // namespace

TEST_CASE("a script runs at once and its verdict is unknown until it ends") {
  Bench bench;
  bench.watch({script("chk")});
  CHECK(bench.runner.started.size() == 1);
  CHECK(bench.monitor.verdict("chk") == Verdict::unknown);
  bench.runner.end();
  CHECK(bench.monitor.verdict("chk") == Verdict::good);
  CHECK(bench.changed == std::vector<std::string>{"chk"});
  CHECK(bench.book.has("VRRP_Script(chk) succeeded"));
}

TEST_CASE("a script runs every interval, and changes are logged as in keepalived") {
  Bench bench;
  bench.watch({script("chk")});
  bench.runner.end();
  REQUIRE(bench.wait_for([&] { return bench.runner.running() == 1; }));
  bench.runner.end({Kind::exited, 3});
  CHECK(bench.monitor.verdict("chk") == Verdict::bad);
  CHECK(bench.book.has("Script `chk` now returning 3"));
  CHECK(bench.book.has("VRRP_Script(chk) failed (exited with status 3)"));
  REQUIRE(bench.wait_for([&] { return bench.runner.running() == 1; }));
  bench.runner.end({Kind::signalled, 9});
  CHECK(bench.changed.size() == 2);
}

TEST_CASE("an early run is counted, unless the script is running") {
  Bench bench;
  auto plan = script("chk", 1h);
  plan.fall = 2;
  bench.watch({plan});
  bench.monitor.run_now("chk", base::Clock::now());
  bench.runner.end();
  CHECK(bench.monitor.early_runs("chk") == 0);
  CHECK(bench.monitor.state("chk").verdict == Verdict::good);
  const auto now = base::Clock::now();
  bench.monitor.run_now("chk", now);
  bench.runner.end({Kind::exited, 1});
  CHECK(bench.monitor.early_runs("chk") == 1);
  CHECK(bench.monitor.state("chk").result_from == now);
  CHECK(bench.monitor.state("chk").verdict == Verdict::unknown);
  CHECK(bench.monitor.verdict("chk") == Verdict::good);
}

TEST_CASE("a script that is still running is not started again") {
  Bench bench;
  bench.watch({script("slow")});
  const auto skipped = "Track script slow is already running, expect idle - skipping run";
  REQUIRE(bench.wait_for([&] { return bench.book.count(skipped) >= 2; }));
  CHECK(bench.runner.started.size() == 1);
}

TEST_CASE("one skipped run starts as soon as a run that timed out has ended, unless the monitor is stopped") {
  Bench bench;
  const auto kind = GENERATE(Kind::timed_out, Kind::exited);
  const bool is_stopped = GENERATE(false, true);
  bench.watch({script("slow")});
  const auto skipped = "Track script slow is already running, expect idle - skipping run";
  REQUIRE(bench.wait_for([&] { return bench.book.count(skipped) >= 2; }));
  if (is_stopped) bench.monitor.stop();
  bench.runner.end({kind, 0});
  REQUIRE(bench.runner.running() == (kind == Kind::timed_out && !is_stopped ? 1 : 0));
  if (bench.runner.running() == 1) bench.runner.end({Kind::timed_out, 0});
  CHECK(bench.runner.running() == 0);
}

TEST_CASE("a try that waits for a run that times out goes before the skipped run") {
  Bench bench;
  bench.watch({script("slow")});
  bool has_begun = false;
  REQUIRE(bench.monitor.lend_turn("slow", [&] { has_begun = true; }));
  REQUIRE(bench.wait_for([&] { return !bench.book.lines.empty(); }));
  bench.runner.end({Kind::timed_out, 0});
  CHECK(has_begun);
  CHECK(bench.runner.running() == 0);
  bench.monitor.return_turn("slow");
  CHECK(bench.runner.running() == 1);
}

TEST_CASE("a script on probation is excused until it has passed, and a reload does not renew that") {
  Bench bench;
  auto plan = script("chk", 1h);
  plan.init_fail = GENERATE(false, true);
  bench.monitor.set_probations(probation_of(plan));
  bench.watch({plan});
  CHECK(test::problem_texts(bench.monitor).empty());
  CHECK(verdict_after_run(bench, {Kind::exited, 1}) == Verdict::good);
  bench.watch({plan});
  CHECK(verdict_after_run(bench, {Kind::timed_out, 0}) == Verdict::good);
  CHECK(bench.monitor.trouble("chk") == Trouble::never_worked);
  CHECK(test::problem_texts(bench.monitor) ==
        std::vector<std::string>{"WARNING script_unusable: track script chk has never passed, and has no result "
                                 "until it has: cause; advice"});
  CHECK(verdict_after_run(bench, {}) == Verdict::good);
  CHECK(bench.changed.size() == 2);
  CHECK(bench.monitor.trouble("chk") == Trouble::none);
  CHECK(test::problem_texts(bench.monitor).empty());
  bench.watch({plan});
  CHECK(verdict_after_run(bench, {Kind::exited, 1}) == Verdict::bad);
}

TEST_CASE("a probation ends at a reload that has removed its cause") {
  Bench bench;
  const auto plan = script("chk", 1h);
  bench.monitor.set_probations(probation_of(plan));
  bench.watch({plan});
  CHECK(verdict_after_run(bench, {Kind::exited, 1}) == Verdict::good);
  bench.monitor.set_probations({});
  bench.watch({plan});
  CHECK(verdict_after_run(bench, {Kind::exited, 1}) == Verdict::bad);
}

TEST_CASE("the first run with its interpreter counts for a script, even if it fails") {
  Bench bench;
  auto plan = script("chk", 1h);
  plan.fall = 2;
  bench.monitor.set_probations(probation_of(plan, base::Probation::Until::started));
  bench.watch({plan});
  CHECK(verdict_after_run(bench, {Kind::not_started, ENOENT}) == Verdict::good);
  CHECK(verdict_after_run(bench, {Kind::exited, 127}) == Verdict::good);
  CHECK(bench.monitor.trouble("chk") == Trouble::never_found);
  CHECK(verdict_after_run(bench, {Kind::exited, 1}) == Verdict::good);
  CHECK(bench.monitor.trouble("chk") == Trouble::never_worked);
  CHECK(verdict_after_run(bench, {Kind::exited, 127}) == Verdict::bad);
  CHECK(bench.monitor.trouble("chk") == Trouble::none);
}

TEST_CASE("after a handover a script is on probation only if it was before") {
  Bench bench;
  const auto plan = script("chk", 1h);
  const auto before = GENERATE(std::set<std::string>{}, std::set<std::string>{"chk"});
  bench.monitor.set_probations(probation_of(plan));
  bench.monitor.restore({{"chk", Verdict::good}}, before);
  CHECK(bench.monitor.trouble("chk") == (before.empty() ? Trouble::none : Trouble::never_worked));
  bench.watch({plan});
  CHECK(bench.monitor.on_probation() == before);
  CHECK(verdict_after_run(bench, {Kind::exited, 1}) == (before.empty() ? Verdict::bad : Verdict::good));
}

TEST_CASE("a run that does not end fails once, when it should have been killed") {
  Bench bench;
  auto hangs = script("hangs", 1h);
  hangs.timeout = 2ms;
  bench.watch({hangs});
  REQUIRE(bench.wait_for([&] { return bench.monitor.verdict("hangs") == Verdict::bad; }));
  CHECK(bench.book.has("VRRP_Script(hangs) timed_out"));
  bench.runner.end({Kind::timed_out, 0});
  CHECK(bench.changed.size() == 1);
}

TEST_CASE("a reload keeps the verdicts, and runs a changed command at once") {
  Bench bench;
  bench.watch({script("same", 1h), script("other", 1h)});
  bench.runner.end();
  bench.runner.end();
  auto other = script("other", 1h);
  other.command = test::command("/elsewhere");
  auto same = script("same", 2h);
  same.fall = 3;
  bench.watch({same, other});
  CHECK(bench.monitor.verdict("same") == Verdict::good);
  CHECK(bench.monitor.verdict("other") == Verdict::good);
  CHECK(bench.book.has("VRRP_Script(same) considered successful on reload"));
  CHECK(bench.runner.started.size() == 3);
}

TEST_CASE("a reload runs a script at once only if it fails") {
  Bench bench;
  const int status = GENERATE(0, 1);
  bench.watch({script("chk", 1h)});
  bench.runner.end({base::RunResult::Kind::exited, status});
  bench.watch({script("chk", 1h)});
  CHECK(bench.runner.started.size() == (status == 0 ? 1 : 2));
}

TEST_CASE("a script dropped by a reload reports nothing more") {
  Bench bench;
  bench.watch({script("gone", 1h)});
  bench.watch({});
  bench.runner.end({Kind::exited, 1});
  CHECK(bench.changed.empty());
  CHECK(bench.monitor.verdict("gone") == Verdict::unknown);
}

TEST_CASE("after stop nothing is started") {
  Bench bench;
  bench.watch({script("chk")});
  bench.runner.end();
  bench.monitor.stop();
  bench.io.run_for(20ms);
  CHECK(bench.runner.started.size() == 1);
}

TEST_CASE("a run that lacks resources has no result, and is repeated before the interval ends") {
  Bench bench;
  bench.watch({script("chk", 1h)});
  for (const auto verdict : {Verdict::unknown, Verdict::good}) {
    bench.book.lines.clear();
    for (const int error : {EAGAIN, ENOMEM}) {
      bench.runner.end({Kind::not_started, error});
      CHECK(bench.monitor.verdict("chk") == verdict);
      REQUIRE(test::problem_texts(bench.monitor).size() == 1);
      CHECK(test::problem_texts(bench.monitor).front().starts_with("WARNING shortage: "));
      REQUIRE(bench.wait_for([&] { return bench.runner.running() == 1; }));
    }
    CHECK(bench.book.lines.size() == 1);
    bench.runner.end();
    CHECK(test::problem_texts(bench.monitor).empty());
    bench.monitor.run_now("chk", base::Clock::now());
  }
}

TEST_CASE("only the first result after a shortage is logged as its end") {
  const auto runs_again = "Track script chk runs again";
  Bench bench;
  bench.watch({script("chk", 1h)});
  verdict_after_run(bench, {});
  verdict_after_run(bench, {Kind::not_started, EAGAIN});
  CHECK_FALSE(bench.book.has(runs_again));
  verdict_after_run(bench, {});
  CHECK(bench.book.count(runs_again) == 1);
  verdict_after_run(bench, {});
  CHECK(bench.book.count(runs_again) == 1);
}

TEST_CASE("a script that can no longer be executed keeps its verdict") {
  Bench bench;
  bench.watch({script("chk", 1h)});
  const auto verdict = verdict_after_run(bench, {Kind::exited, GENERATE(0, 1)});
  for (const int error : {ETXTBSY, ENOENT, EACCES})
    CHECK(verdict_after_run(bench, {Kind::not_started, error}) == verdict);
  CHECK(bench.monitor.trouble("chk") == Trouble::cannot_run);
  CHECK(bench.monitor.inheriting() == std::set<std::string>{"chk"});
  CHECK(verdict_after_run(bench, {}) == Verdict::good);
  CHECK(bench.monitor.trouble("chk") == Trouble::none);
}

TEST_CASE("a failing script keeps its verdict if a reload makes it one that has never worked") {
  Bench bench;
  bench.watch({script("chk", 1h)});
  bench.runner.end({Kind::exited, 1});
  auto edited = script("chk", 1h);
  edited.command = test::command("/mistyped");
  bench.monitor.set_probations(probation_of(edited));
  bench.watch({edited});
  CHECK(verdict_after_run(bench, {Kind::not_started, ENOENT}) == Verdict::bad);
  CHECK(verdict_after_run(bench, {Kind::exited, 1}) == Verdict::bad);
  CHECK(bench.monitor.trouble("chk") == Trouble::cannot_run);
}

TEST_CASE("a script that was missing causes no fault, and counts from its first run") {
  Bench bench;
  auto plan = script("chk", 1h);
  plan.command.clearance = base::Clearance::at_each_start;
  plan.init_fail = GENERATE(false, true);
  bench.watch({plan});
  CHECK(verdict_after_run(bench, {Kind::not_started, EACCES}) == Verdict::good);
  CHECK(bench.monitor.trouble("chk") == Trouble::never_found);
  CHECK_FALSE(bench.book.has("VRRP_Script(chk) succeeded"));
  CHECK(verdict_after_run(bench, {Kind::exited, 1}) == Verdict::bad);
  CHECK(bench.monitor.trouble("chk") == Trouble::none);
}

TEST_CASE("an edited script keeps its verdict and its count, and a run of the old command no longer counts") {
  Bench bench;
  auto plan = script("chk", 1h);
  plan.fall = 2;
  plan.init_fail = true;
  bench.watch({plan});
  verdict_after_run(bench, {});
  verdict_after_run(bench, {Kind::exited, 1});
  plan.command.argv.emplace_back("--quiet");
  bench.watch({plan});
  REQUIRE(bench.runner.running() == 2);
  bench.runner.end({Kind::exited, 1});
  CHECK(bench.monitor.verdict("chk") == Verdict::good);
  bench.runner.end({Kind::exited, 1});
  CHECK(bench.monitor.verdict("chk") == Verdict::bad);
}

}  // namespace script_monitor_test
