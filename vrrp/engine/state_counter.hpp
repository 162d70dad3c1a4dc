/// Counts the instances in each state, for a one-line status.
///
/// The changes of one turn of the loop are reported together, so a takeover of a thousand instances is one line. An
/// instance that has not started or has stopped is not counted. The `Follower` is called at once for each change.
///
/// Thread: the protocol thread only.
#pragma once

#include <array>
#include <boost/asio/io_context.hpp>
#include <functional>
#include <string>
#include <string_view>

#include "event/once_per_turn.hpp"
#include "vrrp/router/effect.hpp"

namespace sempervivum::vrrp {

/// Indexed by State.
using StateCounts = std::array<unsigned, state_count>;

/// The instances in FAULT that are shown as MAINT, and as STANDBY.
struct IntendedFaults {
  unsigned in_maintenance = 0;
  unsigned standbys = 0;
};

/// Returns a text such as "1 MASTER, 2 BACKUP", or "no instance".
std::string to_string(const StateCounts &counts, const IntendedFaults &intended = {});

class StateCounter {
 public:
  using Report = std::function<void(const std::string &line)>;
  using Follower = std::function<void(std::string_view instance, State state)>;
  using CountIntended = std::function<IntendedFaults()>;

  /// If `report` is empty, nothing is posted to the loop.
  StateCounter(boost::asio::io_context &io, Report report, Follower follower = {}, CountIntended count_intended = {});
  StateCounter(const StateCounter &) = delete;
  StateCounter &operator=(const StateCounter &) = delete;

  void move(std::string_view instance, State from, State to);
  /// Reports the line again, because the reason for which an instance is in FAULT may have changed.
  void on_faults_changed();

 private:
  Report report_;
  Follower follower_;
  CountIntended count_intended_;
  StateCounts counts_{};
  event::OncePerTurn report_later_;
};

}  // namespace sempervivum::vrrp
