#include "vrrp/examination/frames.hpp"

#include <net/ethernet.h>
#include <net/if_arp.h>
#include <netinet/icmp6.h>
#include <netinet/in.h>

#include <algorithm>
#include <array>

#include "vrrp/auth/auth_ah.hpp"
#include "vrrp/packet/ipv4_packet.hpp"
#include "vrrp/packet/packet_writer.hpp"

namespace sempervivum::vrrp {
namespace {

using base::Family;
using base::IpAddress;
using FrameBytes = std::span<const std::byte>;

constexpr std::uint32_t ipv6_header_bytes = 40;
constexpr std::uint32_t ipv6_next_header = 6;
constexpr std::uint32_t ipv4_protocol_field = 9;
constexpr std::size_t arp_packet_bytes = 28;
/// The sender's protocol address in ARP over Ethernet, and the target in a neighbour advertisement.
constexpr std::size_t arp_sender_field = sizeof(arphdr) + ETH_ALEN;
constexpr std::size_t nd_target_field = ipv6_header_bytes + 8;

constexpr sock_filter load_ancillary(int fact) {
  return BPF_STMT(BPF_LD | BPF_W | BPF_ABS, static_cast<std::uint32_t>(SKF_AD_OFF + fact));
}
constexpr sock_filter load_byte(std::uint32_t offset) { return BPF_STMT(BPF_LD | BPF_B | BPF_ABS, offset); }
constexpr sock_filter skip_if(std::uint32_t value, std::uint8_t equal, std::uint8_t otherwise) {
  return BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, equal, otherwise);
}
constexpr sock_filter pass_frame = BPF_STMT(BPF_RET | BPF_K, 0xffff);
constexpr sock_filter drop_frame = BPF_STMT(BPF_RET | BPF_K, 0);

std::vector<sock_filter> filter_on(const std::set<base::InterfaceIndex> &links, std::vector<sock_filter> tests) {
  // A VLAN's frames pass its parent interface too, and do not belong to the parent's network.
  std::vector<sock_filter> program{load_ancillary(SKF_AD_VLAN_TAG_PRESENT), skip_if(0, 3, 0),
                                   load_ancillary(SKF_AD_VLAN_TAG), BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, 0xfff, 0, 1),
                                   drop_frame};
  // The kernel limits the size of a program.
  constexpr std::size_t max_links = 256;
  if (!links.contains({}) && links.size() <= max_links) {
    program.push_back(load_ancillary(SKF_AD_IFINDEX));
    auto left = static_cast<std::uint32_t>(links.size());
    for (const auto link : links) {
      program.push_back(skip_if(link.value(), 0, 1));
      program.push_back(BPF_STMT(BPF_JMP | BPF_JA, 2 * --left + 1));
    }
    program.push_back(drop_frame);
  }
  program.append_range(tests);
  program.insert(program.end(), {pass_frame, drop_frame});
  return program;
}

std::uint8_t byte_at(FrameBytes bytes, std::size_t index) { return std::to_integer<std::uint8_t>(bytes[index]); }

/// Returns an Ipv4Packet for IPv6 too, because both headers have the fields that are needed.
std::optional<Ipv4Packet> parse_either_family(FrameBytes packet) {
  if (packet.size() < ipv6_header_bytes || byte_at(packet, 0) >> 4 != 6) return parse_ipv4(packet);
  const auto length = load_big<std::uint16_t>(packet, 4);
  if (length > packet.size() - ipv6_header_bytes) return std::nullopt;
  return Ipv4Packet{.arrival = {.source = IpAddress{Family::ipv6, packet.subspan(8)},
                                .destination = IpAddress{Family::ipv6, packet.subspan(24)},
                                .ttl = byte_at(packet, 7)},
                    .protocol = byte_at(packet, ipv6_next_header),
                    .payload = packet.subspan(ipv6_header_bytes, length)};
}

ProbeFrame build_arp_probe(const AddressProbe &probe) {
  std::array<std::byte, ETH_ALEN> broadcast{};
  broadcast.fill(std::byte{0xff});
  ProbeFrame frame{ETHERTYPE_ARP, base::HardwareAddress{broadcast}, std::vector<std::byte>(arp_packet_bytes)};
  ByteWriter writer{frame.packet};
  writer.put16(ARPHRD_ETHER);
  writer.put16(ETHERTYPE_IP);
  writer.put8(ETH_ALEN);
  writer.put8(4);
  writer.put16(ARPOP_REQUEST);
  writer.put_padded(probe.hardware.bytes(), ETH_ALEN);
  writer.put(probe.source.bytes().first(sizeof(in_addr)));
  writer.put_padded({}, ETH_ALEN);
  writer.put(probe.address.bytes().first(sizeof(in_addr)));
  return frame;
}

