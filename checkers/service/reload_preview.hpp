/// Computes what a reload would change in the IPVS table, and which scripts it would run. Pure.
///
/// It simulates the reload on the state machines of both configurations, with every server up, and compares their
/// tables.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "checkers/plan/plan.hpp"

namespace sempervivum::checkers {

struct ServerChange {
  enum class Kind : std::uint8_t {
    added,
    /// Removed at once, which ends its connections.
    removed,
    /// Removed after drain_timeout.
    drained,
    /// The weight or another IPVS setting changes.
    changed,
  };
  Kind kind = Kind::changed;
  /// The name used in the log.
  std::string server = {};
  std::uint32_t weight_before = 0;
  std::uint32_t weight = 0;

  bool operator==(const ServerChange &) const = default;
};

struct ServiceChange {
  enum class Kind : std::uint8_t { added, removed, changed };
  Kind kind = Kind::changed;
  std::string service = {};
  /// The index of the virtual_server block in the old and the new configuration; 0 where it is absent.
  std::size_t given_before = 0;
  std::size_t given = 0;
  std::vector<ServerChange> servers = {};
  /// Paths, without arguments.
  std::vector<std::string> scripts = {};
  bool loses_quorum = false;
  /// nftables_ipvs begins or ceases to apply to the group, so other IPVS services take the place of its present ones.
  bool is_replaced = false;
  /// The names of the real servers with a check that is new, or tests something else.
  std::vector<std::string> rechecked = {};
};

/// Unchanged services are omitted.
std::vector<ServiceChange> preview_reload(const Plan &before, const Plan &after);

}  // namespace sempervivum::checkers
