/// The status of one instance, as the status page, the metrics, keepalivedctl and SNMP read it.
///
/// The described members are the JSON keys of keepalivedctl(1), in their order: add new ones at the end.
/// Times are seconds since 1970, and durations are seconds. vrrp/dump/status.cpp fills the structs.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/address.hpp"
#include "base/clock.hpp"
#include "base/describe.hpp"
#include "base/interface_name.hpp"
#include "base/omittable.hpp"
#include "base/strong.hpp"
#include "base/text.hpp"
#include "base/unsettled.hpp"
#include "vrrp/adverts/heard_routers.hpp"
#include "vrrp/driver/doubt.hpp"
#include "vrrp/driver/fault.hpp"
#include "vrrp/examination/finding.hpp"
#include "vrrp/packet/advert.hpp"
#include "vrrp/plan/track_kind.hpp"
#include "vrrp/plan/vip_use.hpp"
#include "vrrp/router/effect.hpp"

namespace sempervivum::base {
BOOST_DESCRIBE_ENUM(Family, ipv4, ipv6)
}

namespace sempervivum::vrrp {

inline std::string_view enum_name(State state) { return to_string(state); }
constexpr std::size_t enum_count(State) { return state_count; }
inline std::string_view enum_name(RejectReason reason) { return describe(reason).text; }
constexpr std::size_t enum_count(RejectReason) { return reject_reason_count; }

/// An address with its prefix length: "10.0.0.100/24".
struct Cidr {
  base::IpAddress ip;
  std::uint8_t prefix = 0;

  std::string to_string() const { return ip.to_string() + "/" + std::to_string(prefix); }
  /// An address without a prefix length is a single host.
  static std::optional<Cidr> parse(std::string_view text) {
    const auto slash = text.find('/');
    const auto address = base::IpAddress::parse(text.substr(0, slash));
    if (!address) return std::nullopt;
    if (slash == std::string_view::npos) return Cidr{*address, base::full_prefix(address->family())};
    const auto length = base::parse_number<std::uint8_t>(text.substr(slash + 1));
    return length ? std::optional{Cidr{*address, *length}} : std::nullopt;
  }
};

struct AddressStatus {
  Cidr address{};
  base::InterfaceName interface{};
  /// The kernel has the address.
  bool present = true;
  /// Adverts do not list the address.
  bool excluded = false;
};
BOOST_DESCRIBE_STRUCT(AddressStatus, (), (address, interface, present, excluded))

struct PriorityStatus {
  base::Priority base{};
  base::Priority effective{};
};
BOOST_DESCRIBE_STRUCT(PriorityStatus, (), (base, effective))

struct MasterStatus {
  base::IpAddress address{};
  base::Priority priority{};
};
BOOST_DESCRIBE_STRUCT(MasterStatus, (), (address, priority))

/// A hold or a maintenance that an operator has set.
struct OverrideStatus {
  std::string by{};
  std::optional<double> since{};
  std::optional<double> until{};
};
BOOST_DESCRIBE_STRUCT(OverrideStatus, (), (by, since, until))

struct TrackerStatus {
  TrackKind kind = TrackKind::script;
  std::string name{};
  /// Empty until the tracker has a result.
  std::optional<bool> ok{};
  int weight = 0;
  /// For a script: the time and the outcome of the run that changed its result, and whether it runs now.
  /// For processes that fail, `why` says how many match.
  std::optional<double> since{};
  std::string why{};
  bool running = false;
  /// For a script: the runs that --fast-failover has started ahead of the schedule.
  std::uint64_t early_runs = 0;
  /// Why the last run of a script could not be executed.
  std::optional<std::string> cannot_run{};
  /// The exit status of the run that `why` describes, if it exited. Earlier releases do not send it.
  base::Omittable<int> exit_status{};
  /// True for a role check that says "not the primary" while the instance is not master.
  base::Omittable<bool> standby{};
  /// True for a role check that says "the primary".
  base::Omittable<bool> primary{};
  /// For a script: why `ok` may not be the result of its present settings.
  base::Omittable<base::Unsettled> unsettled{};

