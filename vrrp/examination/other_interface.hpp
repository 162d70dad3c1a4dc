/// Finds a VIP that a backup has on another interface, such as lo, and answers ARP for.
#pragma once

#include <map>
#include <optional>
#include <utility>

#include "netlink/link_cache.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

/// An index of the host's IPv4 addresses. It is valid until the cache changes.
class OtherInterfaces {
 public:
  explicit OtherInterfaces(const netlink::LinkCache &link_cache);

  /// Returns the first such VIP with the name of the other interface. The host's own addresses do not count.
  std::optional<std::pair<base::IpAddress, std::string>> answered_vip(const InstancePlan &plan) const;

 private:
  const netlink::LinkCache &link_cache_;
  std::map<base::IpAddress, const netlink::Link *> links_;
};

}  // namespace sempervivum::vrrp
