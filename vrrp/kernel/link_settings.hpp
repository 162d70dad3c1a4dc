/// The settings of a VMAC or ipvlan interface. The functions are pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "netlink/link.hpp"
#include "netlink/link_cache.hpp"
#include "vrrp/plan/virtual_link_plan.hpp"

namespace sempervivum::vrrp {

/// The netlink::Link::tag of our virtual links, by which a later run tells them from those of an administrator.
inline constexpr std::uint32_t own_link_tag = 0x56525250;  // "VRRP"

/// Returns the settings that depend only on the kind and family of the link. They are those of keepalived 2.3.
netlink::LinkSettings kind_settings(const VirtualLinkPlan &plan);

struct LinkSysctl {
  /// Below /proc/sys/net.
  std::string path;
  std::int64_t value = 0;
  /// The link's VIPs or adverts need it.
  bool is_essential = true;
};

inline constexpr auto ipv6_switch = "disable_ipv6";

/// Returns accept_local of an IPv4 VMAC, which is off while its instance resigns. Otherwise the kernel would answer the
/// successor's GARPs from the virtual MAC, and so lead the switches back to this node.
LinkSysctl accept_local_sysctl(const std::string &vmac, bool is_resigning);
/// Returns the IPv4 part of kind_settings() as sysctls, with the value of accept_local_sysctl().
std::vector<LinkSysctl> ipv4_sysctls(const VirtualLinkPlan &plan, bool is_resigning);
/// Returns the IPv6 settings, which netlink cannot change.
std::vector<LinkSysctl> ipv6_sysctls(const VirtualLinkPlan &plan);
/// Returns the sysctls that must be on, so that the base of an IPv4 VMAC answers ARP only for its own addresses.
std::vector<std::string> base_sysctls(const VirtualLinkPlan &plan);
bool is_ipv4_vmac(const VirtualLinkPlan &plan);

/// Returns the changes that give `link` the VRF and the group of its base interface, or nothing if it has them.
/// A group in the plan overrides that of the base. A link in a bridge or bond stays there.
std::optional<netlink::LinkSettings> inherited_settings(const VirtualLinkPlan &plan, const netlink::Link &link,
                                                        const netlink::LinkCache &link_cache);

}  // namespace sempervivum::vrrp
