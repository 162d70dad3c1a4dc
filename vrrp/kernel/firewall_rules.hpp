/// The nf_tables requests that create the tables of a FirewallPlan. Pure.
///
/// Tables, chains, sets and rules are those of keepalived, as `nft list ruleset` shows them. Only the rules for
/// MLD and neighbour adverts of VMACs have another form.
#pragma once

#include <cstdint>

#include "netlink/batch.hpp"
#include "netlink/link_cache.hpp"
#include "netlink/own_tables.hpp"
#include "vrrp/plan/firewall_plan.hpp"

namespace sempervivum::vrrp {

/// How much of the rules for VMACs the kernel supports.
enum class VmacRules : std::uint8_t {
  all,
  /// `meta oifkind` needs Linux 5.1. It only saves a lookup, so the rules have the same effect without it.
  without_oifkind,
  /// `dup` needs Linux 4.3 and a module of its own.
  none,
};

/// Returns whether the address is a link-local one of the host, which a VMAC above its interface may copy.
bool is_own_link_local(const netlink::Address &address);

netlink::TableLayout firewall_layout();

/// The sets get the VIPs of `blocked`. Elements that need the index of an interface that `links` does not have are left
/// out.
void add_firewall_tables(netlink::Batch &batch, const netlink::FilterTarget &target, const FirewallPlan &plan,
                         const FilteredVips &blocked, const netlink::LinkCache &links, VmacRules vmac_rules);

/// Adds VIPs to the sets of existing tables.
void block_vips(netlink::Batch &batch, const netlink::FilterTarget &table, const FilteredVips &vips,
                const netlink::LinkCache &links);
/// Removes VIPs from the sets. An element stays if one of `blocked` has the same address.
void unblock_vips(netlink::Batch &batch, const netlink::FilterTarget &table, const FilteredVips &vips,
                  const FilteredVips &blocked, const netlink::LinkCache &links);

}  // namespace sempervivum::vrrp
