/// Parses and builds the doctor's packets, without their link-layer header. Pure.
#pragma once

#include <linux/filter.h>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include "vrrp/examination/observation.hpp"

namespace sempervivum::vrrp {

/// Return filters for packet sockets that accept adverts, or ARP replies and neighbour advertisements, on `links`. Link
/// 0 stands for all interfaces.
std::vector<sock_filter> advert_frame_filter(const std::set<base::InterfaceIndex> &links);
std::vector<sock_filter> answer_frame_filter(const std::set<base::InterfaceIndex> &links);

/// Parses an IPv4 or IPv6 packet as an advert without validating it.
std::optional<SeenRouter> read_advert_frame(std::span<const std::byte> packet);

/// Returns the IP address that an ARP reply or a neighbour advertisement resolves.
std::optional<base::IpAddress> answered_address(std::uint16_t ether_type, std::span<const std::byte> packet);

/// Returns an ARP packet without the bytes that Ethernet appends to a short frame, and any other packet unchanged.
std::span<const std::byte> without_padding(std::uint16_t ether_type, std::span<const std::byte> packet);

struct ProbeFrame {
  std::uint16_t ether_type = 0;
  base::HardwareAddress destination;
  std::vector<std::byte> packet;
};
/// Builds an ARP probe (RFC 5227 section 2.1.1), which changes no cache, or a neighbour solicitation (RFC 4861 section
/// 4.3).
ProbeFrame build_probe(const AddressProbe &probe);

}  // namespace sempervivum::vrrp
