/// Which addresses of this host are its own, and not virtual ones: of any instance, or static.
///
/// Adverts come from an own address only (RFC 9568 sections 5.1.1.1 and 5.1.2.1). Which one
/// that is, is looked up once for each interface, not once for each instance: there may be a
/// thousand of them, with as many virtual addresses, on one interface.
///
/// An owner (priority 255) advertises the host's own address. What we have set ourselves is
/// marked (IFA_PROTO, Linux 5.18) and is none. Where the kernel marks, an address without our
/// mark is own even if a virtual one is the same, but another is preferred; older kernels do not tell.
///
/// Thread: the protocol thread only.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "base/address.hpp"
#include "netlink/picture.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

class OwnAddresses {
 public:
  /// `picture` outlives it.
  explicit OwnAddresses(const netlink::Picture &picture) : picture_{picture} {}
  OwnAddresses(const OwnAddresses &) = delete;
  OwnAddresses &operator=(const OwnAddresses &) = delete;

  /// From now on the addresses of this plan are the virtual ones.
  void adopt(const Plan &plan);
  /// To be told of each change.
  void note(const netlink::Change &change);
  /// Looks again where something has changed; before anybody asks for a source. Returns whether one is another.
  bool update();

  /// Whether somebody's adverts may depend on it: it is own, or configured as a source.
  bool matters(const netlink::Address &address) const;
  bool is_virtual(const netlink::Address &address) const;
  /// Returns whether the plan has it as a VIP or as a static address, on any interface.
  bool is_planned(const base::IpAddress &address) const;
  /// The interface's own address: of IPv6 its link-local one. Nothing while it has none.
  std::optional<base::IpAddress> source(base::InterfaceIndex link, base::Family family) const;

 private:
  using Place = std::pair<base::InterfaceIndex, base::Family>;

  const netlink::Address *primary(const Place &place) const;

  const netlink::Picture &picture_;
  /// The kernel tells who has set an address.
  bool marks_ = false;
  /// Both sorted.
  std::vector<base::IpAddress> virtual_;
  /// Of instances with priority 255.
  std::vector<base::IpAddress> owned_;
  std::set<base::IpAddress> configured_;
  std::map<Place, base::IpAddress> sources_;
  std::set<Place> outdated_;
};

}  // namespace sempervivum::vrrp
