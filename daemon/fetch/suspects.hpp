/// Finds the server whose answer crashes or hangs a fetch process. Pure.
///
/// Every probe that was in flight at a crash is a suspect. Suspects are repeated in a second process, so that the other
/// checks go on. Each further crash halves the number of suspects that may run together, and an answer clears a
/// suspect. One that runs alone gets a new process, and is the cause when that has crashed twice in a row.
/// A kill by another program counts as a crash.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <utility>

namespace sempervivum::daemon {

struct Suspicion {
  static constexpr unsigned crashes_for_proof = 2;

  /// How many probes may be in flight with this one, itself included.
  std::size_t group_size = 1;
  unsigned crashes_alone = 0;

  bool is_proven() const { return crashes_alone >= crashes_for_proof; }
  bool operator==(const Suspicion &) const = default;
};

/// The suspicion of a probe whose predecessor was proven to be a cause. One more crash proves it again.
inline constexpr Suspicion known_cause{1, Suspicion::crashes_for_proof - 1};

/// `before` is empty for a probe that was no suspect. `in_flight` counts all probes of the crashed process.
Suspicion after_crash(const std::optional<Suspicion> &before, std::size_t in_flight);

/// Admits the suspects to their process, in the order of their arrival.
class SuspectQueue {
 public:
  using Id = std::uint64_t;

  void add(Id id, const Suspicion &suspicion) { waiting_.emplace_back(id, suspicion.group_size); }
  /// Returns the next suspect if it may start, and counts it as running.
  std::optional<Id> admit();
  /// The suspect has ended or is added again.
  void release(Id id) { running_.erase(id); }
  bool is_any_running() const { return !running_.empty(); }

 private:
  /// Both have the group size of each suspect.
  std::deque<std::pair<Id, std::size_t>> waiting_;
  std::map<Id, std::size_t> running_;
};

}  // namespace sempervivum::daemon
