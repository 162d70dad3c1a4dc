#include "vrrp/kernel/firewall_rules.hpp"

#include <net/if.h>
#include <netinet/in.h>
// The kernel's header must follow those of the C library.
#include <linux/netfilter.h>

#include <algorithm>
#include <array>
#include <map>
#include <string>

#include "netlink/link.hpp"
#include "netlink/packet_filter.hpp"
#include "vrrp/kernel/primary_address.hpp"

namespace sempervivum::vrrp {
namespace {

using netlink::filter_value;
using netlink::FilterElements;
using netlink::FilterRule;
using netlink::FilterType;
using netlink::FilterValue;
using netlink::PacketField;

constexpr auto vip_set = "vips";
constexpr auto discovery_set = "neighbor-discovery";
constexpr auto vmac_map = "vmac_map";
constexpr auto vmac_set = "vmac_set";
constexpr auto parent_set_stem = "parent_vmacs_";
constexpr auto parent_chain = "parent_link_local";

/// The data types of nft(8). A concatenation has 6 bits for the type of each part.
constexpr FilterType ipv4_addr_type{7, 4};
constexpr FilterType ipv6_addr_type{8, 16};
constexpr FilterType iface_index_type{20, 4, true};
constexpr FilterType icmpv6_type_type{29, 1};
constexpr FilterType ipv6_and_index_type{8 << 6 | 20, 16 + 4};
constexpr FilterType ipv6_and_name_type{8 << 6 | 41, 16 + IFNAMSIZ};

/// Types of ICMPv6 (RFC 2710, RFC 4861, RFC 9777). The C library's header for them conflicts with the kernel's.
constexpr std::uint8_t listener_report_v1 = 131;
constexpr std::uint8_t listener_done = 132;
constexpr std::uint8_t router_solicitation = 133;
constexpr std::uint8_t neighbour_solicitation = 135;
constexpr std::uint8_t neighbour_advert = 136;
constexpr std::uint8_t listener_report = 143;

constexpr PacketField ipv4_protocol{NFT_PAYLOAD_NETWORK_HEADER, 9, 1};
constexpr PacketField icmpv6_type{NFT_PAYLOAD_TRANSPORT_HEADER, 0, 1};
constexpr PacketField neighbour_target{NFT_PAYLOAD_TRANSPORT_HEADER, 8, 16};

/// The parameters that differ between packets to a VIP and packets from it.
struct FilterDirection {
  const char *chain;
  const char *link_local_chain;
  std::uint32_t hook;
  PacketField ipv4_address;
  PacketField ipv6_address;
  nft_meta_keys interface_index;
  nft_meta_keys interface_name;
};
constexpr FilterDirection to_vip{.chain = "in",
                                 .link_local_chain = "in_link_local",
                                 .hook = NF_INET_LOCAL_IN,
                                 .ipv4_address = {NFT_PAYLOAD_NETWORK_HEADER, 16, 4},
                                 .ipv6_address = {NFT_PAYLOAD_NETWORK_HEADER, 24, 16},
                                 .interface_index = NFT_META_IIF,
                                 .interface_name = NFT_META_IIFNAME};
constexpr FilterDirection from_vip{.chain = "out",
                                   .link_local_chain = "out_link_local",
                                   .hook = NF_INET_LOCAL_OUT,
                                   .ipv4_address = {NFT_PAYLOAD_NETWORK_HEADER, 12, 4},
                                   .ipv6_address = {NFT_PAYLOAD_NETWORK_HEADER, 8, 16},
                                   .interface_index = NFT_META_OIF,
                                   .interface_name = NFT_META_OIFNAME};

/// Interface names and IPv6 addresses both have 16 bytes.
FilterValue padded_to_16(FilterValue value) {
  value.resize(16);
  return value;
}

FilterValue address_value(const base::IpAddress &address) {
  return {reinterpret_cast<const char *>(address.bytes().data()), address.bytes().size()};
}

struct VipSetRow {
  VipSet set;
  base::Family family;
  const char *name;
  FilterType type;
};
constexpr VipSetRow ipv4_vips{VipSet::ipv4, base::Family::ipv4, vip_set, ipv4_addr_type};
constexpr VipSetRow ipv6_vips{VipSet::ipv6, base::Family::ipv6, vip_set, ipv6_addr_type};
constexpr VipSetRow vips_by_index{VipSet::link_local, base::Family::ipv6, "vips_link_local", ipv6_and_index_type};
constexpr VipSetRow vips_by_name{VipSet::link_local_name, base::Family::ipv6, "vips_link_local_name",
                                 ipv6_and_name_type};
constexpr std::array vip_set_rows{ipv4_vips, ipv6_vips, vips_by_index, vips_by_name};

bool is_firewall_set(std::string_view name) {
  return std::ranges::contains(vip_set_rows, name, &VipSetRow::name) || name == discovery_set || name == vmac_map ||
         name == vmac_set || name.starts_with(parent_set_stem);
}

std::optional<FilterValue> index_value(std::string_view interface, const netlink::LinkCache &links) {
  const auto *link = links.link(interface);
  if (link == nullptr) return std::nullopt;
  return filter_value(static_cast<std::uint32_t>(link->index.value()));
}

/// Returns the elements for those of `vips` that belong into `set`.
FilterElements vip_elements(VipSet set, const FilteredVips &vips, const netlink::LinkCache &links) {
  FilterElements elements;
  for (const auto &[vip, its_set] : vips) {
    if (its_set != set) continue;
    const auto &[interface, key] = vip;
    std::optional<FilterValue> suffix = FilterValue{};
    if (set == VipSet::link_local) suffix = index_value(interface.view(), links);
    if (set == VipSet::link_local_name) suffix = padded_to_16(interface.text());
    if (suffix) elements.try_emplace(address_value(key.address) + *suffix);
  }
  return elements;
}

FilterRule &load_icmpv6_type(FilterRule &&rule) {
  return rule.load(NFT_META_L4PROTO).equals(filter_value<std::uint8_t>(IPPROTO_ICMPV6)).load(icmpv6_type);
}

/// Writes the table of one family.
class FirewallTable {
 public:
  FirewallTable(netlink::Batch &batch, base::Family family, const netlink::FilterTarget &target,
                const FirewallPlan &plan, const FilteredVips &blocked, const netlink::LinkCache &links)
      : table_{batch, family, target}, plan_{plan}, blocked_{blocked}, links_{links} {
    table_.add();
    table_.add_chain(from_vip.chain, from_vip.hook, plan.priority);
  }

