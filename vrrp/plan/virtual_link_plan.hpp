/// Plans the VMACs and ipvlans of a configuration, and which VIP goes on which of them. Pure.
///
/// The rules are those observed in keepalived 2.2.7. The instance's own VMAC carries the VIPs of its family on its
/// interface; an ipvlan carries none. Any other VIP gets a separate VMAC if it has `use_vmac`, or if use_vmac_addr is
/// set and its interface or family differs from the instance's.
///
/// A link without a name, or whose name is taken, gets the first free one of PREFIX.VRID, PREFIX6.VRID (IPv6 only),
/// PREFIX1.VRID, PREFIX2.VRID and so on.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "base/address.hpp"
#include "netlink/address.hpp"
#include "netlink/link.hpp"
#include "parser/model/model.hpp"
#include "vrrp/plan/host_interfaces.hpp"

namespace sempervivum::vrrp {

struct Plan;

struct VirtualLinkPlan {
  /// The name of the instance, for the log.
  std::string owner;
  std::string name;
  /// The configured name if another interface has it; otherwise empty.
  std::string configured_name{};
  /// The lower interface.
  std::string base;
  std::variant<netlink::Macvlan, netlink::Ipvlan> kind;
  /// Empty for an ipvlan.
  base::HardwareAddress hardware{};
  base::Family family = base::Family::ipv4;
  /// The link may have IPv6 addresses.
  bool ipv6 = true;
  /// The link gets a copy of the base's link-local address, as the source of adverts.
  bool copies_link_local = false;
  /// The address of an ipvlan.
  std::optional<netlink::Prefix> address{};
  /// The interface group. If it is empty, the base's group is used.
  std::optional<std::uint32_t> group{};
  /// netlink_notify_msg: a netlink notification for the base is triggered once the link is up.
  bool announces_base = false;

  bool operator==(const VirtualLinkPlan &) const = default;
};

/// Returns whether `held` is not in `plans` and cannot coexist with them. That is so if a planned link has its name, or
/// is on its base and has its MAC or the other kind (the kernel does not mix macvlans and ipvlans on a base).
bool conflicts_with(const VirtualLinkPlan &held, const std::vector<VirtualLinkPlan> &plans);

/// Returns PREFIX, `number` (which may be empty), a dot and the VRID.
std::string link_name(const std::string &prefix, const std::string &number, base::Vrid vrid);
inline constexpr auto default_link_prefix = "vrrp";

/// Returns 00:00:5e:00:01:VRID, or for IPv6 00:00:5e:00:02:VRID (RFC 9568 section 7.3).
base::HardwareAddress virtual_mac(base::Family family, base::Vrid vrid);
/// Returns whether the address has one of these two forms.
bool is_virtual_mac(const base::HardwareAddress &address);

class VirtualLinkPlanner {
 public:
  /// Both arguments must outlive the planner.
  VirtualLinkPlanner(const parser::Config &config, const HostInterfaces &host);

  /// Plans the instance's own link and returns its name, or nothing if the instance has none.
  std::optional<std::string> own_link(const parser::VrrpInstance &instance);
  /// Returns whether the instance sends adverts on the base interface although it has a VMAC.
  static bool sends_from_base(const parser::VrrpInstance &instance);
  /// Returns the interface for a VIP of the instance. Call it after own_link().
  std::string interface_for(const parser::VrrpInstance &instance, const parser::VirtualAddress &address);

  /// Returns whether the interface is a planned VMAC.
  bool is_vmac(const std::string &interface) const;

  const std::vector<VirtualLinkPlan> &links() const { return links_; }

 private:
  VirtualLinkPlan vmac(const parser::VrrpInstance &instance, const std::string &base, base::Family family);
  std::string free_name(const std::string &prefix, base::Family family, base::Vrid vrid);

  const HostInterfaces &host_;
  std::string prefix_;
  std::string address_prefix_;
  std::set<std::string> names_;
  std::vector<VirtualLinkPlan> links_;
};

/// Renames the virtual link `before` of the instance `owner` to `after`, because a foreign interface has that name. In
/// other instances, routes, rules and trackers, `before` keeps referring to the foreign interface.
void rename_link(Plan &plan, const std::string &owner, const std::string &before, const std::string &after);

}  // namespace sempervivum::vrrp
