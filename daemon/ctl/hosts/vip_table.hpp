/// Lists the VIPs of several status pages, each with its instance on every node. Pure.
#pragma once

#include <cstddef>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include "daemon/api/page.hpp"

namespace sempervivum::ctl {

/// Identifies a VIP across nodes. Virtual routers may share an IPv6 link-local address, so its key has the VRID.
using VipKey = std::pair<base::IpAddress, base::Vrid>;

struct VipRow {
  VipKey key;
  vrrp::Cidr address;
  /// One entry for each node; null if the node does not have the VIP in its configuration.
  std::vector<const vrrp::InstanceStatus *> instances;
  /// The nodes that are master and have the address.
  std::vector<std::size_t> holders{};
};

/// It refers to the pages, which must outlive it.
class VipTable {
 public:
  /// A page may be null.
  explicit VipTable(std::span<const daemon::StatusPage *const> pages);
  /// `nodes` is a range of structs with a member `page`.
  template <class Nodes>
  static VipTable of(const Nodes &nodes) {
    std::vector<const daemon::StatusPage *> pages;
    pages.reserve(nodes.size());
    for (const auto &node : nodes) pages.push_back(&node.page);
    return VipTable{pages};
  }

  /// They have the order of the configurations.
  const std::vector<VipRow> &rows() const { return rows_; }
  /// Returns null if no node has the VIP.
  const VipRow *find(const VipKey &key) const;
  const VipRow *find(const base::IpAddress &address) const { return find(VipKey{address, {}}); }

 private:
  std::vector<VipRow> rows_;
  std::map<VipKey, std::size_t> indexes_;
};

/// Returns whether the address is valid only together with an interface.
inline bool needs_scope(const base::IpAddress &address) {
  return address.family() == base::Family::ipv6 && address.is_link_local();
}

}  // namespace sempervivum::ctl