  void filter_ipv4_vmacs(VmacRules rules) {
    add_vmac_map(plan_.vmacs4);
    auto igmp = table_.add_rule(from_vip.chain);
    igmp.load(ipv4_protocol).equals(filter_value<std::uint8_t>(IPPROTO_IGMP));
    drop(from_macvlan(igmp, rules).load(to_vip.ipv4_address).load(NFT_META_OIF, NFT_REG_2).duplicate(vmac_map));
  }

  void filter_ipv6_vmacs(VmacRules rules) {
    add_vmac_map(plan_.vmacs6);
    FilterElements vmacs;
    VmacsByAddress copies;
    for (const auto &[vmac, base] : plan_.vmacs6) {
      const auto index = index_value(vmac, links_);
      if (!index) continue;
      vmacs.try_emplace(*index);
      const auto *below = links_.link(base);
      if (below == nullptr) continue;
      links_.for_each_address(below->index, [&](const netlink::Address &one) {
        if (is_own_link_local(one)) copies[address_value(one.address)].try_emplace(*index);
      });
    }
    table_.add_set(vmac_set, iface_index_type, vmacs);
    add_parent_chain(copies);

    const auto icmpv6_from_macvlan = [rules](FilterRule &&rule, std::uint8_t type) -> FilterRule & {
      return from_macvlan(load_icmpv6_type(std::move(rule)).equals(filter_value(type)), rules);
    };
    for (const auto type : {listener_report, listener_report_v1, listener_done})
      drop(icmpv6_from_macvlan(table_.add_rule(from_vip.chain), type)
               .load(to_vip.ipv6_address)
               .load(NFT_META_OIF, NFT_REG_2)
               .duplicate(vmac_map));
    icmpv6_from_macvlan(table_.add_rule(from_vip.chain), neighbour_advert).verdict(NFT_JUMP, parent_chain);
    drop(icmpv6_from_macvlan(table_.add_rule(from_vip.chain), router_solicitation).load(NFT_META_OIF).in_set(vmac_set));
  }