  /// Returns whether it fails in a way that is a problem.
  bool is_failing() const { return ok == false && !standby; }
  bool tells_role() const { return standby || primary; }
  /// A negative number in a tracked file may stand for a load as well as for a failure.
  bool only_lowers_priority() const { return kind == TrackKind::file && weight < 0; }
  /// "chk_haproxy fails"
  std::string failure_text() const {
    return name + (only_lowers_priority() ? " lowers the priority by " + std::to_string(-weight) : " fails");
  }
};
BOOST_DESCRIBE_STRUCT(TrackerStatus, (),
                      (kind, name, ok, weight, since, why, running, early_runs, cannot_run, exit_status, standby,
                       primary, unsettled))

/// The last advert received from another router.
struct HeardStatus {
  base::IpAddress address{};
  std::optional<double> at{};
  std::optional<base::Priority> priority{};
  /// The name of the RejectReason, or a text for CARP. It is a string because another version may have other reasons.
  std::optional<std::string> rejected{};
  /// The last advert listed other VIPs than the instance has, and was accepted or was dropped for that reason.
  bool other_vips = false;
  /// True if the advert was dropped, and lists only other addresses or is CARP. Earlier releases do not send it.
  base::Omittable<bool> foreign{};
  /// True if the last accepted advert had the form of checksum that the instance does not send, and was no resignation.
  base::Omittable<bool> other_checksum{};
  /// True for a foreign router that has the instance's virtual MAC.
  base::Omittable<bool> shares_mac{};

  /// Returns whether it is a router of another cluster with the same VRID, which the instance ignores.
  bool is_foreign() const { return foreign || (rejected && other_vips); }
  bool is_current(double now) const { return now - at.value_or(0) < base::in_seconds(HeardRouter::current_for); }
};
BOOST_DESCRIBE_STRUCT(HeardStatus, (),
                      (address, at, priority, rejected, other_vips, foreign, other_checksum, shares_mac))

/// The counters that keepalived does not have; see vrrp/adverts/counters.hpp.
struct CounterStatus {
  std::uint64_t near_failovers = 0;
  std::uint64_t second_masters = 0;
  double worst_lag = 0;
  /// Has only the reasons that have occurred.
  std::map<RejectReason, std::uint64_t> rejected{};
  std::uint64_t connections_reset = 0;

