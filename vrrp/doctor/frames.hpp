/// The packets that the doctor reads and sends, as they follow the link-layer header. Pure.
#pragma once

#include <linux/filter.h>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include "vrrp/doctor/observation.hpp"

namespace sempervivum::vrrp {

/// Socket filters for packet sockets. They pass adverts, or ARP replies and neighbour advertisements, of these
/// interfaces; link 0 stands for all.
std::vector<sock_filter> advert_frame_filter(const std::set<base::InterfaceIndex> &links);
std::vector<sock_filter> answer_frame_filter(const std::set<base::InterfaceIndex> &links);

/// The advert in an IP payload of this protocol, behind the authentication header if there is one.
std::span<const std::byte> advert_in(std::span<const std::byte> payload, std::uint8_t protocol);

/// Reads what an IPv4 or IPv6 packet claims as an advert, also if a router would refuse it.
std::optional<SeenRouter> read_advert_frame(std::span<const std::byte> packet);

/// The address for which an ARP reply or a neighbour advertisement speaks.
std::optional<base::IpAddress> answered_address(std::uint16_t ether_type, std::span<const std::byte> packet);

struct ProbeFrame {
  std::uint16_t ether_type = 0;
  base::HardwareAddress destination;
  std::vector<std::byte> packet;
};
/// An ARP probe (RFC 5227 section 2.1.1), which changes no cache, or a neighbour solicitation (RFC 4861 section 4.3).
ProbeFrame build_probe(const AddressProbe &probe);

}  // namespace sempervivum::vrrp