  void filter_ipv4_vips() {
    add_vip_set(ipv4_vips);
    table_.add_chain(to_vip.chain, to_vip.hook, plan_.priority);
    for (const auto &direction : {to_vip, from_vip})
      drop(table_.add_rule(direction.chain).load(direction.ipv4_address).in_set(vip_set));
  }

  void filter_ipv6_vips() {
    const FilterElements discovery{{filter_value(neighbour_solicitation), {}}, {filter_value(neighbour_advert), {}}};
    table_.add_set(discovery_set, icmpv6_type_type, discovery, NFT_SET_CONSTANT);
    add_vip_set(ipv6_vips);
    table_.add_chain(to_vip.chain, to_vip.hook, plan_.priority);
    for (const auto &direction : {to_vip, from_vip}) {
      table_.add_chain(direction.link_local_chain);
      load_icmpv6_type(table_.add_rule(direction.chain)).in_set(discovery_set).verdict(NF_ACCEPT);
      table_.add_rule(direction.chain)
          .load(direction.ipv6_address)
          .mask(padded_to_16("\xff\xc0"))
          .equals(padded_to_16("\xfe\x80"))
          .verdict(NFT_GOTO, direction.link_local_chain);
      drop(table_.add_rule(direction.chain).load(direction.ipv6_address).in_set(vip_set));
    }
    if (plan_.has(VipSet::link_local) || !plan_.has(VipSet::link_local_name)) filter_link_locals_by_index();
    if (plan_.has(VipSet::link_local_name)) filter_link_locals_by_name();
  }

 private:
  /// The indexes of the VMACs above the interfaces that have a link-local address.
  using VmacsByAddress = std::map<FilterValue, FilterElements>;

  /// Adds the chain that drops a VMAC's neighbour adverts for an address of its parent. keepalived tests the source
  /// address instead of the target, and so drops a master's proxy adverts too.
  ///
  /// Each address has a rule, because nft 1.0.6 lists the target as raw bytes, and cannot load a lookup of those in a
  /// set of addresses. Each has its own set of VMACs, because the same address may be a VIP on another link.
  void add_parent_chain(const VmacsByAddress &copies) {
    table_.add_chain(parent_chain);
    unsigned number = 0;
    for (const auto &[address, vmacs] : copies) {
      const auto set = parent_set_stem + std::to_string(++number);
      table_.add_set(set.c_str(), iface_index_type, vmacs);
      drop(table_.add_rule(parent_chain).load(neighbour_target).equals(address).load(NFT_META_OIF).in_set(set.c_str()));
    }
  }

  void add_vip_set(const VipSetRow &row) {
    table_.add_set(row.name, row.type, vip_elements(row.set, blocked_, links_), 0, plan_.vips.size());
  }

  void filter_link_locals_by_index() {
    add_vip_set(vips_by_index);
    for (const auto &direction : {to_vip, from_vip})
      drop_link_locals(direction, direction.interface_index, vips_by_index.name);
  }

  void filter_link_locals_by_name() {
    add_vip_set(vips_by_name);
    for (const auto &direction : {to_vip, from_vip})
      drop_link_locals(direction, direction.interface_name, vips_by_name.name);
  }

