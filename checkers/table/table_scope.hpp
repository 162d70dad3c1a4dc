/// Limits a change of the IPVS table to what the daemon itself wants to change, so that the changes of other programs
/// stay. Pure.
///
/// differences() finds the scope from what the daemon wanted before and what it wants now. reconcile_within() then
/// makes the kernel's table match in that scope, and in nothing else.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "netlink/ipvs_table.hpp"

namespace sempervivum::checkers {

/// How much of a server must match. Each extent includes those before it.
enum class ServerExtent : std::uint8_t {
  /// The forwarding method and the thresholds, if the table has the server.
  settings,
  /// The weight too.
  weight,
  /// Whether the table has the server at all.
  presence,
};

/// What must match in one IPVS service. Its existence always must.
struct ServiceScope {
  /// The scheduler, the flags and the persistence.
  bool settings = false;
  std::map<netlink::IpvsDestinationKey, ServerExtent> servers{};

  void widen(const netlink::IpvsDestinationKey &server, ServerExtent extent);
  void widen(const ServiceScope &other);

  bool operator==(const ServiceScope &) const = default;
};
using TableScope = std::map<netlink::IpvsServiceKey, ServiceScope>;

/// `before` is nullptr for a new service.
ServiceScope differences(const netlink::IpvsEntry *before, const netlink::IpvsEntry &after);
/// The scope has every service of either table, also those that do not differ.
TableScope differences(const netlink::IpvsTableState &before, const netlink::IpvsTableState &after);

/// Returns the changes in the order of reconcile(). A service of the scope is removed if `desired` lacks it, and is
/// added with all its servers if `actual` lacks it.
std::vector<netlink::IpvsChange> reconcile_within(const TableScope &scope, const netlink::IpvsTableState &desired,
                                                  const netlink::IpvsTableState &actual);

}  // namespace sempervivum::checkers
