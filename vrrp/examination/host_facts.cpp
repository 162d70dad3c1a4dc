#include "vrrp/examination/host_facts.hpp"

#include <net/if.h>
#include <netinet/in.h>
// These need the declarations of netinet/in.h.
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/rtnetlink.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <sstream>
#include <tuple>
#include <utility>

#include "base/text.hpp"
#include "netlink/channel.hpp"
#include "netlink/sysctl.hpp"

namespace sempervivum::vrrp {
namespace {

void ask_netlink(int bus, netlink::Batch request, const std::function<void(const netlink::Message &)> &visit) {
  auto channel = netlink::Channel::open(bus, 1 << 16);
  // After a failure `visit` has seen nothing or a part, and the diagnosis does without the missing facts.
  if (channel) std::ignore = netlink::request_and_wait(*channel, std::move(request), visit, std::chrono::seconds{1});
}

/// Returns the larger of the interface's own value and that of `all`.
std::optional<std::int64_t> setting_in_force(const std::string &link, std::string_view setting) {
  const auto all = netlink::read_sysctl(netlink::interface_setting(base::Family::ipv4, "all", setting));
  const auto own = netlink::read_sysctl(netlink::interface_setting(base::Family::ipv4, link, setting));
  return all ? std::optional{std::max(*all, own.value_or(0))} : std::nullopt;
}

netlink::Parsed<void> take_chain_attribute(const netlink::Attribute &attribute, FilterChain &chain) {
  if (attribute.type == NFTA_CHAIN_TABLE) chain.table = netlink::read_text(attribute.value);
  if (attribute.type == NFTA_CHAIN_NAME) chain.name = netlink::read_text(attribute.value);
  if (attribute.type == NFTA_CHAIN_TYPE && netlink::read_text(attribute.value) != "filter") chain.is_input = false;
  if (attribute.type != NFTA_CHAIN_HOOK) return {};
  return netlink::for_each_attribute(attribute.value, [&](const netlink::Attribute &part) -> netlink::Parsed<void> {
    if (part.type == NFTA_HOOK_HOOKNUM)
      chain.is_input = netlink::read<std::uint32_t>(part.value).value_or(0) == htonl(NF_INET_LOCAL_IN);
    return {};
  });
}

/// Parses "0100007F:0050". The address consists of 32-bit words in host byte order.
TcpListener listener_at(std::string_view text) {
  const auto digits = text.substr(0, text.find(':'));
  std::array<std::uint32_t, 4> words{};
  for (std::size_t at = 0; at < words.size() && 8 * at + 8 <= digits.size(); ++at)
    words[at] = base::parse_number<std::uint32_t>(digits.substr(8 * at, 8), 16).value_or(0);
  const auto bytes = std::as_bytes(std::span{words});
  const bool mapped = words[0] == 0 && words[1] == 0 && words[2] == htonl(0xffff);
  TcpListener listener{digits.size() == 8 || mapped
                           ? base::IpAddress{base::Family::ipv4, bytes.subspan(mapped ? 12 : 0)}
                           : base::IpAddress{base::Family::ipv6, bytes}};
  listener.port = base::parse_number<std::uint16_t>(text.substr(text.find(':') + 1), 16).value_or(0);
  return listener;
}

/// The line of an interface is followed by an indented one for each group, which is a number in host byte order.
void add_ipv4_memberships(Memberships &all) {
  std::ifstream file{"/proc/self/net/igmp"};
  base::InterfaceIndex link{};
  for (std::string line; std::getline(file, line);) {
    std::uint32_t group = 0;
    if (!line.starts_with('\t'))
      link = base::InterfaceIndex{base::leading_number<std::uint32_t>(line)};
    else if (std::istringstream{line} >> std::hex >> group)
      all.emplace(link, base::IpAddress{base::Family::ipv4, std::as_bytes(std::span{&group, 1})});
  }
}

/// A line begins with the index and the name of an interface, and a group without its colons.
void add_ipv6_memberships(Memberships &all) {
  std::ifstream file{"/proc/self/net/igmp6"};
  std::uint32_t link = 0;
  for (std::string name, digits, rest; file >> link >> name >> digits && std::getline(file, rest);) {
    for (std::size_t at = 4; at < digits.size(); at += 5) digits.insert(at, 1, ':');
    if (const auto group = base::IpAddress::parse(digits)) all.emplace(base::InterfaceIndex{link}, *group);
  }
}

}  // namespace

std::uint64_t reverse_path_drops() {
  // A line of names is followed by a line of numbers.
  std::ifstream file{"/proc/self/net/netstat"};
  for (std::string heading, row; std::getline(file, heading) && std::getline(file, row);) {
    std::istringstream names{heading};
    std::istringstream numbers{row};
    for (std::string name, number; names >> name && numbers >> number;)
      if (name == "IPReversePathFilter") return base::leading_number<std::uint64_t>(number);
  }
  return 0;
}

RpFilter rp_filter_of(const std::string &link) {
  const auto mode = setting_in_force(link, "rp_filter").value_or(0);
  if (mode == 0) return RpFilter::off;
  return mode == 1 ? RpFilter::strict : RpFilter::loose;
}

bool answers_all_arp(const std::string &link) {
  if (setting_in_force(link, "arp_ignore") != 0 || setting_in_force(link, "arp_filter") != 0) return false;
  bool has_filter = std::ifstream{"/proc/self/net/arp_tables_names"}.peek() != EOF;
  for (const auto family : std::array<std::uint8_t, 3>{NFPROTO_ARP, NFPROTO_NETDEV, NFPROTO_BRIDGE}) {
    netlink::Batch request;
    request.begin(NFNL_SUBSYS_NFTABLES << 8 | NFT_MSG_GETCHAIN, NLM_F_DUMP, nfgenmsg{family, NFNETLINK_V0, 0});
    ask_netlink(NETLINK_NETFILTER, std::move(request), [&](const netlink::Message &) { has_filter = true; });
  }
  return !has_filter;
}

std::string name_of_link(base::InterfaceIndex link) {
  std::array<char, IF_NAMESIZE> name{};
  return if_indextoname(link.value(), name.data()) == nullptr ? "" : name.data();
}

HostRoute route_to(const base::IpAddress &address) {
  rtmsg header{};
  header.rtm_family = static_cast<unsigned char>(base::socket_family(address.family()));
  header.rtm_dst_len = base::full_prefix(address.family());
  netlink::Batch request;
  request.begin(RTM_GETROUTE, 0, header);
  request.put(RTA_DST, address.bytes());
  std::uint32_t link = 0;
  HostRoute found;
  ask_netlink(NETLINK_ROUTE, std::move(request), [&](const netlink::Message &message) {
    auto rest = message.payload;
    const auto route = netlink::take<rtmsg>(rest);
    if (message.type != RTM_NEWROUTE || !route) return;
    found.is_local = route->rtm_type == RTN_LOCAL;
    // A malformed route leaves the link unknown.
    std::ignore = netlink::for_each_attribute(rest, [&](const netlink::Attribute &attribute) {
      if (attribute.type == RTA_GATEWAY || attribute.type == RTA_VIA) found.has_gateway = true;
      if (attribute.type == RTA_PREFSRC) found.source = base::IpAddress{address.family(), attribute.value};
      return attribute.type == RTA_OIF ? netlink::read_into(attribute.value, link) : netlink::Parsed<void>{};
    });
  });
  found.link = name_of_link(base::InterfaceIndex{link});
  return found;
}

std::vector<FilterChain> filter_chains(const std::string &own_table) {
  netlink::Batch request;
  request.begin(NFNL_SUBSYS_NFTABLES << 8 | NFT_MSG_GETCHAIN, NLM_F_DUMP, nfgenmsg{});
  std::vector<FilterChain> chains;
  ask_netlink(NETLINK_NETFILTER, std::move(request), [&](const netlink::Message &message) {
    auto rest = message.payload;
    const auto family = netlink::take<nfgenmsg>(rest).value_or(nfgenmsg{}).nfgen_family;
    if (family != NFPROTO_INET && family != NFPROTO_IPV4 && family != NFPROTO_IPV6) return;
    const char *word = family == NFPROTO_INET ? "inet" : family == NFPROTO_IPV4 ? "ip" : "ip6";
    auto chain = netlink::read_attributes(rest, FilterChain{word, {}, {}}, take_chain_attribute);
    if (chain && chain->table != own_table) chains.push_back(std::move(*chain));
  });
  return chains;
}

std::set<TcpListener> tcp_listeners() {
  std::set<TcpListener> listeners;
  for (const char *path : {"/proc/self/net/tcp", "/proc/self/net/tcp6"}) {
    std::ifstream file{path};
    std::string line;
    std::getline(file, line);
    // Listeners (state 0A) come first, so the connections of a busy host are never read.
    for (std::string slot, local, remote, state; file >> slot >> local >> remote >> state && state == "0A";) {
      listeners.insert(listener_at(local));
      std::getline(file, line);
    }
  }
  return listeners;
}

Memberships multicast_memberships() {
  Memberships all;
  add_ipv4_memberships(all);
  add_ipv6_memberships(all);
  return all;
}

}  // namespace sempervivum::vrrp
