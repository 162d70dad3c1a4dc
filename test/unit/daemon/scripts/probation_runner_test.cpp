#include "daemon/scripts/probation_runner.hpp"

#include <cerrno>
#include <chrono>

#include "catch.hpp"
#include "fake_runner.hpp"
#include "problem_texts.hpp"

namespace probation_runner_test {

using namespace sempervivum;
using Kind = base::RunResult::Kind;
using Until = base::Probation::Until;

namespace {

const base::Command doubted{"/usr/bin/killall", {"killall", "-0", "nginx"}, 1, 1};
constexpr base::RunResult failure{Kind::exited, 2};

struct Bench {
  explicit Bench(Until until = Until::passed) : probations{{base::probation_key(doubted), {until, "cause", "advice"}}} {
    runner.configure(probations);
  }

  base::RunResult reported(const base::RunResult &result, const base::Command &command = doubted) {
    base::RunResult seen{Kind::signalled, 0};
    runner.run(command, std::chrono::seconds{1}, [&seen](const base::RunResult &run) { seen = run; });
    inner.end(result);
    return seen;
  }

  base::Probations probations;
  test::FakeRunner inner;
  test::LogBook book;
  daemon::ProbationRunner runner{inner, base::Log{book}};
};

}  // namespace

TEST_CASE("a MISC_CHECK on probation has no result until it has passed, and a reload does not renew that") {
  Bench bench;
  CHECK(bench.reported(failure, {"/other", {"/other"}, 1, 1}) == failure);
  CHECK(bench.reported({Kind::not_started, ENOMEM}).lacked_resources());
  CHECK(test::problem_texts(bench.runner).empty());
  CHECK(bench.reported(failure).is_unrunnable());
  bench.runner.configure(bench.probations);
  CHECK(bench.reported({Kind::timed_out, 0}).is_unrunnable());
  CHECK(bench.book.lines.size() == 1);
  REQUIRE(test::problem_texts(bench.runner).size() == 1);
  CHECK(test::problem_texts(bench.runner).front().starts_with("WARNING script_unusable: "));
  CHECK(bench.reported({}).ok());
  bench.runner.configure(bench.probations);
  CHECK(bench.reported(failure) == failure);
  CHECK(test::problem_texts(bench.runner).empty());
}

TEST_CASE("the probation of a MISC_CHECK without an interpreter ends at its first result") {
  Bench bench{Until::started};
  bench.runner.restore({});
  CHECK(bench.reported({Kind::exited, 127}).is_unrunnable());
  CHECK(bench.reported(failure) == failure);
  CHECK_FALSE(bench.reported({Kind::exited, 127}).is_unrunnable());
}

TEST_CASE("after a handover a MISC_CHECK is on probation only if it was before") {
  const bool has_passed = GENERATE(false, true);
  Bench predecessor;
  predecessor.reported(has_passed ? base::RunResult{} : failure);
  Bench successor;
  successor.runner.restore(predecessor.runner.on_probation());
  CHECK(successor.reported(failure).is_unrunnable() == !has_passed);
}

}  // namespace probation_runner_test
