/// What a newly forked child process receives from the parent.
#pragma once

#include <memory>
#include <set>

#include "base/fd.hpp"
#include "daemon/config/configuration.hpp"
#include "daemon/options/child.hpp"

namespace sempervivum::daemon {

/// The terms on which a child waits for a successor: the text of a hand_over message.
struct HandOver {
  /// systemd stops or restarts the daemon, so no check script has to survive the child.
  bool ends_checks = false;
  /// The VRRP process starts no more track scripts (parent/restart_series.hpp).
  bool starts_no_checks = false;
  /// If no successor comes, the checker process keeps the IPVS table for vrrp::time_to_release().
  bool stops_after_vrrp = false;

  bool operator==(const HandOver &) const = default;
};

/// Comes with SIGTERM as its value if the child has to end its check scripts. A message could arrive too late.
inline constexpr int stop_and_end_checks = 1;

using ConfigurationSet = std::set<std::shared_ptr<Configuration>>;

struct ChildRole {
  ChildKind kind = ChildKind::vrrp;
  base::UniqueFd control;
  std::shared_ptr<Configuration> configuration;
  /// The socket for process events, which must be opened before privileges are dropped. It may be closed.
  base::UniqueFd process_events = {};
  /// The sockets of the session feeds (session_feed.hpp). The BFD process has both, and a tracking child its own.
  base::UniqueFd vrrp_feed = {};
  base::UniqueFd checkers_feed = {};
  /// Only the VRRP process has the timer of the lease on its VIPs (vrrp/guard/lease.hpp).
  base::UniqueFd lease = {};
  /// The configurations that crashed predecessors may have applied, wholly or in part.
  ConfigurationSet crashed_with = {};
  /// The configuration that the other children have run so far, if this one joins a running daemon.
  std::shared_ptr<Configuration> joined = {};
};

}  // namespace sempervivum::daemon
