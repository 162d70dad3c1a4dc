/// Tells the host's own addresses from virtual ones, which are the VIPs.
///
/// Adverts must come from an own address (RFC 9568 sections 5.1.1.1 and 5.1.2.1). That address is looked up once per
/// interface and not per instance, because one interface may have a thousand instances and as many VIPs.
///
/// An address owner (priority 255) advertises the host's own address. VIPs that we have set carry our mark
/// (IFA_PROTO, Linux 5.18) and are never own addresses. On such a kernel an unmarked address is an own address even if
/// it equals a VIP, but other addresses are preferred as the source. Older kernels cannot make that distinction.
///
/// An address of static_ipaddress is an own address although it carries the mark. It is the source only of an interface
/// that has no other.
///
/// A source that is removed and added again is the source again, because peers may accept no other.
///
/// Thread: the protocol thread only.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "base/address.hpp"
#include "netlink/link_cache.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

class OwnAddresses {
 public:
  /// `link_cache` must outlive this object.
  explicit OwnAddresses(const netlink::LinkCache &link_cache) : link_cache_{link_cache} {}
  OwnAddresses(const OwnAddresses &) = delete;
  OwnAddresses &operator=(const OwnAddresses &) = delete;

  /// Takes the virtual addresses from a new plan.
  void set_plan(const Plan &plan);
  /// Counts the static addresses of a plan that is being prepared as own addresses, because they are set before it is
  /// adopted.
  void add_static(const Plan &plan);
  /// Must be called for every change.
  void on_netlink_change(const netlink::Change &change);
  /// Recomputes the sources of changed interfaces; call it before source(). Returns whether any source has changed.
  bool update();

  /// Returns whether adverts may depend on the address, because it is an own address or a configured source.
  bool matters(const netlink::Address &address) const;
  bool is_virtual(const netlink::Address &address) const;
  /// Returns whether the plan has it as a VIP or as a static address, on any interface.
  bool is_planned(const base::IpAddress &address) const;
  /// Returns the interface's own address, which for IPv6 is a link-local one, or nothing if it has none.
  std::optional<base::IpAddress> source(base::InterfaceIndex link, base::Family family) const;

 private:
  using LinkAndFamily = std::pair<base::InterfaceIndex, base::Family>;

  bool is_vip(const base::IpAddress &address) const;
  bool is_static(const netlink::Address &address) const;
  const netlink::Address *primary(const LinkAndFamily &key) const;
  void remember_former(const LinkAndFamily &key, const std::optional<base::IpAddress> &before);

  const netlink::LinkCache &link_cache_;
  /// The kernel supports IFA_PROTO.
  bool marks_ = false;
  /// This vector and the next are sorted.
  std::vector<base::IpAddress> virtual_;
  /// The VIPs of instances with priority 255.
  std::vector<base::IpAddress> owned_;
  std::set<base::IpAddress> static_;
  std::set<base::IpAddress> configured_;
  std::map<LinkAndFamily, base::IpAddress> sources_;
  /// The sources that were replaced because they had been removed.
  std::map<LinkAndFamily, base::IpAddress> former_sources_;
  std::set<LinkAndFamily> outdated_;
};

}  // namespace sempervivum::vrrp
