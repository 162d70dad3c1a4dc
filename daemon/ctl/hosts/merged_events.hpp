/// Merges the events of several nodes by time. Pure.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/api/event.hpp"

namespace sempervivum::ctl {

struct NodeHistory {
  std::string node;
  /// In the order in which the node has recorded them.
  std::vector<daemon::EventRecord> events{};
  /// The seconds by which its clock is ahead of a reference that all nodes share.
  double clock_offset = 0;
  /// The seconds by which `clock_offset` may be too small.
  double uncertainty = 0;
};

struct NodeEvent {
  std::string_view node;
  const daemon::EventRecord *event = nullptr;
};

/// The result points into `histories`. Each node's events keep their order, also if its clock has been set back.
std::vector<NodeEvent> merge_events(std::span<const NodeHistory> histories);

/// Returns a sentence if two clocks differ by enough to confuse the order of a failover, and otherwise an empty string.
std::string clock_warning(std::span<const NodeHistory> histories);

}  // namespace sempervivum::ctl
