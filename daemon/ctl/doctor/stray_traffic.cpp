#include "daemon/ctl/doctor/stray_traffic.hpp"

#include <linux/filter.h>
#include <linux/if_packet.h>
#include <net/ethernet.h>
#include <netinet/in.h>
#include <netinet/ip.h>
#include <netinet/ip6.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <ranges>
#include <utility>

#include "base/format.hpp"
#include "netlink/sysctl.hpp"
#include "vrrp/announce/packet_socket.hpp"
#include "vrrp/examination/host_facts.hpp"
#include "vrrp/packet/packet_writer.hpp"

namespace sempervivum::ctl {
namespace {

/// The kernel limits the size of a filter.
constexpr std::size_t max_tapped_vips = 512;
constexpr std::size_t max_stray_packets = 1000;

std::size_t destination_offset(base::Family family) {
  return family == base::Family::ipv4 ? offsetof(iphdr, daddr) : offsetof(ip6_hdr, ip6_dst);
}

/// Accepts the header of a frame to this host's own MAC address, if its destination ends like one of the VIPs.
std::vector<sock_filter> stray_filter(const std::vector<base::IpAddress> &vips) {
  const auto load = [](int offset) {
    return sock_filter BPF_STMT(BPF_LD | BPF_W | BPF_ABS, static_cast<std::uint32_t>(offset));
  };
  const auto skip = [](std::uint32_t value, std::uint8_t if_equal, std::uint8_t otherwise) {
    return sock_filter BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, if_equal, otherwise);
  };
  constexpr sock_filter drop = BPF_STMT(BPF_RET | BPF_K, 0);
  constexpr sock_filter accept = BPF_STMT(BPF_RET | BPF_K, sizeof(ip6_hdr));
  std::vector<sock_filter> program{
      load(SKF_AD_OFF + SKF_AD_PKTTYPE), skip(PACKET_HOST, 1, 0),     drop, load(SKF_AD_OFF + SKF_AD_PROTOCOL),
      skip(ETHERTYPE_IP, 4, 0),          skip(ETHERTYPE_IPV6, 1, 0),  drop, load(sizeof(ip6_hdr) - 4),
      BPF_STMT(BPF_JMP | BPF_JA, 1),     load(offsetof(iphdr, daddr))};
  for (const auto &vip : vips)
    program.insert(program.end(), {skip(vrrp::load_big<std::uint32_t>(vip.bytes().last(4), 0), 0, 1), accept});
  program.push_back(drop);
  return program;
}

}  // namespace

bool is_lasting(const StrayTraffic &traffic, const vrrp::ExaminedInstance &instance) {
  return traffic.instance == instance.plan.name && traffic.packets > 1 && !instance.changed;
}

std::string stray_traffic_text(const StrayTraffic &traffic) {
  return base::format("{} sends packets for {} to this host, which does not have that VIP; the first came from {}",
                      traffic.sender.to_string(), traffic.vip.to_string(), traffic.source.to_string());
}

StrayTrafficTap::StrayTrafficTap(std::span<const vrrp::ExaminedInstance> instances) {
  for (const auto &instance : instances)
    for (const auto &probe : instance.probes)
      if (!instance.has_any_vip && vips_.size() < max_tapped_vips && !vrrp::route_to(probe.address).is_local)
        vips_.try_emplace(probe.address, instance.plan.name, probe.link, probe.link_name);
  if (vips_.empty()) return;
  auto opened =
      vrrp::open_packet_socket(ETH_P_ALL, {}, stray_filter(vips_ | std::views::keys | std::ranges::to<std::vector>()));
  if (opened) socket_ = std::move(*opened);
}

std::vector<StrayTraffic> StrayTrafficTap::read() const {
  std::map<std::pair<base::IpAddress, base::HardwareAddress>, StrayTraffic> found;
  for (std::size_t count = 0; socket_ && count < max_stray_packets; ++count) {
    std::array<std::byte, sizeof(ip6_hdr)> header{};
    sockaddr_ll from{};
    socklen_t size = sizeof from;
    if (recvfrom(socket_.number(), header.data(), header.size(), 0, reinterpret_cast<sockaddr *>(&from), &size) < 0)
      break;
    const auto family = ntohs(from.sll_protocol) == ETHERTYPE_IP ? base::Family::ipv4 : base::Family::ipv6;
    const auto addresses = std::span{header}.subspan(destination_offset(family) - base::address_size(family));
    const auto vip = vips_.find({family, addresses.subspan(base::address_size(family))});
    if (vip == vips_.end() || std::cmp_not_equal(from.sll_ifindex, vip->second.link.value())) continue;
    const base::HardwareAddress sender{std::as_bytes(std::span{from.sll_addr}).first(ETH_ALEN)};
    auto &traffic = found[{vip->first, sender}];
    if (++traffic.packets > 1) continue;
    const auto forwarding =
        netlink::read_sysctl(netlink::interface_setting(family, vip->second.link_name, "forwarding"));
    traffic = {vip->second.instance, vip->first, sender, {family, addresses}, 1, forwarding.value_or(0) != 0};
  }
  return found | std::views::values | std::ranges::to<std::vector>();
}

}  // namespace sempervivum::ctl
