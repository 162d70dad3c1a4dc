#include "netlink/address.hpp"

#include <linux/netlink.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <ranges>

namespace sempervivum::netlink {
namespace {

/// IFA_ADDRESS is the peer on point-to-point links and the address itself elsewhere. IFA_LOCAL is the address itself;
/// IPv6 omits it unless there is a peer.
class AddressReader {
 public:
  /// `address` has the fields from the message header.
  AddressReader(base::Family family, const Address &address) : family_{family}, address_{address} {}

  Parsed<void> take(const Attribute &attribute) {
    switch (attribute.type) {
      case IFA_LOCAL: return assign(read_address(family_, attribute.value), local_);
      case IFA_ADDRESS: return assign(read_address(family_, attribute.value), remote_);
      case IFA_BROADCAST: return assign(read_address(family_, attribute.value), address_.broadcast);
      case IFA_FLAGS: return read_into(attribute.value, address_.flags);
      case IFA_PROTO: return read_into(attribute.value, address_.protocol);
      case IFA_CACHEINFO: return read_lifetimes(attribute.value);
      case IFA_LABEL: address_.label = std::string_view{read_text(attribute.value)}; return {};
      default: return {};
    }
  }

  Parsed<Address> finish() {
    if (!local_ && !remote_) return std::unexpected(ParseError::bad_value);
    address_.address = local_ ? *local_ : *remote_;
    if (remote_ && *remote_ != address_.address) address_.peer = remote_;
    return address_;
  }

 private:
  Parsed<void> read_lifetimes(Bytes value) {
    const auto info = read<ifa_cacheinfo>(value);
    if (!info) return std::unexpected(info.error());
    address_.preferred = info->ifa_prefered;
    address_.valid = info->ifa_valid;
    return {};
  }

  base::Family family_;
  Address address_;
  std::optional<base::IpAddress> local_;
  std::optional<base::IpAddress> remote_;
};

ifaddrmsg header_of(const Address &address) {
  ifaddrmsg header{};
  header.ifa_family = static_cast<std::uint8_t>(base::socket_family(address.address.family()));
  header.ifa_prefixlen = address.prefix_length;
  header.ifa_scope = address.scope;
  header.ifa_index = address.link.value();
  return header;
}

void put_lifetimes(Batch &batch, const Address &address) {
  if (address.preferred == forever && address.valid == forever) return;
  ifa_cacheinfo info{};
  info.ifa_prefered = address.preferred;
  info.ifa_valid = address.valid;
  batch.put(IFA_CACHEINFO, std::as_bytes(std::span{&info, 1}));
}

// The kernel sets these itself and refuses or ignores them in a request.
constexpr std::uint32_t reported_flags = bit(AddressFlag::secondary) | bit(AddressFlag::dadfailed) |
                                         bit(AddressFlag::deprecated) | bit(AddressFlag::tentative) |
                                         bit(AddressFlag::permanent);

}  // namespace

Address plain_address(base::InterfaceIndex link, const base::IpAddress &address, std::uint8_t prefix_length) {
  Address plain;
  plain.link = link;
  plain.address = address;
  plain.prefix_length = prefix_length;
  if (address.family() == base::Family::ipv4) return plain;
  plain.flags = bit(AddressFlag::nodad);
  if (prefix_length == base::full_prefix(base::Family::ipv6)) plain.preferred = 0;
  return plain;
}

base::IpAddress network_address(const base::IpAddress &address, std::uint8_t prefix_length) {
  auto network = std::ranges::to<std::vector>(address.bytes());
  for (std::size_t bit = prefix_length; bit < 8 * network.size(); ++bit)
    network[bit / 8] &= ~(std::byte{0x80} >> (bit % 8));
  return {address.family(), network};
}

std::optional<base::IpAddress> directed_broadcast(const base::IpAddress &address, std::uint8_t prefix_length) {
  if (address.family() != base::Family::ipv4 || prefix_length > 30) return std::nullopt;
  std::array<std::byte, 4> octets{};
  for (std::size_t i = 0; i < octets.size(); ++i) {
    const auto fixed = std::clamp<int>(prefix_length - static_cast<int>(i) * 8, 0, 8);
    octets[i] = address.bytes()[i] | static_cast<std::byte>(0xff >> fixed);
  }
  return base::IpAddress{base::Family::ipv4, octets};
}

Parsed<Address> parse_address(const Message &message) {
  if (message.type != RTM_NEWADDR && message.type != RTM_DELADDR) return std::unexpected(ParseError::wrong_type);
  Bytes rest = message.payload;
  const auto header = take<ifaddrmsg>(rest);
  if (!header) return std::unexpected(header.error());
  const auto family = family_of(header->ifa_family);
  if (!family) return std::unexpected(ParseError::wrong_type);
  if (header->ifa_prefixlen > base::full_prefix(*family)) return std::unexpected(ParseError::bad_value);
  Address address;
  address.link = base::InterfaceIndex{header->ifa_index};
  address.prefix_length = header->ifa_prefixlen;
  address.scope = header->ifa_scope;
  address.flags = header->ifa_flags;
  return read_attributes(rest, AddressReader{*family, address});
}

void add_address(Batch &batch, const Address &address) {
  batch.begin(RTM_NEWADDR, NLM_F_CREATE | NLM_F_EXCL, header_of(address));
  batch.put(IFA_LOCAL, address.address.bytes());
  if (address.peer) batch.put(IFA_ADDRESS, address.peer->bytes());
  if (address.broadcast) batch.put(IFA_BROADCAST, address.broadcast->bytes());
  if (!address.label.empty()) batch.put_text(IFA_LABEL, address.label);
  if (const auto flags = address.flags & ~reported_flags; flags != 0) batch.put(IFA_FLAGS, flags);
  put_lifetimes(batch, address);
  if (address.protocol != 0) batch.put(IFA_PROTO, address.protocol);
}

void remove_address(Batch &batch, const Address &address) {
  batch.begin(RTM_DELADDR, 0, header_of(address));
  batch.put(IFA_LOCAL, address.address.bytes());
  batch.put(IFA_ADDRESS, address.peer.value_or(address.address).bytes());
}

void dump_addresses(Batch &batch) { batch.begin(RTM_GETADDR, NLM_F_DUMP, ifaddrmsg{}); }

}  // namespace sempervivum::netlink