  std::uint64_t of(RejectReason reason) const { return rejected.contains(reason) ? rejected.at(reason) : 0; }
};
BOOST_DESCRIBE_STRUCT(CounterStatus, (), (near_failovers, second_masters, worst_lag, rejected, connections_reset))

/// keepalived's counters, with the names and in the order of keepalived.json.
struct Statistics {
  std::uint64_t advert_rcvd = 0, advert_sent = 0, become_master = 0, release_master = 0;
  std::uint64_t packet_len_err = 0, advert_interval_err = 0, ip_ttl_err = 0, invalid_type_rcvd = 0, addr_list_err = 0;
  std::uint64_t invalid_authtype = 0, authtype_mismatch = 0, auth_failure = 0;
  std::uint64_t pri_zero_rcvd = 0, pri_zero_sent = 0;
};
BOOST_DESCRIBE_STRUCT(Statistics, (),
                      (advert_rcvd, advert_sent, become_master, release_master, packet_len_err, advert_interval_err,
                       ip_ttl_err, invalid_type_rcvd, addr_list_err, invalid_authtype, authtype_mismatch, auth_failure,
                       pri_zero_rcvd, pri_zero_sent))

inline std::string_view enum_name(FindingKind kind) { return to_string(kind); }
constexpr std::size_t enum_count(FindingKind) { return finding_kind_count; }

enum class FindingLevel : std::uint8_t { warning, error };
BOOST_DESCRIBE_ENUM(FindingLevel, warning, error)

/// A finding of the doctor (vrrp/examination/finding.hpp).
struct FindingStatus {
  FindingKind name = FindingKind::filtered_here;
  FindingLevel level = FindingLevel::error;
  std::string instance{};
  std::string text{};
  std::string help{};
};
BOOST_DESCRIBE_STRUCT(FindingStatus, (), (name, level, instance, text, help))

inline FindingStatus finding_status(const std::string &instance, const DoctorFinding &finding) {
  return {finding.kind, finding.is_error ? FindingLevel::error : FindingLevel::warning, instance, finding.text,
          finding.help};
}

BOOST_DESCRIBE_ENUM(VipTraffic, accepted, refused, dropped, service_blocked)
BOOST_DESCRIBE_ENUM(WithoutVip, declared, implied, unexplained)

struct InstanceStatus {
  std::string name{};
  base::InterfaceName interface{};
  base::Vrid vrid{};
  base::Family family = base::Family::ipv4;
  State state = State::init;
  /// The time and the reason of the last change of state.
  std::optional<double> since{};
  std::string why{};
  PriorityStatus priority{};
  /// The master that the instance follows, or the instance itself.
  std::optional<MasterStatus> master{};
  /// For a backup: the time left on the master down timer.
  std::optional<double> takes_over_in{};
  /// Advertised addresses come first.
  std::vector<AddressStatus> addresses{};
  std::optional<std::string> group{};
  /// The texts of `fault_reasons`.
  std::vector<std::string> faults{};
  std::optional<OverrideStatus> held{};
  std::vector<TrackerStatus> tracked{};
  CounterStatus counters{};
  /// The source address of adverts.
  std::optional<base::IpAddress> source{};
  /// The configured unicast peers.
  std::vector<base::IpAddress> peers{};
  std::vector<HeardStatus> heard{};
  /// The kernel's errors for what the instance tries to configure or send.
  std::vector<std::string> refused{};
  /// A tracker has no result yet, or the link does not pass packets yet.
  bool waits = false;
  /// The instance is master and receives the adverts of another master.
  bool second_master = false;
  std::optional<double> second_master_at{};
  std::optional<double> near_failover_at{};
  Statistics statistics{};
  std::int64_t garp_delay = 0;
  std::optional<OverrideStatus> maintenance{};
  /// The trackers that are configured and have no effect.
  std::vector<std::string> dropped_trackers{};
  /// For a master: what the daemon's last examination has found.
  std::vector<FindingStatus> findings{};
  /// The settings that keep a backup from preempting.
  bool nopreempt = false;
  double preempt_delay = 0;
  VipTraffic vip_traffic = VipTraffic::accepted;
  std::optional<WithoutVip> without_vip{};
  /// A VIP that the host has although the instance is not master.
  std::optional<base::IpAddress> stray_vip{};
  /// The other master whose adverts it receives.
  std::optional<base::IpAddress> second_master_address{};
  /// The number of recent failovers, if the VIPs keep moving (vrrp/engine/flap_detector.hpp).
  std::optional<std::uint32_t> flapping{};
  /// In FAULT the instance follows no master. This is the one that it hears nevertheless. A standby has it too.
  base::Omittable<MasterStatus> heard_master{};
  /// The interface of `stray_vip`, if that is not the VIP's own and the host answers ARP for it.
  base::Omittable<std::string> stray_interface{};
  /// True if the instance is backup with a role check that says "not the primary", or in FAULT only for that reason.
  base::Omittable<bool> standby{};
  /// True if the instance follows another master although its role checks pass, for longer than a switchover takes.
  base::Omittable<bool> second_primary{};
  /// Why a backup does not preempt a master with a lower priority, if a tracker of its own or of its group is the
  /// cause.
  base::Omittable<Doubt> defers_preemption{};
  /// True if the instance comes from a handover, at which `heard` and the counters have begun anew.
  base::Omittable<bool> handed_over{};
  FaultSet fault_reasons{};

  /// Only for SNMP: why the instance last became master, and why it last dropped a packet.
  std::optional<Why> mastered_by{};
  std::optional<RejectReason> last_rejected{};

  bool is_master() const { return state == State::master; }
  /// Returns whether its FAULT is planned work, which tables show as MAINT.
  bool is_in_maintenance() const { return state == State::fault && maintenance.has_value(); }
  /// Returns a role check that says "the primary", or null.
  const TrackerStatus *passing_role_check() const {
    const auto found = std::ranges::find_if(tracked, [](const auto &one) { return one.primary.has_value(); });
    return found == tracked.end() || standby ? nullptr : &*found;
  }
  bool is_sound_standby() const { return standby && heard_master; }
  /// Returns the master that the instance is, follows or hears.
  std::optional<MasterStatus> known_master() const {
    if (heard_master) return heard_master;
    return master;
  }
  bool awaits_link() const { return waits && state == State::backup && !takes_over_in; }
};
BOOST_DESCRIBE_STRUCT(InstanceStatus, (),
                      (name, interface, vrid, family, state, since, why, priority, master, takes_over_in, addresses,
                       group, faults, held, tracked, counters, source, peers, heard, refused, waits, second_master,
                       second_master_at, near_failover_at, statistics, garp_delay, maintenance, dropped_trackers,
                       findings, nopreempt, preempt_delay, vip_traffic, without_vip, stray_vip, second_master_address,
                       flapping, heard_master, stray_interface, standby, second_primary, defers_preemption, handed_over,
                       fault_reasons))

}  // namespace sempervivum::vrrp
