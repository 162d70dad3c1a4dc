/// Asks the kernel whether it delivers the packets for an address to this host.
///
/// That holds for the addresses on the interfaces, and also for those that only a route of type local covers, such as
/// one from `ip route add local`, or the IPv4 network of an address on lo.
#pragma once

#include <optional>

#include "base/address.hpp"
#include "base/strong.hpp"
#include "base/system_error.hpp"
#include "netlink/channel.hpp"

namespace sempervivum::netlink {

class LocalRoutes {
 public:
  /// Opens the socket unless it is open. It stays in the current network namespace.
  base::SystemResult<void> open();

  /// Looks the address up in the table of `vrf`, or without a VRF if that is 0. The kernel answers within the call. The
  /// result is false for the unspecified address, and for an IPv6 link-local one, which belongs to a single link. An
  /// error means that the answer is unknown.
  base::SystemResult<bool> is_local(const base::IpAddress &address, base::InterfaceIndex vrf = {});

 private:
  std::optional<Channel> channel_;
};

}  // namespace sempervivum::netlink
