/// Consecutive addresses with one protocol and port, as an entry of a virtual_server_group names them. Pure.
///
/// Only expand() takes time or memory for each address.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include "netlink/ipvs.hpp"

namespace sempervivum::netlink {

class LinkCache;

struct DestinationRange {
  std::uint16_t protocol = 0;
  /// 0 means all ports.
  std::uint16_t port = 0;
  /// Both are included, and have the same family.
  base::IpAddress first;
  base::IpAddress last;

  bool contains(const base::IpAddress &address) const { return first <= address && address <= last; }
  /// Returns the key of the IPVS service for one of its addresses.
  IpvsServiceKey key_at(const base::IpAddress &address) const { return {address.family(), 0, protocol, address, port}; }
  auto operator<=>(const DestinationRange &) const = default;
};

inline DestinationRange range_of(const IpvsServiceKey &key) {
  return {key.protocol, key.port, key.address, key.address};
}

/// These return the first and the last address of the network with that prefix length.
base::IpAddress network_begin(const base::IpAddress &address, unsigned length);
base::IpAddress network_end(const base::IpAddress &address, unsigned length);

/// Returns its first addresses, at most `limit`, which must be positive.
std::vector<base::IpAddress> expand(const DestinationRange &range, std::size_t limit);

/// Returns the fewest networks that make up the range, each with a prefix length that is a multiple of `step`.
/// `step` must divide 32.
std::vector<std::pair<base::IpAddress, unsigned>> networks_of(const DestinationRange &range, unsigned step);

/// Whether an interface has an address of one of the ranges.
bool has_address_in(const LinkCache &host, std::span<const DestinationRange> ranges);

/// Firewall marks. The ranges of one protocol and port do not overlap.
using DestinationMarks = std::map<DestinationRange, std::uint32_t>;

/// Returns the entries with the range's protocol and port that share an address with it, in order.
DestinationMarks marks_in(const DestinationMarks &marks, const DestinationRange &range);

/// Gives the mark to the parts of the range that have none.
void add_mark(DestinationMarks &marks, DestinationRange range, std::uint32_t mark);

}  // namespace sempervivum::netlink
