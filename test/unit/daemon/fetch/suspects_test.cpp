#include "daemon/fetch/suspects.hpp"

#include <set>
#include <vector>

#include "catch.hpp"

namespace suspects_test {

using namespace sempervivum::daemon;
using Ids = std::set<SuspectQueue::Id>;

namespace {

struct Inquiry {
  Ids cleared;
  Ids proven;
  unsigned rounds = 0;
};

/// All of `count` probes were in flight at a crash. A process crashes whenever one of `hostile` is among its probes.
Inquiry inquire(std::size_t count, const Ids &hostile) {
  SuspectQueue queue;
  std::vector<Suspicion> suspicions(count, after_crash(std::nullopt, count));
  for (std::size_t id = 0; id < count; ++id) queue.add(id, suspicions[id]);
  for (Inquiry inquiry;; ++inquiry.rounds) {
    Ids running;
    while (const auto id = queue.admit()) running.insert(*id);
    if (running.empty()) return inquiry;
    const bool crashes = std::ranges::any_of(running, [&](auto id) { return hostile.contains(id); });
    for (const auto id : running) {
      auto &suspicion = suspicions[static_cast<std::size_t>(id)];
      queue.release(id);
      if (crashes) suspicion = after_crash(suspicion, running.size());
      if (!crashes)
        inquiry.cleared.insert(id);
      else if (suspicion.is_proven())
        inquiry.proven.insert(id);
      else
        queue.add(id, suspicion);
    }
  }
}

}  // namespace

TEST_CASE("exactly the hostile servers are proven, and all others get an answer") {
  for (std::size_t count = 1; count <= 7; ++count)
    for (unsigned choice = 0; choice < 1U << count; ++choice) {
      Ids hostile;
      for (std::size_t id = 0; id < count; ++id)
        if ((choice >> id & 1U) != 0) hostile.insert(id);
      const auto inquiry = inquire(count, hostile);
      REQUIRE(inquiry.proven == hostile);
      REQUIRE(inquiry.cleared.size() == count - hostile.size());
    }
}

TEST_CASE("one hostile server among a thousand slow ones is found in few rounds") {
  for (const auto id : {0U, 499U, 999U}) {
    const auto inquiry = inquire(1000, {id});
    CHECK(inquiry.proven == Ids{id});
    CHECK(inquiry.rounds <= 30);
  }
}

TEST_CASE("it takes three crashes to prove a cause, and one to prove it again") {
  const auto first = after_crash(std::nullopt, 1), second = after_crash(first, 1);
  CHECK_FALSE(second.is_proven());
  CHECK(after_crash(second, 1).is_proven());
  CHECK(after_crash(known_cause, 1).is_proven());
}

TEST_CASE("a suspect that runs alone has no company") {
  SuspectQueue queue;
  queue.add(1, {4});
  queue.add(2, {1});
  queue.add(3, {4});
  for (const auto id : {1U, 2U, 3U}) {
    CHECK(queue.admit() == id);
    CHECK_FALSE(queue.admit());
    queue.release(id);
  }
}

}  // namespace suspects_test
