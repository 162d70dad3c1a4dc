/// The plain values that pass between examination.hpp and diagnosis.hpp: the instances and the observations.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/address.hpp"
#include "base/clock.hpp"
#include "netlink/link_cache.hpp"
#include "vrrp/plan/own_addresses.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

/// A VIP to probe for by ARP or neighbour solicitation, on an Ethernet interface that is not a VMAC.
struct AddressProbe {
  base::IpAddress address;
  base::InterfaceIndex link;
  std::string link_name;
  base::HardwareAddress hardware;
  /// 0.0.0.0, or the interface's link-local address.
  base::IpAddress source;
  /// The other interface in whose subnet the VIP is, if it is in none of `link`.
  std::string subnet_link{};

  bool operator==(const AddressProbe &) const = default;
};

/// Only so many VIPs of an instance are probed for.
inline constexpr std::size_t max_probed_addresses = 4;

/// A router whose adverts are dropped.
struct RefusedRouter {
  base::IpAddress address;
  /// It is empty for a cause that is no RejectReason of this release.
  std::optional<RejectReason> reason;
  std::string text;

  bool operator==(const RefusedRouter &) const = default;
};

/// What a running daemon says of an instance.
struct ReportedState {
  State state = State::init;
  /// It is backup, and hears a master.
  bool follows_master = false;
  /// The routers whose adverts it has rejected recently.
  std::vector<RefusedRouter> rejected{};
  /// It waits for its startup delay, its first checks or its link.
  bool is_starting = false;
  /// The routers of other clusters with the same VRID, whose adverts it ignores.
  std::vector<base::IpAddress> ignored{};
  /// A router that has sent the other form of the checksum. keepalived hardly advertises while it drops our adverts.
  std::optional<base::IpAddress> other_checksum{};
  /// The interface on which another member of its sync group follows a master, or empty.
  std::string group_follows_on{};

  bool operator==(const ReportedState &) const = default;
};

/// The two ends of unicast adverts. `own` is empty if the instance has no configured source.
struct UnicastPath {
  std::optional<base::IpAddress> own;
  base::IpAddress peer;

  auto operator<=>(const UnicastPath &) const = default;
};

/// Numbers of adverts. Multicast adverts have no path.
using AdvertsByPath = std::map<std::optional<UnicastPath>, unsigned>;

struct ExaminedInstance {
  InstancePlan plan;
  /// The interface below any VMAC. It is 0 if it is missing, or if a unicast instance has none.
  base::InterfaceIndex link{};
  std::string link_name{};
  bool link_is_up = true;
  /// The VMACs and ipvlans on `link` at which its adverts may arrive.
  std::set<base::InterfaceIndex> virtual_links{};
  /// The host's addresses on `link` that are not VIPs.
  std::vector<base::IpAddress> own_addresses{};
  /// The host has a VIP that only a master would have. VIPs on lo and those of an address owner do not count.
  bool has_vip = false;
  std::vector<AddressProbe> probes{};
  /// A VIP was added or removed during the examination.
  bool changed = false;
  /// The host has one of the VIPs on any terms, also as an address of its own.
  bool has_any_vip = false;
  /// False if the plan names a source address that the host does not have.
  bool has_source = true;
  /// keepalivedctl fills it only if the daemon answers.
  std::optional<ReportedState> reported{};
  /// The address on `link` from which adverts are sent by default.
  std::optional<base::IpAddress> first_address{};
  /// The bridge or bond that `link` is a port of, and that gets its packets.
  std::string port_of{};
  /// The names of the VMACs of the instance and of its VIPs, on any interface.
  std::set<std::string> vmacs{};
  /// The VRIDs of the file's other instances on `link` that have one of its VIPs. Only keepalivedctl fills it.
  std::set<base::Vrid> vrids_with_same_vip{};
  /// The paths of the file's other instances on `link` that have its VRID. Only keepalivedctl fills it.
  std::vector<UnicastPath> paths_of_others{};
  /// The master has resigned for a manual failover, so even a single advert comes from another master.
  bool awaits_successor = false;

  bool is_reported_backup() const { return reported && reported->state != State::master; }
  bool operator==(const ExaminedInstance &) const = default;
};

/// Looks an instance up in the host's interfaces. `links` are the virtual links of the whole plan.
ExaminedInstance examined_instance(const InstancePlan &plan, const std::vector<VirtualLinkPlan> &links,
                                   const netlink::LinkCache &link_cache, const OwnAddresses &own);

/// Returns whether the interface is up, and has ARP and neighbour discovery.
bool uses_arp(const netlink::Link &link);

/// Fills ExaminedInstance::vrids_with_same_vip.
void find_shared_vips(std::span<ExaminedInstance> instances);
/// Fills ExaminedInstance::paths_of_others.
void find_shared_vrids(std::span<ExaminedInstance> instances);

