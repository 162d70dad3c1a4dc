/// Looks up OIDs in the latest snapshot. Each table is filled when it is first read. Pure.
#pragma once

#include <optional>
#include <vector>

#include "daemon/snmp/snmp_agent.hpp"

namespace sempervivum::daemon {

class SnmpTableCache {
 public:
  explicit SnmpTableCache(std::vector<Oid> tables) : tables_{std::move(tables)}, rows_(tables_.size()) {}

  /// Replaces the snapshot and discards the filled tables.
  void set_snapshot(SnmpSnapshot snapshot);

  using Found = const SnmpRows::value_type *;
  /// Returns null if the object does not exist.
  Found find(const Oid &name);
  /// Returns the first object after `name` in the subtree `root`, or null.
  Found next(const Oid &name, const Oid &root);

 private:
  const SnmpRows &rows(std::size_t table);

  std::vector<Oid> tables_;
  SnmpSnapshot snapshot_;
  /// The tables that have been filled from the current snapshot.
  std::vector<std::optional<SnmpRows>> rows_;
};

/// Whether `name` is `root` or below it.
bool is_below(const Oid &name, const Oid &root);

}  // namespace sempervivum::daemon
