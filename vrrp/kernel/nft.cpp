#include "vrrp/kernel/nft.hpp"

#include <net/if.h>
#include <netinet/in.h>
#include <sys/socket.h>
// After netinet's.
#include <linux/netfilter.h>
#include <linux/netlink.h>

#include <array>
#include <cstring>
#include <span>

#include "netlink/channel.hpp"
#include "netlink/packet_filter.hpp"

namespace sempervivum::vrrp {
namespace {

using netlink::FilterRule;
using netlink::FilterTable;
using netlink::PacketField;

constexpr auto incoming = "in";
constexpr auto outgoing = "out";
constexpr int answers_buffer = 1 << 16;

/// Types of ICMPv6 (RFC 4861). The C library's header for them excludes the kernel's, which routes need.
constexpr std::uint8_t router_solicitation = 133;
constexpr std::uint8_t neighbour_solicitation = 135;
constexpr std::uint8_t neighbour_advert = 136;
/// Of MLD version 2 (RFC 9777).
constexpr std::uint8_t listener_report = 143;

constexpr PacketField ipv4_protocol{NFT_PAYLOAD_NETWORK_HEADER, 9, 1};
constexpr PacketField icmpv6_type{NFT_PAYLOAD_TRANSPORT_HEADER, 0, 1};

constexpr PacketField source_of(base::Family family) {
  return {NFT_PAYLOAD_NETWORK_HEADER, family == base::Family::ipv4 ? 12U : 8U,
          static_cast<std::uint32_t>(base::address_size(family))};
}
constexpr PacketField destination_of(base::Family family) {
  return {NFT_PAYLOAD_NETWORK_HEADER, family == base::Family::ipv4 ? 16U : 24U,
          static_cast<std::uint32_t>(base::address_size(family))};
}

template <class T>
netlink::Bytes bytes_of(const T &value) {
  return std::as_bytes(std::span{&value, 1});
}

/// One family's table.
class Filter {
 public:
  Filter(netlink::Batch &batch, base::Family family, const FirewallPlan &plan)
      : table_{batch, family, plan.table}, family_{family}, counters_{plan.counters} {
    table_.remove();
    table_.add();
    table_.add_chain(incoming, NF_INET_LOCAL_IN, plan.priority);
    table_.add_chain(outgoing, NF_INET_LOCAL_OUT, plan.priority);
  }

  FilterRule rule(const char *chain) { return {table_, chain}; }
  void drop(FilterRule &rule) const {
    if (counters_) rule.count();
    rule.end(NF_DROP);
  }
  /// Nothing to this address and nothing from it.
  void drop(const base::IpAddress &address) {
    drop(rule(incoming).when(destination_of(family_), address.bytes()));
    drop(rule(outgoing).when(source_of(family_), address.bytes()));
  }
  void drop(const base::IpAddress &address, const std::string &interface) {
    std::array<char, IFNAMSIZ> name{};
    interface.copy(name.data(), name.size() - 1);
    drop(rule(incoming).when(destination_of(family_), address.bytes()).when(NFT_META_IIFNAME, bytes_of(name)));
    drop(rule(outgoing).when(source_of(family_), address.bytes()).when(NFT_META_OIFNAME, bytes_of(name)));
  }

 private:
  FilterTable table_;
  base::Family family_;
  bool counters_;
};

FilterRule &when_icmpv6(FilterRule &rule, std::uint8_t type) {
  constexpr std::uint8_t protocol = IPPROTO_ICMPV6;
  return rule.when(NFT_META_L4PROTO, bytes_of(protocol)).when(icmpv6_type, bytes_of(type));
}

/// `leave(vmac, base)` for those that exist.
template <class Leave>
void for_each_vmac(const std::map<std::string, std::string> &vmacs, Leave &&leave) {
  for (const auto &[vmac, base] : vmacs) {
    const auto from = if_nametoindex(vmac.c_str());
    const auto by = if_nametoindex(base.c_str());
    if (from != 0 && by != 0) leave(from, by);
  }
}

void add_ipv4(netlink::Batch &batch, const FirewallPlan &plan) {
  if (plan.vmacs4.empty() && plan.addresses4.empty()) return;
  Filter filter{batch, base::Family::ipv4, plan};
  for_each_vmac(plan.vmacs4, [&](unsigned vmac, unsigned base) {
    constexpr std::uint8_t igmp = IPPROTO_IGMP;
    auto rule = filter.rule(outgoing);
    rule.when(ipv4_protocol, bytes_of(igmp)).when(NFT_META_OIF, bytes_of(vmac));
    filter.drop(rule.copy(destination_of(base::Family::ipv4), base));
  });
  for (const auto &address : plan.addresses4) filter.drop(address);
}

void add_ipv6(netlink::Batch &batch, const FirewallPlan &plan) {
  const bool has_addresses = !plan.addresses6.empty() || !plan.link_local.empty() || !plan.link_local_names.empty();
  if (plan.vmacs6.empty() && !has_addresses) return;
  Filter filter{batch, base::Family::ipv6, plan};
  for_each_vmac(plan.vmacs6, [&](unsigned vmac, unsigned base) {
    auto report = filter.rule(outgoing);
    when_icmpv6(report, listener_report).when(NFT_META_OIF, bytes_of(vmac));
    filter.drop(report.copy(destination_of(base::Family::ipv6), base));
  });
  for_each_vmac(plan.vmacs6, [&](unsigned vmac, unsigned) {
    auto solicitation = filter.rule(outgoing);
    filter.drop(when_icmpv6(solicitation, router_solicitation).when(NFT_META_OIF, bytes_of(vmac)));
  });
  for (const auto *chain : {incoming, outgoing})
    for (const std::uint8_t type : {neighbour_solicitation, neighbour_advert}) {
      auto neighbours = filter.rule(chain);
      when_icmpv6(neighbours, type).end(NF_ACCEPT);
    }
  for (const auto &address : plan.addresses6) filter.drop(address);
  for (const auto *link_locals : {&plan.link_local, &plan.link_local_names})
    for (const auto &[address, interface] : *link_locals) filter.drop(address, interface);
}

void remove_tables(netlink::Batch &batch, const std::string &name) {
  for (const auto family : {base::Family::ipv4, base::Family::ipv6}) FilterTable{batch, family, name}.remove();
}

}  // namespace

netlink::Batch plain_filter(const FirewallPlan &plan, const std::string &former) {
  netlink::Batch batch;
  netlink::begin_filter(batch);
  if (!former.empty()) remove_tables(batch, former);
  remove_tables(batch, plan.table);
  add_ipv4(batch, plan);
  add_ipv6(batch, plan);
  netlink::end_filter(batch);
  return batch;
}

base::Expected<void, std::string> run_plain_filter(const FirewallPlan &plan, const std::string &former) {
  auto batch = plain_filter(plan, former);
  auto channel = netlink::Channel::open(NETLINK_NETFILTER, answers_buffer);
  if (!channel) return base::unexpected(channel.error().message());
  // A transaction is one message, however long.
  const auto room = static_cast<int>(2 * batch.bytes().size());
  setsockopt(channel->fd().number(), SOL_SOCKET, SO_SNDBUFFORCE, &room, sizeof room);
  const auto done = netlink::inquire(*channel, std::move(batch), [](const netlink::Message &) {});
  if (!done) return base::unexpected(done.error().message());
  return {};
}

}  // namespace sempervivum::vrrp
