/// Interface addresses as values, and the requests that add and remove them
/// (RTM_NEWADDR, RTM_DELADDR; rtnetlink(7)).
#pragma once

#include <linux/if_addr.h>
#include <linux/rtnetlink.h>

#include <compare>
#include <cstdint>
#include <expected>
#include <limits>
#include <optional>
#include <utility>

#include "base/address.hpp"
#include "base/interface_name.hpp"
#include "base/strong.hpp"
#include "netlink/batch.hpp"
#include "netlink/message.hpp"

namespace sempervivum::netlink {

/// The names are those of ip-address(8).
enum class AddressFlag : std::uint32_t {
  secondary = IFA_F_SECONDARY,  // IPv6: temporary
  nodad = IFA_F_NODAD,
  optimistic = IFA_F_OPTIMISTIC,
  dadfailed = IFA_F_DADFAILED,
  home = IFA_F_HOMEADDRESS,
  deprecated = IFA_F_DEPRECATED,
  tentative = IFA_F_TENTATIVE,
  permanent = IFA_F_PERMANENT,
  mngtmpaddr = IFA_F_MANAGETEMPADDR,
  noprefixroute = IFA_F_NOPREFIXROUTE,
  autojoin = IFA_F_MCAUTOJOIN,
};
constexpr std::uint32_t bit(AddressFlag flag) { return std::to_underlying(flag); }

/// The infinite lifetime.
inline constexpr std::uint32_t forever = std::numeric_limits<std::uint32_t>::max();

/// The fields by which the kernel identifies an address.
struct AddressKey {
  base::InterfaceIndex link;
  base::IpAddress address;
  std::uint8_t prefix_length = 0;
  /// The peer of a point-to-point address; otherwise the address itself.
  base::IpAddress peer;

  auto operator<=>(const AddressKey &) const = default;
};

struct Address {
  base::InterfaceIndex link;
  base::IpAddress address;
  std::uint8_t prefix_length = 32;
  std::optional<base::IpAddress> peer;
  std::optional<base::IpAddress> broadcast;
  /// IPv4 only, at most 15 characters. Empty means the name of the interface.
  base::InterfaceName label;
  /// RT_SCOPE_*. For IPv6 the kernel derives the scope from the address.
  std::uint8_t scope = RT_SCOPE_UNIVERSE;
  /// AddressFlag bits.
  std::uint32_t flags = 0;
  /// Lifetimes in seconds. An address with a preferred lifetime of 0 is deprecated from the start.
  std::uint32_t preferred = forever;
  std::uint32_t valid = forever;
  /// The protocol that added the address (IFA_PROTO), or 0 if unknown. Kernels before 5.18 ignore it.
  std::uint8_t protocol = 0;

  bool has(AddressFlag flag) const { return (flags & bit(flag)) != 0; }
  AddressKey key() const { return {link, address, prefix_length, peer.value_or(address)}; }
  /// Whether it can be a source address: duplicate address detection is not pending and has not failed.
  bool is_usable() const { return !has(AddressFlag::tentative) && !has(AddressFlag::dadfailed); }
  bool operator==(const Address &) const = default;
};

/// Returns the address that keepalived installs for a bare "ADDRESS/PREFIX" line: global scope and no broadcast
/// address. An IPv6 address skips duplicate address detection, and a /128 is deprecated so that it is not chosen as a
/// source.
Address plain_address(base::InterfaceIndex link, const base::IpAddress &address, std::uint8_t prefix_length);

/// Clears the host bits: 10.9.0.7/24 gives 10.9.0.0.
base::IpAddress network_address(const base::IpAddress &address, std::uint8_t prefix_length);

/// Returns the directed broadcast address ("brd +"). Only IPv4 prefixes of at most 30 bits have one.
std::optional<base::IpAddress> directed_broadcast(const base::IpAddress &address, std::uint8_t prefix_length);

/// Parses RTM_NEWADDR or RTM_DELADDR. Other messages and non-IP families give ParseError::wrong_type.
Parsed<Address> parse_address(const Message &message);

/// Each appends one request. Adding an existing address fails with EEXIST in both families; removing a missing one
/// fails with EADDRNOTAVAIL.
void add_address(Batch &batch, const Address &address);
void remove_address(Batch &batch, const Address &address);

/// Requests all addresses of both families.
void dump_addresses(Batch &batch);

/// An address prefix, as routes and rules match it.
struct Prefix {
  base::IpAddress address;
  /// Bits, 0..32 or 0..128.
  std::uint8_t length = 0;

  auto operator<=>(const Prefix &) const = default;
};

/// Reads the address of a prefix. `length` comes from the message header.
inline Parsed<void> read_prefix(base::Family family, std::uint8_t length, Bytes value, std::optional<Prefix> &target) {
  return read_address(family, value).transform([&](const auto &address) { target = Prefix{address, length}; });
}

/// 0.0.0.0/0 or ::/0, which ip(8) calls "default" and "all".
inline Prefix every_address(base::Family family) { return {base::IpAddress::any(family), 0}; }

}  // namespace sempervivum::netlink
