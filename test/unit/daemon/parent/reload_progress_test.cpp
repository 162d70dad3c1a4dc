#include "daemon/parent/reload_progress.hpp"

#include "catch.hpp"

namespace reload_course_test {

using namespace sempervivum::daemon;
using Verdict = ReloadProgress::Verdict;

namespace {

/// Both children have been asked.
ReloadProgress under_way() {
  ReloadProgress course;
  course.begin();
  course.ask(ChildKind::checkers);
  course.ask(ChildKind::vrrp);
  return course;
}

}  // namespace

TEST_CASE("a reload is complete when all children have accepted it") {
  auto course = under_way();
  course.answer(ChildKind::vrrp, true);
  CHECK(course.verdict() == Verdict::open);
  course.answer(ChildKind::checkers, true);
  CHECK(course.verdict() == Verdict::taken);
}

TEST_CASE("a refusal by one child fails the reload once all have answered") {
  auto course = under_way();
  course.answer(ChildKind::vrrp, false);
  CHECK(course.verdict() == Verdict::open);
  course.answer(ChildKind::checkers, true);
  CHECK(course.verdict() == Verdict::refused);
  course.begin();
  CHECK(course.verdict() == Verdict::taken);
}

TEST_CASE("a child that is killed in a reload is started with the new configuration, before or after its answer") {
  for (const bool answered : {false, true}) {
    auto course = under_way();
    if (answered) course.answer(ChildKind::vrrp, true);
    CHECK(course.survives(ChildKind::vrrp, false));
    course.answer(ChildKind::checkers, true);
    CHECK(course.verdict() == Verdict::open);
    course.answer(ChildKind::vrrp, true);
    CHECK(course.verdict() == Verdict::taken);
  }
}

TEST_CASE(
    "a configuration that makes a child exit is refused: at once by its exit status, else after repeated crashes") {
  auto course = under_way();
  CHECK_FALSE(course.survives(ChildKind::vrrp, true));
  course.answer(ChildKind::checkers, true);
  CHECK(course.verdict() == Verdict::refused);

  course = under_way();
  course.answer(ChildKind::checkers, true);
  for (unsigned death = 1; death < ReloadProgress::max_deaths; ++death) CHECK(course.survives(ChildKind::vrrp, false));
  CHECK(course.verdict() == Verdict::open);
  CHECK_FALSE(course.survives(ChildKind::vrrp, false));
  CHECK(course.verdict() == Verdict::refused);
}

TEST_CASE("a child that dies after another has refused is not restarted with the refused configuration") {
  auto course = under_way();
  course.answer(ChildKind::checkers, false);
  CHECK_FALSE(course.survives(ChildKind::vrrp, false));
  CHECK(course.verdict() == Verdict::refused);
}

TEST_CASE("unexpected answers to a reload are ignored") {
  auto course = under_way();
  course.answer(ChildKind::vrrp, true);
  course.answer(ChildKind::vrrp, false);
  course.answer(ChildKind::checkers, true);
  CHECK(course.verdict() == Verdict::taken);
}

}  // namespace reload_course_test
