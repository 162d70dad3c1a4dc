/// Network interfaces as values, and the requests that create, change and remove them (RTM_NEWLINK, RTM_DELLINK;
/// rtnetlink(7), ip-link(8)).
#pragma once

#include <linux/if_link.h>
#include <net/if.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "base/address.hpp"
#include "base/fd.hpp"
#include "base/strong.hpp"
#include "base/system_error.hpp"
#include "netlink/batch.hpp"
#include "netlink/message.hpp"

namespace sempervivum::netlink {

/// netdevice(7)
enum class LinkFlag : std::uint32_t {
  up = IFF_UP,
  broadcast = IFF_BROADCAST,
  loopback = IFF_LOOPBACK,
  point_to_point = IFF_POINTOPOINT,
  running = IFF_RUNNING,
  no_arp = IFF_NOARP,
  multicast = IFF_MULTICAST,
  lower_up = 0x10000,  // IFF_LOWER_UP, which net/if.h lacks
};

/// RFC 2863's ifOperStatus as the kernel numbers it (linux/if.h).
enum class OperState : std::uint8_t {
  unknown = 0,
  not_present = 1,
  down = 2,
  lower_layer_down = 3,
  testing = 4,
  dormant = 5,
  up = 6
};

struct Link {
  base::InterfaceIndex index;
  std::string name;
  /// LinkFlag bits.
  std::uint32_t flags = 0;
  OperState state = OperState::unknown;
  std::uint32_t mtu = 0;
  /// ARPHRD_ETHER 1, ARPHRD_INFINIBAND 32, … (linux/if_arp.h)
  std::uint16_t hardware_type = 0;
  base::HardwareAddress address;
  base::HardwareAddress broadcast;
  /// "veth", "macvlan", "bond" …; empty for a physical interface.
  std::string kind;
  /// The bridge, bond or VRF it is enslaved to; 0 for none.
  base::InterfaceIndex master;
  /// The parent interface (VLAN, macvlan) or the peer (veth); 0 for none.
  base::InterfaceIndex lower;
  /// The interface group of ip-link(8).
  std::uint32_t group = 0;
  /// By kind: MACVLAN_MODE_*, IPVLAN_MODE_*, or the table of a VRF; else 0.
  std::uint32_t detail = 0;
  /// The sysctl net.ipv4.conf.NAME.tag: a number that the kernel only stores.
  std::uint32_t tag = 0;

  bool has(LinkFlag flag) const { return (flags & std::to_underlying(flag)) != 0; }
  /// Whether the link is up for VRRP: administratively up and with carrier.
  bool is_up() const { return has(LinkFlag::up) && has(LinkFlag::running); }
  bool operator==(const Link &) const = default;
};

/// Parses RTM_NEWLINK or RTM_DELLINK. Other messages give ParseError::wrong_type, as do the events of wireless drivers,
/// which arrive as RTM_NEWLINK but do not describe the link.
Parsed<Link> parse_link(const Message &message);

/// Returns the link whose sysctls have changed according to an RTM_NEWNETCONF, or 0 for those of "all".
std::optional<base::InterfaceIndex> link_of_settings(const Message &message);

/// Requests all links, without their statistics.
void dump_links(Batch &batch);

// Requests can refer to a link by name. One batch can therefore create a link, configure it and set it up, without
// waiting for its index:
//
//     make_link(batch, {"vrrp.51", base, Macvlan{}, mac});
//     set_link(batch, "vrrp.51", {.addresses = AddressGeneration::none, .ipv4 = settings});
//     set_link_up(batch, "vrrp.51", true);

/// An interface with its own MAC address on top of a parent interface.
struct Macvlan {
  static constexpr std::string_view name = "macvlan";
  /// MACVLAN_MODE_*. In private mode it receives nothing from other macvlans on the same parent.
  std::uint32_t mode = MACVLAN_MODE_PRIVATE;

  bool operator==(const Macvlan &) const = default;
};

/// An interface with its own IP addresses that shares the MAC address of its parent.
struct Ipvlan {
  static constexpr std::string_view name = "ipvlan";
  /// IPVLAN_MODE_*
  std::uint16_t mode = IPVLAN_MODE_L2;
  /// IPVLAN_F_PRIVATE, IPVLAN_F_VEPA, or 0 for bridge (Linux 4.15).
  std::uint16_t flags = 0;

  bool operator==(const Ipvlan &) const = default;
};

/// `kind` is a Link::kind or the result of driver_of().
constexpr bool is_macvlan_or_ipvlan(std::string_view kind) { return kind == Macvlan::name || kind == Ipvlan::name; }

/// Asks the kernel for the driver of an interface, without netlink. `socket` is any socket of the interface's network
/// namespace. The error is EOPNOTSUPP for an interface that does not name its driver.
base::SystemResult<std::string> driver_of(base::Fd socket, std::string_view interface);

struct NewLink {
  /// At most 15 characters.
  std::string name;
  /// The parent interface.
  base::InterfaceIndex lower;
  std::variant<Macvlan, Ipvlan> kind;
  /// If empty, a macvlan gets a random address and an ipvlan that of its parent.
  base::HardwareAddress address{};
};

/// How the kernel generates the IPv6 link-local address.
enum class AddressGeneration : std::uint8_t {
  eui64 = IN6_ADDR_GEN_MODE_EUI64,
  none = IN6_ADDR_GEN_MODE_NONE,
  stable_privacy = IN6_ADDR_GEN_MODE_STABLE_PRIVACY,
  random = IN6_ADDR_GEN_MODE_RANDOM,
};

/// The settings of an interface under net.ipv4.conf. The numbers are IPV4_DEVCONF_* of linux/ip.h, which conflicts with
/// netinet/ip.h.
enum class Ipv4Setting : std::uint16_t {
  rp_filter = 8,
  tag = 12,
  arp_filter = 13,
  arp_ignore = 19,
  promote_secondaries = 20,
  accept_local = 23,
};
using Ipv4Settings = std::vector<std::pair<Ipv4Setting, std::uint32_t>>;

/// Unset members leave the link's setting unchanged.
struct LinkSettings {
  std::optional<AddressGeneration> addresses{};
  Ipv4Settings ipv4{};
  /// The interface group of ip-link(8).
  std::optional<std::uint32_t> group{};
  /// The VRF, bridge or bond to enslave the link to; 0 releases it.
  std::optional<base::InterfaceIndex> master{};
};

/// A link by its index or by its name.
using LinkReference = std::variant<base::InterfaceIndex, std::string>;

/// Creates the link in the down state. Fails with EEXIST (the name is taken), EOPNOTSUPP (the kernel lacks this kind),
/// ENODEV (no parent), EBUSY or EADDRINUSE (the parent or the MAC address is in use otherwise), EINVAL or ERANGE
/// (invalid name).
void make_link(Batch &batch, const NewLink &link);

/// Appends one request. Fails with ENODEV (no such link) or EAFNOSUPPORT (IPv6 is disabled).
void set_link(Batch &batch, const LinkReference &link, const LinkSettings &settings);

/// Sets the administrative state. Call set_link() first, because the link generates its IPv6 address when it goes up.
void set_link_up(Batch &batch, const LinkReference &link, bool up);

/// Removes the link with its addresses and routes. Fails with ENODEV if there is no such link.
void remove_link(Batch &batch, const LinkReference &link);

}  // namespace sempervivum::netlink
