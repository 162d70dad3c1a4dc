/// What a reload would change (POST /v1/reload/dry-run). The described members are JSON keys: add new ones at the end.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/api/record.hpp"
#include "vrrp/dump/instance_status.hpp"
#include "vrrp/engine/fault_preview.hpp"

namespace sempervivum::daemon {

/// The command with which the parent asks the VRRP process for its vrrp::RunningResults. No socket serves it.
inline constexpr std::string_view running_results_path = "running-results";

/// Only a real server is `drained`: it keeps its connections for drain_timeout.
enum class Change : std::uint8_t { added, removed, drained, changed };
BOOST_DESCRIBE_ENUM(Change, added, removed, drained, changed)

struct InstancePreview {
  std::string name{};
  Change change = Change::changed;
  /// The name in the running configuration.
  std::optional<std::string> was{};
  /// The priority before and after the reload.
  std::vector<std::optional<int>> priority{};
  bool preempts = true;
  std::vector<std::string> new_addresses{}, lost_addresses{};
  /// The other differences, such as "advert_int 1 -> 2".
  std::vector<std::string> settings{};
  /// The notify scripts that the reload would run.
  std::vector<std::string> scripts{};
  /// For an added instance: the removed one that had its name or one of its VIPs.
  std::optional<std::string> replaces{};
  /// Whether it still exchanges adverts with peers that keep the previous settings; null if that is not known.
  /// A daemon of an earlier release does not examine this, and sends no such key.
  std::optional<bool> keeps_peers = true;
  /// For unicast: the peers with which it no longer does.
  std::vector<std::string> lost_peers{};
  /// The seconds after which a backup that receives no adverts takes over, with the slower of the two settings.
  record::Omittable<double> down_interval{};
  /// Unless it keeps its peers: its unicast peers after the reload, and the addresses at which they can reach it.
  std::vector<base::IpAddress> peers{}, own_addresses{};
  /// For an added instance: the seconds after which it becomes master if it receives no adverts.
  record::Omittable<double> election{};
};
BOOST_DESCRIBE_STRUCT(InstancePreview, (),
                      (name, change, was, priority, preempts, new_addresses, lost_addresses, settings, scripts,
                       replaces, keeps_peers, lost_peers, down_interval, peers, own_addresses, election))

struct ServerPreview {
  std::string server{};
  Change change = Change::changed;
  /// The weight before and after the reload.
  std::vector<std::uint32_t> weight{};
};
BOOST_DESCRIBE_STRUCT(ServerPreview, (), (server, change, weight))

struct ServicePreview {
  std::string service{};
  Change change = Change::changed;
  bool loses_quorum = false;
  std::vector<std::string> settings{};
  std::vector<ServerPreview> servers{};
  std::vector<std::string> scripts{};
  /// True if the kernel's table lacks the service, so that the reload adds it again.
  record::Omittable<bool> restored{};
  /// True if a group changes between a mark of nftables_ipvs and a service for each entry.
  record::Omittable<bool> replaced{};
};
BOOST_DESCRIBE_STRUCT(ServicePreview, (),
                      (service, change, loses_quorum, settings, servers, scripts, restored, replaced))

struct ChangedTracker {
  vrrp::TrackKind kind = vrrp::TrackKind::script;
  std::string name{};
  /// The seconds for which a tracked process may keep its old result.
  double delay = 0;
};
BOOST_DESCRIBE_STRUCT(ChangedTracker, (), (kind, name, delay))

/// A real server with a new or changed check.
struct ChangedServer {
  std::string service{}, server{};
};
BOOST_DESCRIBE_STRUCT(ChangedServer, (), (service, server))

/// The checks that a reload adds or changes, and that could therefore begin to fail or to count.
struct ChangedChecks {
  std::vector<ChangedTracker> trackers{};
  std::vector<ChangedServer> servers{};

  bool empty() const { return trackers.empty() && servers.empty(); }
};
BOOST_DESCRIBE_STRUCT(ChangedChecks, (), (trackers, servers))

/// An address of a virtual server.
struct BalancedAddress {
  std::string service{};
  /// It is empty for a firewall mark, which may stand for any address.
  std::optional<base::IpAddress> address{};

  auto operator<=>(const BalancedAddress &) const = default;
};
BOOST_DESCRIBE_STRUCT(BalancedAddress, (), (service, address))

struct ReloadPreview {
  /// Whether the reload would be accepted. If not, `why` has the reason and `changes` is empty.
  bool ok = false;
  std::string file{};
  std::string why{};
  /// The output of --check.
  std::string findings{};
  std::optional<std::uint64_t> changes{};
  std::vector<InstancePreview> instances{};
  std::vector<ServicePreview> services{};
  /// The differences outside instances and virtual servers.
  std::vector<std::string> settings{};
  /// The numbers after the reload.
  std::uint64_t instance_count = 0, service_count = 0;
  /// The instances that would enter or leave FAULT, including those whose own settings stay the same.
  std::vector<vrrp::FaultChange> faults{};
  /// Why `faults` could not be determined.
  std::optional<std::string> faults_unknown{};
  /// The tracked scripts that are new or have a new command, so that their result is unknown.
  std::vector<std::string> new_scripts{};
  /// A daemon of an earlier release sends no such key, and its status does not tell which verdicts are unsettled.
  record::Omittable<ChangedChecks> checks{};
  /// The warnings of --check that the running configuration does not have, one line each.
  std::vector<std::string> new_warnings{};
  /// Whether a script or a FIFO learns that an instance has become master, and so may start a service.
  bool notifies = false;
  /// The addresses of the virtual servers before and after the reload.
  std::vector<BalancedAddress> balanced{};
  /// A virtual or static route or rule is added, changed or removed.
  bool changes_routes = false;
  /// The daemon can undo a reload (reload_trial.hpp). A daemon of an earlier release sends no such key.
  bool can_undo = false;
};
BOOST_DESCRIBE_STRUCT(ReloadPreview, (),
                      (ok, file, why, findings, changes, instances, services, settings, instance_count, service_count,
                       faults, faults_unknown, new_scripts, checks, new_warnings, notifies, balanced, changes_routes,
                       can_undo))

}  // namespace sempervivum::daemon
