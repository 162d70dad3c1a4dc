/// What the decisions of --fast-failover need from the daemon or from the simulation.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "vrrp/driver/instance_driver.hpp"
#include "vrrp/driver/port_watch.hpp"
#include "vrrp/driver/tracking.hpp"

namespace sempervivum::vrrp {

struct ScriptState {
  /// ScriptTracker::settled_verdict()
  Verdict verdict = Verdict::unknown;
  base::Duration interval{0};
  /// When the run began that gave the last result.
  base::Instant result_from = base::Instant::min();
  unsigned fall = 1;
};

/// No function may call the EarlyChecks.
struct EarlyCallbacks {
  std::function<std::vector<InstanceDriver *>()> instances;
  /// Returns the open ports, or nothing if they cannot be listed.
  std::function<std::optional<std::vector<ListeningPort>>()> ports;
  std::function<ScriptState(const std::string &script)> script;
  /// Runs a script now and restarts its schedule, unless it is running.
  std::function<void(const std::string &script, base::Instant now)> run;
  /// Receives a line for the log and the event history.
  std::function<void(const std::string &instance, const std::string &text)> report;
  /// Returns the last time at which a notify script was running, or nothing without notify scripts and FIFOs.
  std::function<std::optional<base::Instant>(base::Instant now)> notified_until;
};

/// The times of a script's runs after a port has closed or opened. A process outlives its socket, and opens it before
/// it is ready, so one run is not enough. The runs are 0, 50, 150 and 400 ms after the beginning, and each later one
/// twice as long after it as the one before.
class RunSeries {
 public:
  /// No run is later than `length` after `began`.
  RunSeries(base::Instant began, base::Duration length) : began_{began}, length_{length} {}

  base::Instant began() const { return began_; }
  /// Returns the time of the next run, or `never`.
  base::Instant deadline() const { return next_ <= length_ ? began_ + next_ : never; }
  /// Returns whether a run is due, and moves on to the next one.
  bool take(base::Instant now) {
    const bool is_due = deadline() <= now;
    while (deadline() <= now) {
      const auto later = std::ranges::upper_bound(first_offsets, next_);
      next_ = later != first_offsets.end() ? *later : 2 * next_;
    }
    return is_due;
  }
  void end() { next_ = base::Duration::max(); }

 private:
  static constexpr std::array<base::Duration, 3> first_offsets{
      std::chrono::milliseconds{50}, std::chrono::milliseconds{150}, std::chrono::milliseconds{400}};

  base::Instant began_;
  base::Duration length_;
  base::Duration next_{0};
};

}  // namespace sempervivum::vrrp
