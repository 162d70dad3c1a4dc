#include "checkers/plan/verdict.hpp"

#include <array>
#include <string>
#include <string_view>

#include "catch.hpp"

namespace verdict_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using checkers::CheckResult;
using checkers::Decision;
using checkers::Verdict;

namespace {

constexpr base::Duration loop = 10s;
constexpr base::Duration retry = 3s;

checkers::VerdictConfig config(unsigned forgiven, bool alpha = false) {
  return {.retry = forgiven, .alpha = alpha, .delay_before_retry = retry, .delay_loop = loop};
}

/// What each result of a run leads to: U up, D down (a change), r retry soon, . nothing.
std::string decisions(Verdict &verdict, std::string_view results, const checkers::VerdictConfig &config) {
  std::string text;
  for (const char result : results) {
    const auto decision = verdict.record(result == '+' ? CheckResult::success : CheckResult::failure, config);
    const char calm = decision.next_check == retry ? 'r' : '.';
    text += decision.changed ? (verdict.up() ? 'U' : 'D') : calm;
  }
  return text;
}

/// Describes each result: the url that was probed, U or D for a change, and the pause (. loop, r retry, ! none).
std::string schedule(checkers::Assumption assumed, const checkers::Round &round, std::string_view results,
                     const checkers::VerdictConfig &config) {
  Verdict verdict{assumed};
  std::string text;
  for (const char result : results) {
    text += static_cast<char>('a' + verdict.page());
    const auto decision = verdict.record(result == '+' ? CheckResult::success : CheckResult::failure, config, round);
    if (decision.changed) text += verdict.up() ? 'U' : 'D';
    text += decision.next_check == config.delay_loop ? '.' : decision.next_check == 0s ? '!' : 'r';
  }
  return text;
}

constexpr checkers::Assumption alpha{false};
constexpr checkers::Round two{2}, three{3}, three_fast{3, true};

struct Run {
  unsigned forgiven;
  bool alpha;
  std::string_view results;
  std::string_view expected;
};

}  // namespace

TEST_CASE("check results turn a server up or down according to retry and alpha") {
  const std::array runs{
      Run{1, false, "+", "."},            // up from the beginning
      Run{1, false, "-", "D"},            // the first failure counts at once
      Run{3, false, "-", "D"},            // even though later ones would be retried
      Run{1, false, "+--", ".rD"},        // later retry + 1 in a row
      Run{0, false, "+-", ".D"},          // no retries
      Run{3, false, "+---", ".rrr"},      // not yet
      Run{3, false, "+----", ".rrrD"},    // now
      Run{1, false, "+-+-+-", ".r.r.r"},  // never two in a row
      Run{1, false, "+--+", ".rDU"},      // one success is enough
      Run{1, false, "---", "D.."},        // down stays down
      Run{1, false, "-+--", "DUrD"},      // counting begins afresh
      Run{1, true, "-", "."},             // alpha: down from the beginning
      Run{1, true, "+", "U"},
      Run{1, true, "-+--", ".UrD"},
  };
  for (const auto &run : runs) {
    CAPTURE(run.forgiven, run.alpha, run.results);
    const auto wanted = config(run.forgiven, run.alpha);
    Verdict verdict{{!run.alpha}};
    CHECK(decisions(verdict, run.results, wanted) == run.expected);
  }
}

TEST_CASE("a changed check tolerates as many failures as its predecessor") {
  Verdict up{{true, true}};
  CHECK(decisions(up, "--", config(1)) == "rD");
  Verdict down{{false, true}};
  CHECK(decisions(down, "-+", config(1)) == ".U");
}

TEST_CASE("a reload keeps the verdict and the failures counted") {
  Verdict verdict{{true}};
  CHECK(decisions(verdict, "+--", config(3)) == ".rr");
  CHECK(verdict.failures() == 2);
  CHECK(verdict.record(CheckResult::failure, config(2)) == Decision{true, loop});
  CHECK_FALSE(verdict.up());
}

TEST_CASE("several urls are probed one for each delay, and each has its own retries") {
  CHECK(schedule({}, three, "++++", config(1)) == "a.b.c.a.");
  CHECK(schedule({}, two, "++-+-+", config(1)) == "a.b.ara.brb.");
  CHECK(schedule({}, two, "+++--", config(1)) == "a.b.a.brbD.");
}

TEST_CASE("a failure in the first round of urls counts at once, unless the server is known to be up") {
  CHECK(schedule({}, two, "+-", config(3)) == "a.bD.");
  CHECK(schedule({true, true}, two, "+--", config(1)) == "a.brbD.");
}

TEST_CASE("a check with several urls comes up only after a whole round") {
  CHECK(schedule(alpha, three, "+++", config(1)) == "a.b.cU.");
  CHECK(schedule(alpha, two, "+--+++", config(1)) == "a.b.b.b.a.bU.");
  CHECK(schedule({}, three, "+--++++", config(1)) == "a.bD.b.b.a.b.cU.");
  CHECK(schedule({}, two, "-++--+", config(1)) == "aD.a.a.brbrbU.");
}

TEST_CASE("fast_recovery omits the pauses of the first round and of a recovery, but none after a failure") {
  CHECK(schedule({}, three_fast, "++++", config(1)) == "a!b!c.a.");
  CHECK(schedule({true, true}, three_fast, "+++", config(1)) == "a.b.c.");
  CHECK(schedule(alpha, three_fast, "++++", config(1)) == "a!b!cU.a.");
  CHECK(schedule({}, three_fast, "+--++-++", config(1)) == "a!bD.b.b!a!brb!cU.");
}

TEST_CASE("the url that failed is probed after the longer delay, and never without a pause") {
  auto slow_retry = config(1);
  slow_retry.delay_before_retry = 2 * loop;
  CHECK(schedule({}, two, "--", slow_retry) == "aDrar");
  auto no_pause = config(1);
  no_pause.delay_before_retry = 0s;
  CHECK(schedule({}, two, "-+-", no_pause) == "aD.a.a.");
}

TEST_CASE("a check with one url is scheduled like any other check") {
  auto slow_retry = config(1);
  slow_retry.delay_before_retry = 2 * loop;
  CHECK(schedule({}, {1, true}, "--+", slow_retry) == "aD.a.aU.");
}

}  // namespace verdict_test