  void drop_link_locals(const FilterDirection &direction, nft_meta_keys interface, const char *set) {
    auto rule = table_.add_rule(direction.link_local_chain);
    drop(rule.load(direction.ipv6_address).load(interface, NFT_REG_2).in_set(set));
  }

  void add_vmac_map(const std::map<std::string, std::string> &vmacs) {
    FilterElements elements;
    for (const auto &[vmac, base] : vmacs) {
      const auto vmac_index = index_value(vmac, links_);
      const auto base_index = index_value(base, links_);
      if (vmac_index && base_index) elements.try_emplace(*vmac_index, *base_index);
    }
    table_.add_set(vmac_map, iface_index_type, elements, NFT_SET_MAP);
  }

  static FilterRule &from_macvlan(FilterRule &rule, VmacRules rules) {
    return rules == VmacRules::all
               ? rule.load(NFT_META_OIFKIND).equals(padded_to_16(FilterValue{netlink::Macvlan::name}))
               : rule;
  }

  void drop(FilterRule &rule) const {
    if (plan_.counters) rule.count();
    rule.verdict(NF_DROP);
  }

  netlink::FilterTable table_;
  const FirewallPlan &plan_;
  const FilteredVips &blocked_;
  const netlink::LinkCache &links_;
};

}  // namespace

bool is_own_link_local(const netlink::Address &address) {
  return address.address.family() == base::Family::ipv6 && address.address.is_link_local() &&
         !is_marked_virtual(address);
}

netlink::TableLayout firewall_layout() {
  static constexpr std::array chains{from_vip.chain, to_vip.chain, from_vip.link_local_chain, to_vip.link_local_chain,
                                     parent_chain};
  return {chains, is_firewall_set};
}

void add_firewall_tables(netlink::Batch &batch, const netlink::FilterTarget &target, const FirewallPlan &plan,
                         const FilteredVips &blocked, const netlink::LinkCache &links, VmacRules vmac_rules) {
  const bool has_vmacs4 = vmac_rules != VmacRules::none && !plan.vmacs4.empty();
  if (has_vmacs4 || plan.has(VipSet::ipv4)) {
    FirewallTable table{batch, base::Family::ipv4, target, plan, blocked, links};
    if (has_vmacs4) table.filter_ipv4_vmacs(vmac_rules);
    if (plan.has(VipSet::ipv4)) table.filter_ipv4_vips();
  }
  const bool has_vmacs6 = vmac_rules != VmacRules::none && !plan.vmacs6.empty();
  const bool has_vips6 = plan.has(VipSet::ipv6) || plan.has(VipSet::link_local) || plan.has(VipSet::link_local_name);
  if (has_vmacs6 || has_vips6) {
    FirewallTable table{batch, base::Family::ipv6, target, plan, blocked, links};
    if (has_vmacs6) table.filter_ipv6_vmacs(vmac_rules);
    if (has_vips6) table.filter_ipv6_vips();
  }
}

void block_vips(netlink::Batch &batch, const netlink::FilterTarget &table, const FilteredVips &vips,
                const netlink::LinkCache &links) {
  for (const auto &row : vip_set_rows)
    netlink::FilterTable{batch, row.family, table}.add_elements(row.name, vip_elements(row.set, vips, links));
}

void unblock_vips(netlink::Batch &batch, const netlink::FilterTarget &table, const FilteredVips &vips,
                  const FilteredVips &blocked, const netlink::LinkCache &links) {
  for (const auto &row : vip_set_rows) {
    auto elements = vip_elements(row.set, vips, links);
    if (elements.empty()) continue;
    for (const auto &[key, value] : vip_elements(row.set, blocked, links)) elements.erase(key);
    netlink::FilterTable{batch, row.family, table}.remove_elements(row.name, elements);
  }
}

}  // namespace sempervivum::vrrp
