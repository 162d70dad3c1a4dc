/// Finds what other programs, such as ipvsadm, have changed in the daemon's IPVS services. Pure.
///
/// It compares which services and servers exist, and the weights. Services that only the kernel has are ignored.
#pragma once

#include <cstdint>
#include <map>

#include "netlink/ipvs_table.hpp"

namespace sempervivum::checkers {

struct ForeignServerChange {
  enum class Kind : std::uint8_t { added, removed, weight };
  Kind kind = Kind::weight;
  /// The weight in the kernel; 0 for a removed server.
  std::uint32_t weight = 0;

  bool operator==(const ForeignServerChange &) const = default;
};

struct ForeignServiceChange {
  /// The kernel lacks the service. All its servers then count as removed.
  bool is_missing = false;
  std::map<netlink::IpvsDestinationKey, ForeignServerChange> servers{};

  bool operator==(const ForeignServiceChange &) const = default;
};

/// Services without a change are omitted.
using ForeignChanges = std::map<netlink::IpvsServiceKey, ForeignServiceChange>;

/// `written` is what the daemon has put into the table (Status::written), and `actual` is the kernel's table.
ForeignChanges foreign_changes(const netlink::IpvsTableState &written, const netlink::IpvsTableState &actual);

}  // namespace sempervivum::checkers
