/// D-Bus names and object paths. Pure.
///
///   /org/keepalived/Vrrp1[/NETNS][/INSTANCE]/Vrrp                          general
///   /org/keepalived/Vrrp1[/NETNS][/INSTANCE]/Instance/IF/VRID/IPv4|IPv6    one vrrp_instance
///
/// A character that D-Bus does not allow in a path element is replaced with "_".
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/address.hpp"
#include "base/strong.hpp"

namespace sempervivum::daemon {

namespace bus_names {
inline constexpr const char *service = "org.keepalived.Vrrp1";
inline constexpr const char *no_interface = "none";
inline constexpr const char *general_interface = "org.keepalived.Vrrp1.Vrrp";
inline constexpr const char *instance_interface = "org.keepalived.Vrrp1.Instance";
inline constexpr const char *started = "VrrpStarted";
inline constexpr const char *reloaded = "VrrpReloaded";
inline constexpr const char *stopped = "VrrpStopped";
inline constexpr const char *status_changed = "VrrpStatusChange";
inline constexpr const char *name = "Name";
inline constexpr const char *state = "State";
}  // namespace bus_names

/// The settings that determine the object paths of this process.
struct BusPathSettings {
  /// Empty for the default network namespace.
  std::string net_namespace;
  /// The value of the keyword `instance`; empty if it is not set.
  std::string instance;
  /// dbus_no_interface_name
  std::string no_interface = bus_names::no_interface;

  bool operator==(const BusPathSettings &) const = default;
};

std::string general_path(const BusPathSettings &paths);
/// `interface` may be empty.
std::string instance_path(const BusPathSettings &paths, std::string_view interface, base::Vrid vrid,
                          base::Family family);

/// Returns the name of an instance's status: 0 Init, 1 Backup, 2 Master, 3 Fault, 97 Deleted, 98 Stop.
const char *bus_status_name(std::uint32_t status);

}  // namespace sempervivum::daemon