/// Returns the first VIP that the host has and that only a master would have. VIPs on lo and those of an address owner
/// do not count.
std::optional<base::IpAddress> masters_vip(const InstancePlan &plan, const netlink::LinkCache &link_cache);

/// Returns the hardware addresses that are unique to this host, which excludes virtual MACs.
std::vector<base::HardwareAddress> own_hardware_addresses(const netlink::LinkCache &link_cache);

/// The addresses by which an examination recognises this host's own packets.
struct HostAddresses {
  std::vector<base::HardwareAddress> hardware{};
  /// The addresses from which the host may send adverts. A link-local one is listed with its interface and with the
  /// one below that, and all others with 0.
  std::set<std::pair<base::IpAddress, base::InterfaceIndex>> ip{};
  /// The interface below each macvlan and ipvlan that is up.
  std::map<base::InterfaceIndex, base::InterfaceIndex> lower_links{};

  /// Returns whether the address, as seen on `link`, is one of `ip`.
  bool contains(const base::IpAddress &address, base::InterfaceIndex link) const {
    return ip.contains({address, {}}) || ip.contains({address, link});
  }
};

HostAddresses host_addresses(const netlink::LinkCache &link_cache, const OwnAddresses &own);

/// Another router, described by its last advert that reached an interface. The values are not validated.
struct SeenRouter {
  base::InterfaceIndex link{};
  std::string link_name{};
  Arrival arrival{};
  /// 112, or 51 with an authentication header.
  std::uint8_t protocol = ip_protocol;
  /// The IP payload.
  std::vector<std::byte> payload{};
  base::Vrid vrid{};
  base::Priority priority{};
  unsigned version = 0;
  base::Duration interval{};
  bool is_carp = false;
  std::vector<base::IpAddress> addresses{};
  unsigned count = 0;
  /// The time from its last advert to the end of the examination.
  base::Duration silent_for{};
  /// The interface of the route to it; empty if there is none. It is looked up only if rp_filter has dropped packets.
  std::string route_back{};
  /// Set if the advert has one of this host's addresses as its source: the hardware address that really sent it.
  std::optional<base::HardwareAddress> impostor{};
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

/// The values of the sysctl rp_filter.
enum class RpFilter : std::uint8_t { off, strict, loose };

struct Observation {
  base::Duration duration{};
  std::vector<SeenRouter> routers{};
  /// The senders whose adverts got through the packet filter, by ExaminedInstance::link.
  std::set<std::tuple<base::InterfaceIndex, base::IpAddress, base::Vrid>> delivered{};
  /// The instances for which `delivered` is incomplete, because a raw socket could not be opened.
  std::set<std::string> not_listened_for{};
  /// The adverts that this host sent to others. Link 0 has the total of all interfaces.
  std::map<std::tuple<base::InterfaceIndex, base::Family, base::Vrid>, AdvertsByPath> sent{};
  std::vector<AddressHolder> holders{};
  /// The VIPs for which no probe could be sent, so that `holders` says nothing about them.
  std::set<std::pair<base::InterfaceIndex, base::IpAddress>> unprobed{};
  /// The interfaces at which this host's answer to its own probe came back.
  std::set<base::InterfaceIndex> reflecting{};
  /// The increase of the kernel's counter IPReversePathFilter.
  std::uint64_t reverse_path_drops = 0;
  /// The mode that applies to each of the instances' VMACs.
  std::map<std::string, RpFilter> rp_filters{};
  /// More packets arrived than one examination reads.
  bool advert_flood = false;
  bool answer_flood = false;
  /// Some process of this host has a VRRP socket.
  bool daemon_runs = true;
  /// Only keepalivedctl fills these; the daemon leaves them empty.
  std::vector<FilterChain> chains{};
  std::set<TcpListener> listeners{};
};

/// Returns whether the router has the instance's interface and family.
bool is_on_link(const ExaminedInstance &instance, const SeenRouter &router);
/// Like is_on_link(), but false for a peer of another unicast instance with the same VRID.
bool concerns(const ExaminedInstance &instance, const SeenRouter &router);
/// Returns whether the router concerns the instance, and has its VRID.
bool has_same_vrid(const ExaminedInstance &instance, const SeenRouter &router);
/// Returns how many adverts of the instance have left this host.
unsigned sent_adverts(const ExaminedInstance &instance, const Observation &seen);
/// Returns the TCP ports at which this host accepts connections to the address.
std::set<std::uint16_t> open_ports(const base::IpAddress &address, const std::set<TcpListener> &listeners);
/// Returns whether one of those ports is open only if its socket does not have IPV6_V6ONLY.
bool is_open_by_ipv6(const TcpListener &endpoint, const std::set<TcpListener> &listeners);

}  // namespace sempervivum::vrrp
