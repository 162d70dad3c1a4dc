/// Finds out that a unicast peer has stopped, although a backup that runs is just as silent.
///
/// A host without a VRRP socket answers an advert with an ICMP error, and the kernel reports one for a host that is
/// down. Only the master's own adverts cause these errors, so nothing is sent.
#pragma once

#include <span>
#include <vector>

#include "base/address.hpp"

namespace sempervivum::ctl {

/// Listens for up to five seconds, and returns the peers for which such an error has arrived. It needs CAP_NET_RAW.
std::vector<base::IpAddress> find_stopped_peers(std::span<const base::IpAddress> peers);

}  // namespace sempervivum::ctl
