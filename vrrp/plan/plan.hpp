/// The plan that the VRRP process runs.
///
/// make_plan() turns the parsed configuration into plain values, with every default filled in, every script resolved
/// and every reference to another object looked up. The engine runs a Plan, and a reload applies the difference between
/// two.
#pragma once

#include <compare>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/address.hpp"
#include "base/interface_name.hpp"
#include "base/script.hpp"
#include "netlink/iproute_names.hpp"
#include "parser/model/model.hpp"
#include "vrrp/auth/auth_hmac.hpp"
#include "vrrp/packet/advert.hpp"
#include "vrrp/plan/await_link.hpp"
#include "vrrp/plan/firewall_plan.hpp"
#include "vrrp/plan/host_interfaces.hpp"
#include "vrrp/plan/notify_plan.hpp"
#include "vrrp/plan/planned_auth.hpp"
#include "vrrp/plan/planned_resources.hpp"
#include "vrrp/plan/planned_tracks.hpp"
#include "vrrp/plan/reset_connections.hpp"
#include "vrrp/plan/resources.hpp"
#include "vrrp/plan/tracker_plan.hpp"
#include "vrrp/plan/vip_use.hpp"
#include "vrrp/plan/virtual_link_plan.hpp"
#include "vrrp/router/router.hpp"

namespace sempervivum::vrrp {

/// What an instance is on the wire. plan_diff.hpp says how a reload uses it.
struct InstanceKey {
  base::Vrid vrid;
  base::Family family = base::Family::ipv4;
  /// The configured interface, below any virtual link.
  base::InterfaceName interface;
  std::optional<base::IpAddress> unicast_source;
  bool unicast = false;
  /// Adverts are sent on a virtual link.
  bool virtual_link = false;

  auto operator<=>(const InstanceKey &) const = default;
};

/// old_unicast_checksum: whether v3 unicast adverts over IPv4 use the checksum of keepalived before 1.3.6 always,
/// never, or once a peer is seen to use it.
using OldChecksum = parser::OldUnicastChecksum;

/// garp_extra_if: the other interfaces that get periodic GARPs, and their interval.
struct ExtraGarpPlan {
  base::Duration interval{0};
  /// The selected interfaces that have VIPs; may be empty.
  std::vector<std::string> interfaces;

  bool operator==(const ExtraGarpPlan &) const = default;
};

/// The receive buffer size that an instance requests for its advert socket (vrrp_rx_bufs_policy,
/// vrrp_rx_bufs_multiplier, kernel_rx_buf_size).
struct ReceiveBufferPlan {
  enum class Unit : std::uint8_t { none, bytes, mtu, advert };
  Unit unit = Unit::none;
  /// The size, in `unit`.
  std::uint32_t count = 0;

  bool operator==(const ReceiveBufferPlan &) const = default;
};

struct InstancePlan {
  std::string name;
  /// The interface for adverts: the configured one, or a virtual link on it.
  base::InterfaceName interface;
  /// The configured interface, which provides the source address.
  base::InterfaceName base_interface;
  /// The VRF of a unicast instance without an interface; usually empty.
  base::InterfaceName vrf;
  base::Family family = base::Family::ipv4;
  RouterConfig router;
  /// mcast_src_ip or unicast_src_ip. If it is empty, the interface's own address is used.
  std::optional<base::IpAddress> source;
  /// track_src_ip: the instance is in fault while the configured source address is missing.
  bool track_source = false;
  base::IpAddress multicast_group;
  /// The instance uses unicast if it has any peer.
  std::vector<Peer> peers;
  std::uint8_t ttl = required_ttl;
  ReceiveBufferPlan receive_buffer;
  /// Set by check_unicast_src, and by the TTL limits of any peer.
  bool check_unicast_source = false;
  /// unicast_fault_no_peer: without peers the instance is in fault instead of using multicast.
  bool fault_without_peer = false;
  ChecksumScope checksum = ChecksumScope::with_pseudo_header;
  OldChecksum old_checksum = OldChecksum::automatic;
  AuthType auth = AuthType::none;
  /// The password, for both PASS and AH.
  AuthData auth_data{};
  base::Rare<HmacConfig> hmac{};
  /// Why the instance has auth_hmac and no key to sign with. It is then in fault, and sends nothing.
  base::Rare<std::string> key_problem{};
  bool skip_check_addresses = false;
  /// dont_track_primary clears it.
  bool track_primary = true;
  /// The VIPs in the adverts. Those that do not fit into an advert are in `excluded`.
  std::vector<PlannedAddress> addresses;
  std::vector<PlannedAddress> excluded;
  VipUse vip_use;
  /// Secondary addresses stay when the primary address of their network is removed.
  bool promote_secondaries = false;
  ExtraGarpPlan extra;
  std::vector<PlannedRoute> routes;
  std::vector<PlannedRule> rules;
  /// Sorted by kind, which add_tracker() ensures.
  std::vector<TrackRule> trackers;
  /// The trackers that the configuration names and that have no effect, such as a script that must not run.
  std::vector<std::string> dropped_trackers;
  /// The option --reset-connections.
  ResetConnections reset_connections = ResetConnections::automatic;
  /// fast_takeover: the master counts as down when the BFD session with it goes down.
  bool fast_takeover = false;
  /// The option --await-link, whether or not it applies to this instance.
  AwaitLink await_link = AwaitLink::off;
  NotifyPlan notify;