ProbeFrame build_solicitation(const AddressProbe &probe) {
  // The solicited-node group ff02::1:ffXX:XXXX, and its Ethernet address 33:33:ff:XX:XX:XX.
  std::array<std::byte, 16> group{std::byte{0xff}, std::byte{0x02}};
  group[11] = std::byte{0x01};
  group[12] = std::byte{0xff};
  std::ranges::copy(probe.address.bytes().last(3), group.begin() + 13);
  std::array<std::byte, ETH_ALEN> mapped{std::byte{0x33}, std::byte{0x33}};
  std::ranges::copy(std::span{group}.last(4), mapped.begin() + 2);
  constexpr unsigned length = sizeof(nd_neighbor_solicit) + 2 + ETH_ALEN;
  ProbeFrame frame{ETHERTYPE_IPV6, base::HardwareAddress{mapped}, std::vector<std::byte>(ipv6_header_bytes + length)};
  ByteWriter writer{frame.packet};
  writer.put16(6U << 12U);
  writer.put16(0);
  writer.put16(length);
  writer.put8(IPPROTO_ICMPV6);
  writer.put8(255);
  writer.put(probe.source.bytes());
  writer.put(group);
  writer.put8(ND_NEIGHBOR_SOLICIT);
  writer.put_padded({}, 7);  // code, checksum, reserved
  writer.put(probe.address.bytes());
  writer.put8(ND_OPT_SOURCE_LINKADDR);
  writer.put8(1);
  writer.put_padded(probe.hardware.bytes(), ETH_ALEN);
  const auto message = std::span{frame.packet}.subspan(ipv6_header_bytes);
  const auto sum = sum_pseudo_header(probe.source, IpAddress{Family::ipv6, group}, IPPROTO_ICMPV6, length);
  store_big(message, 2, finish_checksum(sum + sum_words(message)));
  return frame;
}

}  // namespace

std::vector<sock_filter> advert_frame_filter(const std::set<base::InterfaceIndex> &links) {
  return filter_on(links, {load_ancillary(SKF_AD_PROTOCOL),
                           // IPv6
                           skip_if(ETHERTYPE_IPV6, 0, 2), load_byte(ipv6_next_header), skip_if(ip_protocol, 7, 8),
                           // IPv4
                           skip_if(ETHERTYPE_IP, 0, 7), load_byte(ipv4_protocol_field), skip_if(ip_protocol, 4, 0),
                           // The first byte of an authentication header is the next protocol.
                           skip_if(ah_protocol, 0, 4), BPF_STMT(BPF_LDX | BPF_B | BPF_MSH, 0),
                           BPF_STMT(BPF_LD | BPF_B | BPF_IND, 0), skip_if(ip_protocol, 0, 1)});
}

std::vector<sock_filter> answer_frame_filter(const std::set<base::InterfaceIndex> &links) {
  return filter_on(links, {load_ancillary(SKF_AD_PROTOCOL),
                           // ARP
                           skip_if(ETHERTYPE_ARP, 0, 2), BPF_STMT(BPF_LD | BPF_H | BPF_ABS, offsetof(arphdr, ar_op)),
                           skip_if(ARPOP_REPLY, 5, 6),
                           // Neighbour discovery
                           skip_if(ETHERTYPE_IPV6, 0, 5), load_byte(ipv6_next_header), skip_if(IPPROTO_ICMPV6, 0, 3),
                           load_byte(ipv6_header_bytes), skip_if(ND_NEIGHBOR_ADVERT, 0, 1)});
}

std::optional<SeenRouter> read_advert_frame(FrameBytes packet) {
  const auto parsed = parse_either_family(packet);
  if (!parsed || (parsed->protocol != ip_protocol && parsed->protocol != ah_protocol)) return std::nullopt;
  const auto claimed = read_claimed(advert_in(parsed->payload, parsed->protocol), parsed->arrival.source.family());
  if (!claimed) return std::nullopt;
  SeenRouter router{.arrival = parsed->arrival,
                    .protocol = parsed->protocol,
                    .payload = {parsed->payload.begin(), parsed->payload.end()},
                    .vrid = claimed->vrid,
                    .priority = claimed->priority,
                    .version = claimed->version,
                    .interval = claimed->interval,
                    .is_carp = claimed->is_carp};
  for (std::size_t at = 0; at < claimed->addresses.size(); ++at) router.addresses.push_back(claimed->addresses[at]);
  return router;
}

std::optional<IpAddress> answered_address(std::uint16_t ether_type, FrameBytes packet) {
  const auto family = ether_type == ETHERTYPE_ARP ? Family::ipv4 : Family::ipv6;
  const auto field = family == Family::ipv4 ? arp_sender_field : nd_target_field;
  if (packet.size() < field + base::address_size(family)) return std::nullopt;
  return IpAddress{family, packet.subspan(field)};
}

std::span<const std::byte> without_padding(std::uint16_t ether_type, FrameBytes packet) {
  return ether_type == ETHERTYPE_ARP ? packet.first(std::min(packet.size(), arp_packet_bytes)) : packet;
}

ProbeFrame build_probe(const AddressProbe &probe) {
  return probe.address.family() == Family::ipv4 ? build_arp_probe(probe) : build_solicitation(probe);
}

}  // namespace sempervivum::vrrp
