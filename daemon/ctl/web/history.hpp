/// Works out the states that an instance had during the last day, and the bar that shows them. Pure.
///
/// Times are seconds since 1970. The daemon's history is bounded, so a time counts as known only if it lies between two
/// events that agree about the state, or after the instance's `since`.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <span>
#include <string_view>
#include <vector>

#include "daemon/api/event.hpp"

namespace sempervivum::ctl::web {

/// Of two phases that are too short for a cell of the bar, the later in this list is shown.
enum class Phase : std::uint8_t { unknown, backup, standby, master, maintenance, fault };
/// "MAINT"
std::string_view to_string(Phase phase);

struct Period {
  double begin = 0;
  double end = 0;
  Phase phase = Phase::unknown;

  bool operator==(const Period &) const = default;
};

/// The ages in seconds at the evenly spaced marks of the bar's axis. Recent time gets more room, so that the steps of a
/// failover that has just happened can be told apart.
inline constexpr std::array<double, 5> axis_ages{24 * 3600, 4 * 3600, 30 * 60, 2 * 60, 0};
/// The bar has no more segments than cells, and a cell is still three pixels wide on a telephone.
inline constexpr int bar_cells = 96;

class History {
 public:
  /// `events` are those of GET /v1/events, in its order. They must outlive this object.
  explicit History(std::span<const daemon::EventRecord> events);

  /// Returns the known periods of the day before `now`, oldest first. They do not overlap. `others` has at least the
  /// other members of the instance's sync group.
  std::vector<Period> periods(const vrrp::InstanceStatus &instance, double now,
                              std::span<const vrrp::InstanceStatus> others = {}) const;

 private:
  std::vector<Period> standby_times(const vrrp::InstanceStatus &instance, double now,
                                    std::span<const vrrp::InstanceStatus> others) const;

  /// The decisions and faults of each instance.
  std::map<std::string_view, std::vector<const daemon::EventRecord *>> events_;
  /// When the VRRP process has died.
  std::vector<double> deaths_;
};

struct Segment {
  Phase phase = Phase::unknown;
  int cells = 0;

  bool operator==(const Segment &) const = default;
};

/// Returns segments that fill bar_cells, oldest first. A period of FAULT gets a cell however short it is.
std::vector<Segment> bar_segments(std::span<const Period> periods, double now);

}  // namespace sempervivum::ctl::web
