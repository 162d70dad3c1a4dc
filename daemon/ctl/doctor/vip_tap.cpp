#include "daemon/ctl/doctor/vip_tap.hpp"

#include <linux/filter.h>
#include <linux/if_packet.h>
#include <net/ethernet.h>
#include <netinet/in.h>
#include <netinet/ip.h>
#include <netinet/ip6.h>
#include <sys/socket.h>

#include <array>
#include <cstddef>
#include <ranges>
#include <utility>
#include <vector>

#include "vrrp/announce/packet_socket.hpp"
#include "vrrp/packet/packet_writer.hpp"

namespace sempervivum::ctl {
namespace {

/// The kernel limits the size of a filter.
constexpr std::size_t max_tapped_vips = 512;
/// The longest IPv4 header, and the two ports.
constexpr std::size_t tapped_size = 64;

/// Accepts the header of a frame to this host's own MAC address, if its destination ends like one of the VIPs.
std::vector<sock_filter> vip_filter(std::span<const base::IpAddress> vips) {
  const auto load = [](int offset) {
    return sock_filter BPF_STMT(BPF_LD | BPF_W | BPF_ABS, static_cast<std::uint32_t>(offset));
  };
  const auto skip = [](std::uint32_t value, std::uint8_t if_equal, std::uint8_t otherwise) {
    return sock_filter BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, if_equal, otherwise);
  };
  constexpr sock_filter drop = BPF_STMT(BPF_RET | BPF_K, 0);
  constexpr sock_filter accept = BPF_STMT(BPF_RET | BPF_K, tapped_size);
  std::vector<sock_filter> program{
      load(SKF_AD_OFF + SKF_AD_PKTTYPE), skip(PACKET_HOST, 1, 0),     drop, load(SKF_AD_OFF + SKF_AD_PROTOCOL),
      skip(ETHERTYPE_IP, 4, 0),          skip(ETHERTYPE_IPV6, 1, 0),  drop, load(sizeof(ip6_hdr) - 4),
      BPF_STMT(BPF_JMP | BPF_JA, 1),     load(offsetof(iphdr, daddr))};
  for (const auto &vip : vips | std::views::take(max_tapped_vips))
    program.insert(program.end(), {skip(vrrp::load_big<std::uint32_t>(vip.bytes().last(4), 0), 0, 1), accept});
  program.push_back(drop);
  return program;
}

}  // namespace

VipTap::VipTap(std::span<const base::IpAddress> vips) {
  if (vips.empty()) return;
  if (auto opened = vrrp::open_packet_socket(ETH_P_ALL, {}, vip_filter(vips))) socket_ = std::move(*opened);
}

std::optional<TappedPacket> VipTap::read() const {
  std::array<std::byte, tapped_size> bytes{};
  sockaddr_ll from{};
  socklen_t size = sizeof from;
  if (!socket_ ||
      recvfrom(socket_.number(), bytes.data(), bytes.size(), 0, reinterpret_cast<sockaddr *>(&from), &size) < 0)
    return std::nullopt;
  const bool is_ipv4 = ntohs(from.sll_protocol) == ETHERTYPE_IP;
  const auto family = is_ipv4 ? base::Family::ipv4 : base::Family::ipv6;
  const auto addresses = std::span{bytes}.subspan(is_ipv4 ? offsetof(iphdr, saddr) : offsetof(ip6_hdr, ip6_src));
  TappedPacket packet{base::InterfaceIndex{static_cast<std::uint32_t>(from.sll_ifindex)},
                      base::HardwareAddress{std::as_bytes(std::span{from.sll_addr}).first(ETH_ALEN)},
                      {family, addresses},
                      {family, addresses.subspan(base::address_size(family))}};
  const auto protocol = bytes[is_ipv4 ? offsetof(iphdr, protocol) : offsetof(ip6_hdr, ip6_nxt)];
  const auto header_size = is_ipv4 ? 4 * std::to_integer<std::size_t>(bytes[0] & std::byte{0x0f}) : sizeof(ip6_hdr);
  if (protocol == std::byte{IPPROTO_TCP}) packet.tcp_port = vrrp::load_big<std::uint16_t>(bytes, header_size + 2);
  return packet;
}

}  // namespace sempervivum::ctl