  InstanceKey key() const;
  /// Returns whether --await-link applies to the instance.
  bool awaits_link() const;
  /// Returns whether the instance is in fault until it has its configured source address. Multicast adverts do not need
  /// it, unless track_src_ip is set.
  bool needs_source() const { return source && (track_source || unicast()); }
  bool unicast() const { return !peers.empty(); }
  /// Inserts the rule after the others of its kind.
  void add_tracker(TrackRule rule);
  std::span<const TrackRule> trackers_of(TrackKind kind) const;
  bool tracks(TrackKind kind, std::string_view object) const;
  /// Returns the advertised and excluded VIPs, the routes and the rules.
  Resources resources() const;
  /// Returns how many VIPs an advert can list on a link with this MTU.
  std::size_t advert_capacity(std::size_t mtu) const;
  bool operator==(const InstancePlan &) const = default;
};

struct ScriptPlan {
  std::string name;
  base::Command command;
  base::Duration interval = std::chrono::seconds{1};
  base::Duration timeout = std::chrono::seconds{1};
  unsigned rise = 1;
  unsigned fall = 1;
  bool init_fail = false;
  /// The option --role-check names it.
  bool is_role_check = false;

  bool operator==(const ScriptPlan &) const = default;
};

/// A vrrp_sync_group that has members.
struct GroupPlan {
  std::string name;
  /// Indices into the plan's instances, in the order of the group's list; an
  /// instance is in one group at most.
  std::vector<std::size_t> members;
  NotifyPlan notify{};

  bool operator==(const GroupPlan &) const = default;
};

/// The minimum time between announcements (garp_interval, gna_interval) on some interfaces; 0 means no limit.
struct GarpIntervals {
  base::Duration ipv4{0};
  base::Duration ipv6{0};
  /// The interfaces that share the intervals. If empty, they apply separately to each interface in no garp_group.
  std::vector<std::string> interfaces;

  base::Duration of(base::Family family) const { return family == base::Family::ipv4 ? ipv4 : ipv6; }
  bool operator==(const GarpIntervals &) const = default;
};

/// Returns the garp_group that names the interface, or else the global intervals, or null.
const GarpIntervals *intervals_of(const std::vector<GarpIntervals> &all, const std::string &interface);

struct Plan {
  std::vector<ScriptPlan> scripts;
  std::vector<InstancePlan> instances;
  TrackerPlan trackers;
  /// A notify FIFO is configured.
  bool has_notify_fifo = false;
  /// A change of state may run a notify script or write to a FIFO.
  bool notifies = false;
  /// fifo_write_vrrp_states_on_reload
  bool repeats_states_at_reload = false;
  std::vector<VirtualLinkPlan> links{};
  FirewallPlan firewall{};
  /// The static addresses, routes and rules, which are set in every state.
  std::vector<StaticPlan> static_resources{};
  /// No adverts are sent or received for this long after the daemon's start and the host's boot, respectively.
  base::Duration startup_delay{0};
  base::Duration delay_after_boot{0};
  bool logs_unknown_vrids = false;
  /// disable_local_igmp
  bool reports_no_local_groups = false;
  /// The GARP intervals. At most one entry has no interfaces, and applies to all others.
  std::vector<GarpIntervals> paces{};
  /// Log messages for the parts of the configuration that cannot be used and are left out.
  std::vector<std::string> left_out{};
  std::vector<GroupPlan> groups{};
  /// Log messages for the settings that had to be adjusted.
  std::vector<std::string> remarks{};
  /// The value of the option --fast-failover, if it is given.
  std::optional<base::Duration> fast_failover{};

  bool operator==(const Plan &) const = default;
};

/// Applies the option --fast-failover to the plan and all its instances.
void set_fast_failover(Plan &plan, std::optional<base::Duration> grace);

/// Tracks the interfaces of the instance's VIPs, routes and rules with weight 0, replacing any configured weight,
/// because those resources are useless on an interface that is down. `own_link` is the instance's virtual link, or
/// empty.
void track_resources(InstancePlan &instance, std::string_view own_link);

/// Untracked scripts, and trackers whose script is disabled, are left out. `names` are the iproute2 names that routes
/// and rules may use. VIPs that do not fit into an advert become excluded VIPs, as in keepalived.
Plan make_plan(const parser::Config &config, const CommandResolver &resolve,
               const netlink::IprouteNames &names = netlink::IprouteNames{}, const parser::KeyFiles &key_files = {},
               const HostInterfaces &host = {});

}  // namespace sempervivum::vrrp
