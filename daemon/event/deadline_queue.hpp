/// A priority queue for the deadlines of many timers.
///
/// It is a binary heap of (deadline, key) that records the position of every key, so arming and cancelling are O(log
/// n). Most deadlines are postponed again and again. A postponement is only recorded, and the entry is sifted down when
/// it reaches the top. Keys are small dense numbers that the caller assigns. Memory is allocated only when a key higher
/// than any before is armed. Equal deadlines are returned in order of key.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "base/clock.hpp"

namespace sempervivum::event {

class DeadlineQueue {
 public:
  using Key = std::uint32_t;

  /// Arms `key`, or moves it if it is armed.
  void arm(Key key, base::Instant deadline);
  /// Does nothing if the key is not armed.
  void cancel(Key key);

  bool is_armed(Key key) const { return key < slots_.size() && slots_[key].index != not_queued; }
  /// Returns the deadline for which `key` was last armed.
  base::Instant deadline(Key key) const { return key < slots_.size() ? slots_[key].deadline : base::Instant{}; }
  std::size_t size() const { return heap_.size(); }
  /// The earliest deadline.
  std::optional<base::Instant> next();
  /// Removes and returns the earliest key that is due at `now`. Call it until it returns nothing; the caller may arm
  /// and cancel in between.
  std::optional<Key> pop_due(base::Instant now);

 private:
  struct Entry {
    /// The key's deadline, or an earlier one if it has been postponed since.
    base::Instant deadline;
    Key key;

    auto operator<=>(const Entry &) const = default;
  };
  static constexpr std::uint32_t not_queued = UINT32_MAX;
  struct Slot {
    base::Instant deadline{};
    /// The index in `heap_`.
    std::uint32_t index = not_queued;
  };

  /// Applies recorded postponements until the top entry has its key's current deadline.
  void update_top();
  void put(std::size_t index, const Entry &entry);
  void sift_up(std::size_t index);
  void sift_down(std::size_t index);
  void restore_heap(std::size_t index);
  std::size_t lesser_child(std::size_t index) const;

  std::vector<Entry> heap_;
  /// Indexed by key.
  std::vector<Slot> slots_;
};

}  // namespace sempervivum::event
