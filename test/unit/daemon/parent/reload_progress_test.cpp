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

TEST_CASE("a reload is over when all children have taken it") {
  auto course = under_way();
  course.answer(ChildKind::vrrp, true);
  CHECK(course.verdict() == Verdict::open);
  course.answer(ChildKind::checkers, true);
  CHECK(course.verdict() == Verdict::taken);
}

TEST_CASE("one child that refuses decides, once all have answered") {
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

TEST_CASE("a configuration that ends a child is refused: by its status at once, else after some deaths") {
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

TEST_CASE("who dies when another has refused is not started with what was refused") {
  auto course = under_way();
  course.answer(ChildKind::checkers, false);
  CHECK_FALSE(course.survives(ChildKind::vrrp, false));
  CHECK(course.verdict() == Verdict::refused);
}

TEST_CASE("answers nobody waits for change nothing") {
  auto course = under_way();
  course.answer(ChildKind::vrrp, true);
  course.answer(ChildKind::vrrp, false);
  course.answer(ChildKind::checkers, true);
  CHECK(course.verdict() == Verdict::taken);
}

}  // namespace reload_course_test
