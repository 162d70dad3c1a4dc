/// Records the recent inputs of a process's routers, so that they can be replayed (replay.hpp).
///
/// The record has two halves. When the newer half is full it replaces the older one. Each half has a snapshot of each
/// of its routers from before that router's first input in it. So a half can be replayed alone, and a router without
/// inputs uses no space.
///
/// Pure; one record for all routers of a thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "vrrp/router/router.hpp"

namespace sempervivum::vrrp {

/// A report stores this number, and is replayed only if it has the current one. Raise it when a Router comes to decide
/// differently for the same inputs.
inline constexpr unsigned rules_revision = 5;

/// An input, and a summary of the routine adverts before it: those of the current master, or our own.
struct RecordedInput {
  RouterInput input;
  base::Instant at{};
  /// The number of routine adverts since the previous input.
  std::uint32_t adverts = 0;
  base::Instant last_advert{};
};

/// The initial state of one router and its inputs, in order.
struct RecordedRun {
  std::string name;
  RouterState before;
  std::vector<RecordedInput> inputs;
};

class InputRecord {
 public:
  /// The position of one router in the record.
  class Cursor {
    friend InputRecord;
    std::uint32_t half_ = 0;
    std::uint32_t run_ = 0;
    std::uint64_t adverts_ = 0;
    base::Instant last_{};
  };

  /// The limits of each half.
  static constexpr std::size_t max_inputs = 1024;
  static constexpr std::size_t max_runs = 512;

  /// Records an input. `adverts` is the number of adverts that the router has received and sent so far.
  void add(std::string_view name, Cursor &cursor, const Router &before, const RouterInput &input, base::Instant at,
           std::uint64_t adverts);
  /// Returns the runs of all routers in the order in which they began.
  std::vector<RecordedRun> runs() const;

 private:
  struct Beginning {
    std::string name;
    RouterState before;
    /// The index of the run in the older half that this one continues.
    std::optional<std::uint32_t> earlier;
  };
  struct Entry {
    std::uint32_t run;
    RecordedInput recorded;
  };
  struct Half {
    std::vector<Beginning> runs;
    std::vector<Entry> inputs;
  };
  std::uint32_t run_of(std::string_view name, Cursor &cursor, const Router &before);

  Half older_;
  Half newer_;
  /// The serial number of the newer half; 0 is never used.
  std::uint32_t number_ = 1;
};

}  // namespace sempervivum::vrrp
