/// What `doctor` has collected about this host: the input of its report. Plain values.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "daemon/api/event.hpp"
#include "daemon/api/page.hpp"
#include "daemon/ctl/doctor/director_evidence.hpp"
#include "parser/findings/diagnostics.hpp"
#include "vrrp/examination/observation.hpp"

namespace sempervivum::ctl {

enum class Presence : std::uint8_t {
  absent,
  answers,
  /// It runs and offers no status, as Debian's keepalived does.
  mute,
  hangs,
  /// Only daemons with other configuration files run.
  other_file,
};

struct DaemonView {
  Presence presence = Presence::absent;
  std::optional<daemon::StatusPage> page{};
};

/// A finding of `check`.
struct FileFinding {
  parser::FindingId id{};
  /// "FILE:LINE: MESSAGE"
  std::string text{};
  std::string help{};
  /// The vrrp_instance or the vrrp_script in whose block it is; both are empty for another place.
  std::string instance{};
  std::string script{};
  bool is_note = false;
  parser::Cautions cautions{};
};

/// The daemon is started again and again.
struct RestartLoop {
  /// As `health` reports it.
  std::string text{};
  /// It has started once more during the examination.
  bool goes_on = false;
};

/// The packets that one neighbour has sent to this host for a VIP which this host does not have.
struct StrayTraffic {
  std::string instance{};
  base::IpAddress vip{};
  base::HardwareAddress sender{};
  /// The source address of the first packet.
  base::IpAddress source{};
  unsigned packets = 0;
  /// This host routes such packets on.
  bool is_forwarded = false;
};

struct Evidence {
  std::string file{};
  /// The file differs from what the daemon runs, and the daemon's configuration was examined.
  bool is_from_daemon = false;
  std::vector<FileFinding> file_findings{};
  DaemonView daemon{};
  std::optional<RestartLoop> restart_loop{};
  /// The daemon's recent events, oldest first.
  std::vector<daemon::EventRecord> events{};
  std::vector<vrrp::ExaminedInstance> instances{};
  vrrp::Observation seen{};
  /// The addresses on all interfaces of this host that are not VIPs.
  std::vector<base::IpAddress> host_addresses{};
  /// The names of the instances that have `state BACKUP`, or that default.
  std::set<std::string> with_state_backup{};
  /// The networks of this host's addresses, except those of the VIPs.
  std::set<netlink::Prefix> subnets{};
  DirectorEvidence director{};
  std::vector<StrayTraffic> stray_traffic{};
  /// The VIPs that are the source of this host's connections to a subnet in which it has an address of its own.
  std::set<base::IpAddress> source_vips{};

  bool is_in_own_subnet(const base::IpAddress &address) const {
    return std::ranges::any_of(subnets, [&](const netlink::Prefix &subnet) {
      return base::same_prefix(address, subnet.address, subnet.length);
    });
  }
};

}  // namespace sempervivum::ctl
