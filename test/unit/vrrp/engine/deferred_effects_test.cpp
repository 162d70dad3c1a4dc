#include "vrrp/engine/deferred_effects.hpp"

#include <string>
#include <vector>

#include "catch.hpp"

namespace deferred_effects_test {

using namespace sempervivum;
using namespace sempervivum::vrrp;

namespace {

/// Records its calls, and can be made slow.
struct Executor final : DeferredEffects::Executor {
  Executor(std::string its_name, std::vector<std::string> &its_notes) : name{std::move(its_name)}, notes{its_notes} {}

  void execute(const Effect &effect, base::Priority priority) override {
    if (std::holds_alternative<Notify>(effect)) return notes.push_back(name + " notifies");
    notes.push_back(name + std::to_string(std::get<Announce>(effect).rounds) + "/" + std::to_string(priority.value()));
    for (const auto end = base::Clock::now() + takes; base::Clock::now() < end;) continue;
  }

  std::string name;
  std::vector<std::string> &notes;
  base::Duration takes{0};
};

struct Office {
  boost::asio::io_context io;
  std::vector<std::string> notes;
  DeferredEffects deferred_effects{io, [this] { notes.emplace_back("adverts"); }};
  Executor one{"one", notes};
  Executor other{"other", notes};

  void enqueue(Executor &executor, unsigned number) {
    deferred_effects.enqueue(executor, Announce{number}, base::Priority{100});
  }
};

using Notes = std::vector<std::string>;

}  // namespace

TEST_CASE("effects run after adverts, in the order in which they were queued") {
  Office office;
  office.enqueue(office.one, 1);
  office.enqueue(office.other, 2);
  office.enqueue(office.one, 3);
  CHECK(office.notes.empty());
  office.io.run();
  CHECK(office.notes == Notes{"adverts", "one1/100", "other2/100", "one3/100"});
}

TEST_CASE("effects that clients wait for run before notifications") {
  Office office;
  office.deferred_effects.enqueue(office.one, Notify{Event::master}, base::Priority{100});
  office.enqueue(office.other, 1);
  office.io.run();
  CHECK(office.notes == Notes{"adverts", "other1/100", "one notifies"});
}

TEST_CASE("effects that exceed a turn continue after the adverts of the next turn") {
  Office office;
  office.one.takes = std::chrono::milliseconds{3};
  office.enqueue(office.one, 1);
  office.enqueue(office.one, 2);
  office.deferred_effects.run();
  CHECK(office.notes == Notes{"adverts", "one1/100"});
  office.io.run();
  CHECK(office.notes == Notes{"adverts", "one1/100", "adverts", "one2/100"});
}

TEST_CASE("pending effects can be completed synchronously") {
  Office office;
  office.one.takes = std::chrono::milliseconds{3};
  for (const unsigned number : {1U, 2U, 3U}) office.enqueue(office.one, number);
  office.deferred_effects.finish();
  CHECK(office.notes.size() == 4);
}

TEST_CASE("the effects of a destroyed owner are dropped") {
  Office office;
  office.enqueue(office.one, 1);
  office.enqueue(office.other, 2);
  office.deferred_effects.forget(office.one);
  office.io.run();
  CHECK(office.notes == Notes{"adverts", "other2/100"});
}

TEST_CASE("the completion callback runs once, immediately if no effect is pending") {
  Office office;
  unsigned told = 0;
  office.deferred_effects.then([&told] { ++told; });
  CHECK(told == 1);
  office.enqueue(office.one, 1);
  office.deferred_effects.then([&told] { ++told; });
  CHECK(told == 1);
  office.io.run();
  CHECK(told == 2);
  office.enqueue(office.one, 2);
  office.io.restart();
  office.io.run();
  CHECK(told == 2);
}

}  // namespace deferred_effects_test
