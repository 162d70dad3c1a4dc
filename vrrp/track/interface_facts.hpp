/// Interprets the kernel's links and addresses (netlink::LinkCache) for an instance, without changing them.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/address.hpp"
#include "base/log.hpp"
#include "netlink/link_cache.hpp"
#include "vrrp/plan/own_addresses.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

/// An interface with a smaller MTU has no IPv6 (RFC 8200 section 5).
inline constexpr std::uint32_t smallest_ipv6_mtu = 1280;

/// Where an instance sends and receives adverts.
struct Binding {
  /// The instance's interface or, if none is configured, the one with its unicast source address. Null if missing.
  const netlink::Link *link = nullptr;
  /// False for an instance without an interface, which receives on all interfaces and sends by the routing table. It
  /// stays true while the VRF of such an instance is missing.
  bool bound = true;
  /// The VRF whose interfaces and routing table an unbound instance uses, or null.
  const netlink::Link *vrf = nullptr;
  /// The configured source, or else the interface's own address (own_addresses.hpp); empty if there is neither.
  std::optional<base::IpAddress> source = std::nullopt;
};

/// The pointers in the result are valid until `link_cache` changes.
Binding find_binding(const InstancePlan &plan, const netlink::LinkCache &link_cache, const OwnAddresses &own);

/// Returns whether the configured source address is on any interface of this host; a link-local one must be on the
/// instance's. Returns true if no source is configured.
bool has_configured_source(const InstancePlan &plan, const netlink::LinkCache &link_cache);

/// Returns the VRF that the instance or its interface is in, or 0.
base::InterfaceIndex vrf_of(const InstancePlan &plan, const netlink::LinkCache &link_cache);

/// Returns the interface if the change may have removed IPv6 from it, because the kernel then drops its memberships of
/// multicast groups.
std::optional<base::InterfaceIndex> link_without_groups(const netlink::Change &change);

/// Returns the names of the interfaces that a change affects. A rename has two.
std::vector<std::string> changed_interfaces(const netlink::Change &change, const netlink::LinkCache &link_cache);

/// Returns whether the instance runs on the interface, or tracks it, or has a VIP on it.
bool uses_interface(const InstancePlan &plan, const std::string &name);

/// Logs a link in use that goes up or down or is deleted. With -D it logs the deletion of any link.
void log_link_change(const base::Log &log, const netlink::Change &change,
                     const std::function<bool(const netlink::Link &)> &is_used);
/// Logs an address that is added or removed.
void log_address_change(const base::Log &log, const netlink::Change &change, const netlink::LinkCache &link_cache);

/// Collects the interface changes since the last turn of the event loop, and tells which instances they affect. Pure.
///
/// A change of a link, or of an own address on it, affects every instance that names the link. VIPs are added and
/// removed by the thousand, and affect no instance unless one is configured as a source.
class InterfaceChanges {
 public:
  void on_netlink_change(const netlink::Change &change, const netlink::LinkCache &link_cache, const OwnAddresses &own);
  /// Treats the interface as changed.
  void mark(const std::string &interface) { changed_.insert(interface); }
  bool empty() const { return changed_.empty() && moved_.empty(); }
  bool concern(const InstancePlan &plan) const;

 private:
  bool has_changed(const InstancePlan &plan) const;

  std::set<base::InterfaceName> changed_;
  /// The addresses that were added, removed or changed.
  std::set<base::IpAddress> moved_;
};

}  // namespace sempervivum::vrrp
