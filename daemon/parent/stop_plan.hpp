/// Decides how the daemon stops: whether the children wait for a successor, and in which order they end. Pure.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "daemon/children/child_role.hpp"
#include "daemon/options/child.hpp"
#include "daemon/parent/restart_series.hpp"

namespace sempervivum::daemon {

enum class StopCause : std::uint8_t {
  signal,
  /// A child has ended, and --dont-respawn is set.
  child_exit,
  /// A child has failed in a way that a restart cannot mend.
  failure,
};

/// A child that has not completed its start is `starting`, even if a reload has decommissioned it.
enum class ChildState : std::uint8_t { absent, starting, working, decommissioned };

/// Has one element for each ChildKind.
template <class T>
struct PerChild {
  std::array<T, child_table.size()> all{};

  T &operator[](ChildKind kind) { return all[std::to_underlying(kind)]; }
  const T &operator[](ChildKind kind) const { return all[std::to_underlying(kind)]; }
};

struct StopFacts {
  StopCause cause = StopCause::signal;
  /// The sender of the signal, and the daemon's own script that was seen to ask for the stop: "pid 812 (chk.sh)".
  std::optional<std::string> sender{};
  std::optional<std::string> script{};
  bool is_sent_by_systemd = false;
  /// The unit has announced that no start follows.
  bool is_final = false;
  bool ends_container = false;

  bool has_handover_option = false;
  bool has_own_pid_file = false;
  bool has_service_manager = false;
  /// The socket that tells a stop of the service from its restart is open.
  bool has_service_socket = false;
  bool has_track_scripts = false;
  /// What the series of restarts shows if this stop is added to it.
  RestartSeries::Verdict series{};
  /// The error with which a security policy denies the connection to a successor.
  std::optional<std::string> denial{};
  PerChild<ChildState> children{};
};

enum class ChildStop : std::uint8_t { nothing, hand_over, terminate, terminate_after_vrrp };

struct StopPlan {
  /// The daemon stops for a handover. `children` says which of them can wait for a successor.
  bool hands_over = false;
  /// The log line that says why there is no handover although --handover is set. A final stop or a failure has none.
  std::optional<std::string> why_no_handover{};
  PerChild<ChildStop> children{};
  /// The terms for the children with ChildStop::hand_over.
  PerChild<HandOver> terms{};
  /// The children that are terminated end their check scripts, which could otherwise start the daemon again.
  bool ends_checks = false;
  /// The stop is added to the series of restarts.
  bool records_restart = false;
  /// One of the daemon's own scripts has asked for the stop.
  bool is_by_script = false;
  /// The daemon belongs to a platform, which may never use the pid file again. No files stay beside the pid file.
  bool leaves_no_files = false;
  /// Describes who has asked for the stop. It is empty if the daemon stops by itself.
  std::string asked_by{};
};

StopPlan plan_stop(const StopFacts &facts);

}  // namespace sempervivum::daemon
