#include "netlink/destination_range.hpp"

#include <algorithm>
#include <array>
#include <iterator>

#include "netlink/link_cache.hpp"

namespace sempervivum::netlink {
namespace {

/// `step` is 1 or -1.
base::IpAddress adjacent_address(const base::IpAddress &address, int step) {
  std::array<std::byte, 16> octets{};
  std::ranges::copy(address.bytes(), octets.begin());
  for (auto index = address.bytes().size(); index-- > 0;) {
    const int sum = std::to_integer<int>(octets[index]) + step;
    octets[index] = static_cast<std::byte>(sum);
    if (sum >= 0 && sum <= UINT8_MAX) break;
  }
  return {address.family(), octets};
}

base::IpAddress with_host_bits(const base::IpAddress &address, unsigned length, bool value) {
  std::array<std::byte, 16> octets{};
  std::ranges::copy(address.bytes(), octets.begin());
  for (auto index = length; index < base::full_prefix(address.family()); ++index) {
    const auto bit = std::byte{0x80} >> (index % 8);
    octets[index / 8] = value ? octets[index / 8] | bit : octets[index / 8] & ~bit;
  }
  return {address.family(), octets};
}

}  // namespace

base::IpAddress network_begin(const base::IpAddress &address, unsigned length) {
  return with_host_bits(address, length, false);
}

base::IpAddress network_end(const base::IpAddress &address, unsigned length) {
  return with_host_bits(address, length, true);
}

std::vector<base::IpAddress> expand(const DestinationRange &range, std::size_t limit) {
  std::vector addresses{range.first};
  while (addresses.size() < limit && addresses.back() < range.last)
    addresses.push_back(adjacent_address(addresses.back(), 1));
  return addresses;
}

std::vector<std::pair<base::IpAddress, unsigned>> networks_of(const DestinationRange &range, unsigned step) {
  std::vector<std::pair<base::IpAddress, unsigned>> networks;
  for (auto first = range.first;;) {
    const auto fits = [&](unsigned length) {
      return network_begin(first, length) == first && network_end(first, length) <= range.last;
    };
    unsigned length = base::full_prefix(first.family());
    while (length > step && fits(length - step)) length -= step;
    networks.emplace_back(first, length);
    const auto last = network_end(first, length);
    if (last >= range.last) return networks;
    first = adjacent_address(last, 1);
  }
}

bool has_address_in(const LinkCache &host, std::span<const DestinationRange> ranges) {
  bool found = false;
  host.for_each_link([&](const Link &link) {
    host.for_each_address(link.index, [&](const Address &own) {
      found = found || std::ranges::any_of(ranges, [&](const auto &range) { return range.contains(own.address); });
    });
  });
  return found;
}

DestinationMarks marks_in(const DestinationMarks &marks, const DestinationRange &range) {
  const auto overlaps = [&](const DestinationMarks::value_type &entry) {
    const auto &[protocol, port, first, last] = entry.first;
    return protocol == range.protocol && port == range.port && first <= range.last && range.first <= last;
  };
  auto begin = marks.lower_bound(range);
  if (begin != marks.begin() && overlaps(*std::prev(begin))) --begin;
  return {begin, std::find_if_not(begin, marks.end(), overlaps)};
}

void add_mark(DestinationMarks &marks, DestinationRange range, std::uint32_t mark) {
  for (const auto &[taken, its_mark] : marks_in(marks, range)) {
    if (range.first < taken.first)
      marks.emplace(DestinationRange{range.protocol, range.port, range.first, adjacent_address(taken.first, -1)}, mark);
    if (range.last <= taken.last) return;
    range.first = adjacent_address(taken.last, 1);
  }
  marks.emplace(range, mark);
}

}  // namespace sempervivum::netlink
