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

/// Returns a text such as "1 MASTER, 2 BACKUP", or "no instance". `in_maintenance` of the instances in FAULT are shown
/// as MAINT.
std::string to_string(const StateCounts &counts, unsigned in_maintenance = 0);

class StateCounter {
 public:
  using Report = std::function<void(const std::string &line)>;
  using Follower = std::function<void(std::string_view instance, State state)>;
  /// Counts the instances that are in FAULT and in maintenance.
  using CountMaintenance = std::function<unsigned()>;

  /// If `report` is empty, nothing is posted to the loop.
  StateCounter(boost::asio::io_context &io, Report report, Follower follower = {},
               CountMaintenance count_maintenance = {});
  StateCounter(const StateCounter &) = delete;
  StateCounter &operator=(const StateCounter &) = delete;

  void move(std::string_view instance, State from, State to);
  /// Reports the line again, because a maintenance may have begun or ended for an instance in FAULT.
  void on_maintenance();

 private:
  Report report_;
  Follower follower_;
  CountMaintenance count_maintenance_;
  StateCounts counts_{};
  event::OncePerTurn report_later_;
};

}  // namespace sempervivum::vrrp
