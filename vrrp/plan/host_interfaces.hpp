/// The properties of the host's interfaces that planning needs.
#pragma once

#include <cstddef>
#include <functional>

#include "base/interface_name.hpp"

namespace sempervivum::vrrp {

/// Ethernet's MTU, which is assumed for an interface that does not exist yet.
inline constexpr std::size_t default_mtu = 1500;

/// The defaults describe a host without interfaces.
struct HostInterfaces {
  /// Returns the MTU in bytes, which limits the number of VIPs in an advert.
  std::function<std::size_t(const base::InterfaceName &)> mtu = [](const auto &) { return default_mtu; };
  /// Returns whether the name is taken by an interface that is neither a macvlan nor an ipvlan.
  std::function<bool(const base::InterfaceName &)> is_real = [](const auto &) { return false; };
};

/// Returns functions that query this host's kernel without blocking. They cache, so use them for one plan only.
HostInterfaces this_host();

}  // namespace sempervivum::vrrp
