#include "daemon/parent/reload_progress.hpp"

#include "catch.hpp"

namespace reload_progress_test {

using namespace sempervivum::daemon;
using Verdict = ReloadProgress::Verdict;

namespace {

/// Both children have been asked.
ReloadProgress under_way() {
  ReloadProgress progress;
  progress.begin();
  progress.ask(ChildKind::checkers);
  progress.ask(ChildKind::vrrp);
  return progress;
}

}  // namespace

TEST_CASE("a reload is complete when all children have accepted it") {
  auto progress = under_way();
  progress.answer(ChildKind::vrrp, true);
  CHECK(progress.verdict() == Verdict::open);
  progress.answer(ChildKind::checkers, true);
  CHECK(progress.verdict() == Verdict::taken);
}

TEST_CASE("a refusal by one child fails the reload once all have answered") {
  auto progress = under_way();
  progress.answer(ChildKind::vrrp, false);
  CHECK(progress.verdict() == Verdict::open);
  progress.answer(ChildKind::checkers, true);
  CHECK(progress.verdict() == Verdict::refused);
  progress.begin();
  CHECK(progress.verdict() == Verdict::taken);
}

TEST_CASE("a child that is killed in a reload is started with the new configuration, before or after its answer") {
  for (const bool answered : {false, true}) {
    auto progress = under_way();
    if (answered) progress.answer(ChildKind::vrrp, true);
    CHECK(progress.survives(ChildKind::vrrp, false));
    progress.answer(ChildKind::checkers, true);
    CHECK(progress.verdict() == Verdict::open);
    progress.answer(ChildKind::vrrp, true);
    CHECK(progress.verdict() == Verdict::taken);
  }
}

TEST_CASE(
    "a configuration that makes a child exit is refused: at once by its exit status, else after repeated crashes") {
  auto progress = under_way();
  CHECK_FALSE(progress.survives(ChildKind::vrrp, true));
  progress.answer(ChildKind::checkers, true);
  CHECK(progress.verdict() == Verdict::refused);

  progress = under_way();
  progress.answer(ChildKind::checkers, true);
  for (unsigned death = 1; death < ReloadProgress::max_deaths; ++death)
    CHECK(progress.survives(ChildKind::vrrp, false));
  CHECK(progress.verdict() == Verdict::open);
  CHECK_FALSE(progress.survives(ChildKind::vrrp, false));
  CHECK(progress.verdict() == Verdict::refused);
}

TEST_CASE("a child that dies after another has refused is not restarted with the refused configuration") {
  auto progress = under_way();
  progress.answer(ChildKind::checkers, false);
  CHECK_FALSE(progress.survives(ChildKind::vrrp, false));
  CHECK(progress.verdict() == Verdict::refused);
}

TEST_CASE("unexpected answers to a reload are ignored") {
  auto progress = under_way();
  progress.answer(ChildKind::vrrp, true);
  progress.answer(ChildKind::vrrp, false);
  progress.answer(ChildKind::checkers, true);
  CHECK(progress.verdict() == Verdict::taken);
}

}  // namespace reload_progress_test
