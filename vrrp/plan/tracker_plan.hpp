/// Plans the trackers other than scripts, as plain values: files, processes, BFD sessions and link delays.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "base/address.hpp"
#include "base/clock.hpp"
#include "parser/model/model.hpp"

namespace sempervivum::vrrp {

/// track_file, vrrp_track_file.
struct FilePlan {
  std::string name;
  /// An absolute path.
  std::string path;
  std::optional<parser::InitFile> init;

  bool operator==(const FilePlan &) const = default;
};

/// vrrp_track_process.
struct ProcessPlan {
  std::string name;
  /// The program, by name or path, then its parameters.
  std::vector<std::string> command;
  /// How the parameters are compared. If it is empty, they are ignored.
  std::optional<parser::ParamMatch> parameters{};
  /// The whole command line is matched, not only the process name.
  bool full_command = false;
  unsigned min_count = 1;
  unsigned max_count = std::numeric_limits<unsigned>::max();
  /// How long the quorum must be met (fork_delay) or missed (terminate_delay) before the result changes.
  base::Duration fork_delay{0};
  base::Duration terminate_delay{0};

  bool operator==(const ProcessPlan &) const = default;
};

/// A bfd_instance that reports to VRRP.
struct SessionPlan {
  std::string name;
  base::IpAddress neighbor;
  int weight = 0;

  bool operator==(const SessionPlan &) const = default;
};

/// A line of interface_up_down_delays.
struct LinkDelay {
  std::string interface;
  base::Duration down{0};
  base::Duration up{0};

  bool operator==(const LinkDelay &) const = default;
};

/// The receive buffer for process events (process_monitor_rcv_bufs).
struct ProcessBuffer {
  std::optional<std::uint32_t> bytes;
  /// The size may exceed the kernel's limit (SO_RCVBUFFORCE).
  bool force = false;

  bool operator==(const ProcessBuffer &) const = default;
};

struct TrackerPlan {
  std::vector<FilePlan> files;
  std::vector<ProcessPlan> processes;
  std::vector<SessionPlan> sessions;
  std::vector<LinkDelay> delays;
  ProcessBuffer process_buffer;

  bool operator==(const TrackerPlan &) const = default;
};

/// Incomplete trackers are left out. A down delay is capped so that no instance on that interface misses more than
/// down_timer_adverts - 1 adverts during it.
TrackerPlan tracker_plan(const parser::Config &config);

}  // namespace sempervivum::vrrp
