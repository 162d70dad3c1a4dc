#include "vrrp/engine/deferred_effects.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include "catch.hpp"

namespace deferred_effects_test {

using namespace sempervivum;
using namespace sempervivum::vrrp;

namespace {

/// Records its calls, and can be made slow.
struct Executor final : DeferredEffects::Executor {
  Executor(std::string its_name, std::vector<std::string> &its_notes) : name{std::move(its_name)}, calls{its_notes} {}

  void execute(const Effect &effect, base::Priority priority) override {
    if (std::holds_alternative<Notify>(effect)) return calls.push_back(name + " notifies");
    calls.push_back(name + std::to_string(std::get<Announce>(effect).rounds) + "/" + std::to_string(priority.value()));
    for (const auto end = base::Clock::now() + takes; base::Clock::now() < end;) continue;
  }

  std::string name;
  std::vector<std::string> &calls;
  base::Duration takes{0};
};

struct EffectsFixture {
  boost::asio::io_context io;
  std::vector<std::string> calls;
  DeferredEffects deferred_effects{io, [this] { calls.emplace_back("adverts"); }};
  Executor one{"one", calls};
  Executor other{"other", calls};

  void enqueue(Executor &executor, unsigned number) {
    deferred_effects.enqueue(executor, Announce{number}, base::Priority{100});
  }
};

using Calls = std::vector<std::string>;

/// On a busy machine, any effect may use up its turn, and the next turn then begins with adverts again.
Calls without_later_adverts(Calls calls) {
  if (!calls.empty()) calls.erase(std::remove(calls.begin() + 1, calls.end(), "adverts"), calls.end());
  return calls;
}

}  // namespace

TEST_CASE("effects run after adverts, in the order in which they were queued") {
  EffectsFixture fixture;
  fixture.enqueue(fixture.one, 1);
  fixture.enqueue(fixture.other, 2);
  fixture.enqueue(fixture.one, 3);
  CHECK(fixture.calls.empty());
  fixture.io.run();
  CHECK(without_later_adverts(fixture.calls) == Calls{"adverts", "one1/100", "other2/100", "one3/100"});
}

TEST_CASE("effects that clients wait for run before notifications") {
  EffectsFixture fixture;
  fixture.deferred_effects.enqueue(fixture.one, Notify{Event::master}, base::Priority{100});
  fixture.enqueue(fixture.other, 1);
  fixture.io.run();
  CHECK(without_later_adverts(fixture.calls) == Calls{"adverts", "other1/100", "one notifies"});
}

TEST_CASE("effects that exceed a turn continue after the adverts of the next turn") {
  EffectsFixture fixture;
  fixture.one.takes = std::chrono::milliseconds{3};
  fixture.enqueue(fixture.one, 1);
  fixture.enqueue(fixture.one, 2);
  fixture.deferred_effects.run();
  CHECK(fixture.calls == Calls{"adverts", "one1/100"});
  fixture.io.run();
  CHECK(fixture.calls == Calls{"adverts", "one1/100", "adverts", "one2/100"});
}

TEST_CASE("pending effects can be completed synchronously") {
  EffectsFixture fixture;
  fixture.one.takes = std::chrono::milliseconds{3};
  for (const unsigned number : {1U, 2U, 3U}) fixture.enqueue(fixture.one, number);
  fixture.deferred_effects.finish();
  CHECK(fixture.calls.size() == 4);
}

TEST_CASE("the effects of a destroyed owner are dropped") {
  EffectsFixture fixture;
  fixture.enqueue(fixture.one, 1);
  fixture.enqueue(fixture.other, 2);
  fixture.deferred_effects.forget(fixture.one);
  fixture.io.run();
  CHECK(without_later_adverts(fixture.calls) == Calls{"adverts", "other2/100"});
}

TEST_CASE("the completion callback runs once, immediately if no effect is pending") {
  EffectsFixture fixture;
  unsigned told = 0;
  fixture.deferred_effects.then([&told] { ++told; });
  CHECK(told == 1);
  fixture.enqueue(fixture.one, 1);
  fixture.deferred_effects.then([&told] { ++told; });
  CHECK(told == 1);
  fixture.io.run();
  CHECK(told == 2);
  fixture.enqueue(fixture.one, 2);
  fixture.io.restart();
  fixture.io.run();
  CHECK(told == 2);
}

}  // namespace deferred_effects_test
