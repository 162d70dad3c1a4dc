#include "vrrp/announce/announcement_listener.hpp"

#include <linux/if_packet.h>
#include <net/ethernet.h>
#include <net/if_arp.h>
#include <netinet/icmp6.h>

#include <algorithm>
#include <array>
#include <cstddef>

#include "base/shortage.hpp"

namespace sempervivum::vrrp {
namespace {

// An Ethernet ARP packet has the sender's MAC and IP address after the header, then the target's.
constexpr std::uint32_t arp_sender = sizeof(arphdr) + ETH_ALEN;
constexpr std::uint32_t arp_target = arp_sender + 4 + ETH_ALEN;
constexpr std::uint32_t solicited_flag = 0x40;
constexpr std::uint32_t override_flag = 0x20;
constexpr auto packet_type = static_cast<std::uint32_t>(SKF_AD_OFF + SKF_AD_PKTTYPE);
constexpr auto ipv6_destination = static_cast<std::uint32_t>(SKF_NET_OFF + 24);

/// In a GARP the sender asks for its own address. Some routers broadcast a reply instead.
constexpr std::array<sock_filter, 10> gratuitous_only{{
    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, arp_target),
    BPF_STMT(BPF_MISC | BPF_TAX, 0),
    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, arp_sender),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_X, 0, 0, 5),
    BPF_STMT(BPF_LD | BPF_H | BPF_ABS, offsetof(arphdr, ar_op)),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ARPOP_REQUEST, 2, 0),
    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, packet_type),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, PACKET_BROADCAST, 0, 1),
    BPF_STMT(BPF_RET | BPF_K, PacketSocket::whole_packet),
    BPF_STMT(BPF_RET | BPF_K, 0),
}};

/// An announcement is multicast, and has the override flag, which a proxy's answer lacks (RFC 4861 section 7.2.8).
constexpr std::array<sock_filter, 9> unsolicited_only{{
    BPF_STMT(BPF_LD | BPF_B | BPF_ABS, offsetof(icmp6_hdr, icmp6_type)),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ND_NEIGHBOR_ADVERT, 0, 6),
    BPF_STMT(BPF_LD | BPF_B | BPF_ABS, offsetof(icmp6_hdr, icmp6_dataun)),
    BPF_STMT(BPF_ALU | BPF_AND | BPF_K, solicited_flag | override_flag),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, override_flag, 0, 3),
    BPF_STMT(BPF_LD | BPF_B | BPF_ABS, ipv6_destination),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, 0xff, 0, 1),
    BPF_STMT(BPF_RET | BPF_K, PacketSocket::whole_packet),
    BPF_STMT(BPF_RET | BPF_K, 0),
}};

/// Returns whether an ARP packet is a reply to another host's request. The answer to a GARP has the VIP as sender and
/// target too, but its target hardware address is that of the host that asked.
bool is_arp_answer(std::span<const std::byte> packet) {
  if (packet.size() < arp_target || packet[offsetof(arphdr, ar_op) + 1] != std::byte{ARPOP_REPLY}) return false;
  const auto target = packet.subspan(arp_target - ETH_ALEN, ETH_ALEN);
  const bool names_no_host =
      std::ranges::count(target, std::byte{0}) == ETH_ALEN || std::ranges::count(target, std::byte{0xff}) == ETH_ALEN;
  return !names_no_host && !std::ranges::equal(target, packet.subspan(sizeof(arphdr), ETH_ALEN));
}

/// In a neighbour advertisement the hardware address follows the message and the two bytes that begin an option.
base::HardwareAddress announcer_of(base::Family family, std::span<const std::byte> packet) {
  const std::size_t at = family == base::Family::ipv4 ? sizeof(arphdr) : sizeof(nd_neighbor_advert) + 2;
  return packet.size() < at + ETH_ALEN ? base::HardwareAddress{} : base::HardwareAddress{packet.subspan(at, ETH_ALEN)};
}

}  // namespace

void AnnouncementListener::set_plan(const Plan &plan) {
  families_.clear();
  for (const auto &instance : plan.instances) families_.insert(instance.family);
  listen();
}

void AnnouncementListener::listen() {
  const bool ipv4_done = listen(ipv4_, base::Family::ipv4);
  const bool ipv6_done = listen(ipv6_, base::Family::ipv6);
  if (ipv4_done && ipv6_done) return retry_.reset();
  retry_.schedule();
}

/// Opens or closes the socket. Returns false if a shortage prevents that.
bool AnnouncementListener::listen(std::unique_ptr<PacketSocket> &socket, base::Family family) {
  if (!families_.contains(family)) socket.reset();
  if (socket || !families_.contains(family)) return true;
  const bool ipv4 = family == base::Family::ipv4;
  const std::size_t at = ipv4 ? arp_sender : offsetof(nd_neighbor_advert, nd_na_target);
  const std::size_t size = ipv4 ? sizeof(in_addr) : sizeof(in6_addr);
  const auto read = [this, family, at, size](base::InterfaceIndex link, std::span<const std::byte> packet) {
    if (packet.size() >= at + size && (family == base::Family::ipv6 || !is_arp_answer(packet)))
      receiver_(link, base::IpAddress{family, packet.subspan(at, size)}, announcer_of(family, packet));
  };
  auto opened = ipv4 ? PacketSocket::open(loop_, ETHERTYPE_ARP, {}, gratuitous_only, read)
                     : PacketSocket::open_icmpv6(loop_, unsolicited_only, read);
  if (opened)
    socket = std::move(*opened);
  else if (!retry_.is_failing())
    log_.warning("Cannot notice when another host announces a VIP: {}", opened.error().message());
  return socket || !base::is_shortage(opened.error().code);
}

}  // namespace sempervivum::vrrp
