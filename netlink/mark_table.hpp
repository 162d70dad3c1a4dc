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
#include "netlink/packet_filter.hpp"

namespace sempervivum::netlink {

struct MarkRules {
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

/// Removes the tables with the names in `replaced` and adds those of `rules`, in one transaction.
base::SystemResult<void> replace_mark_tables(FilterSocket &socket, const std::set<std::string> &replaced,
                                             const MarkRules &rules);

/// Returns the marks in the tables of that name. Of a range in keepalived's tables it returns the first address.
/// It fails only with transient errors.
base::SystemResult<DestinationMarks> read_marks(FilterSocket &socket, const std::string &table);

}  // namespace sempervivum::netlink
