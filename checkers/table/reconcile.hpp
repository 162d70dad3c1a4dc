/// Computes the changes that turn the actual IPVS table into the desired one. Pure.
///
/// The order ensures that no step leaves a service with fewer servers than it has both before and after: add and change
/// services, add servers, change servers in place, remove servers, remove services. Equal entries are not touched.
/// Servers are added in the order of IpvsEntry::order. A service that is only in `actual` is removed only if it is in
/// `ours`.
#pragma once

#include <set>
#include <vector>

#include "netlink/ipvs_table.hpp"

namespace sempervivum::checkers {

std::vector<netlink::IpvsChange> reconcile(const netlink::IpvsTableState &desired,
                                           const netlink::IpvsTableState &actual,
                                           const std::set<netlink::IpvsServiceKey> &ours);

}  // namespace sempervivum::checkers
