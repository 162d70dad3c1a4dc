/// Makes the kernel resolve addresses anew.
///
/// A backup's VMAC takes the frames that come from its virtual MAC address. So that node misses the announcements of
/// the master, and may keep the MAC address that a VIP had before.
#pragma once

#include <set>

#include "base/address.hpp"

namespace sempervivum::ctl {

/// Deletes the ARP and neighbour entries that the kernel has learned for these addresses. It needs CAP_NET_ADMIN.
void forget_neighbours(const std::set<base::IpAddress> &addresses);

}  // namespace sempervivum::ctl
