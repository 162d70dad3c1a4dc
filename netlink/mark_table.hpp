/// The nftables tables that give packets a firewall mark by their destination, so that one IPVS service serves many
/// addresses and ports.
///
/// A range is stored as networks, in one map for each prefix length, because ranges in such keys need Linux 5.6.
///
/// The names of the maps differ from keepalived's, and no rule that sets a mark ends the chain. So a keepalived that
/// finds the tables can add its own maps and rules, which then take precedence.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "netlink/destination_range.hpp"
#include "netlink/own_tables.hpp"
#include "netlink/packet_filter.hpp"

namespace sempervivum::netlink {

struct MarkRules {
  /// The configured name.
  std::string table;
  std::int32_t priority = 0;
  bool counters = false;
  /// Port 0 stands for the ports that have no entry of their own.
  DestinationMarks marks{};
  /// The ports that get no mark although their address has one for port 0. None of them is in `marks`.
  std::set<IpvsServiceKey> exempt{};

  /// Whether the rules need a table of this family.
  bool has(base::Family family) const;
  bool operator==(const MarkRules &) const = default;
};

TableLayout mark_table_layout();

/// Appends the requests that create the tables of `rules`.
void add_mark_tables(Batch &batch, const FilterTarget &target, const MarkRules &rules);

/// Returns the marks in the tables with these names. Of a range in keepalived's tables it returns the first address.
/// It fails only with transient errors.
base::SystemResult<DestinationMarks> read_marks(FilterSocket &socket, const std::set<std::string> &tables);
/// Returns the marks in all tables that a daemon may use for the configured name.
base::SystemResult<DestinationMarks> read_marks(FilterSocket &socket, const std::string &configured);

}  // namespace sempervivum::netlink
