/// How a process of ours keeps its resident memory small.
#pragma once

#include <cstdint>
#include <vector>

namespace sempervivum::daemon {

/// Has threads that come take memory from the heap there is: one of their own costs pages.
/// Where a thread must not wait for others, each needs its own.
void share_heap();

/// Gives back what reading a configuration took and nobody needs any more: with
/// thousands of virtual routers it is more than what is kept.
void return_memory();

/// The same for the pages of programs and libraries that beginning took: what is needed once
/// more is found in the page cache. What daemon/hot_code.ld has put together stays, and what that
/// calls in libraries.
void return_program();

struct MemoryRange {
  std::uintptr_t begin = 0;
  std::uintptr_t end = 0;

  bool operator==(const MemoryRange &) const = default;
};

/// What is left of the ranges on either side of `gap`.
std::vector<MemoryRange> without(const std::vector<MemoryRange> &ranges, MemoryRange gap);

}  // namespace sempervivum::daemon
