/// The gateways of all routes of the host, not only of ours.
#pragma once

#include <map>
#include <set>

#include "base/address.hpp"
#include "base/strong.hpp"
#include "base/system_error.hpp"

namespace sempervivum::netlink {

using NextHops = std::map<base::InterfaceIndex, std::set<base::IpAddress>>;

/// Returns the gateways of each link, from the routes of one family in all tables. The call does not block. It
/// reads only the first few thousand routes, so that a full BGP table does not hold up the event loop.
base::SystemResult<NextHops> read_next_hops(base::Family family);

}  // namespace sempervivum::netlink
