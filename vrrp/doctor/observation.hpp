/// What the doctor examines, and what it has seen: plain values between examination.hpp and diagnosis.hpp.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "base/address.hpp"
#include "base/clock.hpp"
#include "netlink/picture.hpp"
#include "vrrp/plan/own_addresses.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

/// A VIP to ask for by ARP or neighbour solicitation, on an Ethernet interface that has no virtual MAC.
struct AddressProbe {
  base::IpAddress address;
  base::InterfaceIndex link;
  std::string link_name;
  base::HardwareAddress hardware;
  /// 0.0.0.0, or the interface's link-local address.
  base::IpAddress source;

  bool operator==(const AddressProbe &) const = default;
};

struct ExaminedInstance {
  InstancePlan plan;
  /// The interface below any virtual MAC. It is 0 if it is missing, or if a unicast instance has none.
  base::InterfaceIndex link{};
  std::string link_name{};
  bool link_is_up = true;
  /// The VMACs and ipvlans on `link` at which its adverts may arrive.
  std::set<base::InterfaceIndex> virtual_links{};
  /// The host's addresses on `link` that are no VIPs.
  std::vector<base::IpAddress> own_addresses{};
  /// The host has a VIP that only a master has: not one on lo, and not an owner's.
  bool has_vip = false;
  std::vector<AddressProbe> probes{};
  /// A VIP came or went during the examination.
  bool changed = false;

  bool operator==(const ExaminedInstance &) const = default;
};

/// Looks an instance up in the host's interfaces. `links` are the virtual links of the whole plan.
ExaminedInstance examined_instance(const InstancePlan &plan, const std::vector<VirtualLinkPlan> &links,
                                   const netlink::Picture &picture, const OwnAddresses &own);

/// The hardware addresses that only this host has, which excludes virtual MACs.
std::vector<base::HardwareAddress> own_hardware_addresses(const netlink::Picture &picture);

/// Another router, by the last of its adverts that reached an interface. Nothing in it has been validated.
struct SeenRouter {
  base::InterfaceIndex link{};
  std::string link_name{};
  Arrival arrival{};
  /// 112, or 51 behind an authentication header.
  std::uint8_t protocol = ip_protocol;
  /// The IP payload.
  std::vector<std::byte> payload{};
  base::Vrid vrid{};
  base::Priority priority{};
  unsigned version = 0;
  base::Duration interval{};
  std::vector<base::IpAddress> addresses{};
  unsigned count = 0;
  /// From its last advert to the end of the examination.
  base::Duration silent_for{};
  /// The interface of the route to it; empty: there is none. Looked up only if rp_filter has dropped packets.
  std::string route_back{};
};

/// Another host that has answered the last probe for a VIP.
struct AddressHolder {
  base::IpAddress address;
  base::InterfaceIndex link;
  base::HardwareAddress hardware;

  bool operator==(const AddressHolder &) const = default;
};

/// A chain of nftables.
struct FilterChain {
  /// "ip", "ip6" or "inet"
  std::string family;
  std::string table;
  std::string name;
  bool is_input = false;
};

struct TcpListener {
  base::IpAddress address;
  std::uint16_t port = 0;

  auto operator<=>(const TcpListener &) const = default;
};

struct Observation {
  base::Duration duration{};
  std::vector<SeenRouter> routers{};
  /// The senders whose adverts got through the packet filter, by ExaminedInstance::link.
  std::set<std::tuple<base::InterfaceIndex, base::IpAddress, base::Vrid>> delivered{};
  /// The instances for which `delivered` says nothing, because no raw socket could listen.
  std::set<std::string> not_listened_for{};
  /// How many adverts have left. Link 0 has those of all interfaces.
  std::map<std::tuple<base::InterfaceIndex, base::Family, base::Vrid>, unsigned> sent{};
  std::vector<AddressHolder> holders{};
  /// By how much IPReversePathFilter has risen.
  std::uint64_t reverse_path_drops = 0;
  /// More came than was read.
  bool advert_flood = false;
  bool answer_flood = false;
  /// Some process of this host has a VRRP socket.
  bool daemon_runs = true;
  /// Only the command fills these.
  std::vector<FilterChain> chains{};
  std::set<TcpListener> listeners{};
};

}  // namespace sempervivum::vrrp
