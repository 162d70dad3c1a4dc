/// What the decisions of --fast-failover need from the daemon or from the simulation.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "vrrp/driver/instance_driver.hpp"
#include "vrrp/protocol/port_watch.hpp"
#include "vrrp/protocol/tracking.hpp"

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
struct EarlySite {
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
/// it is ready, so one run is not enough.
class RunSeries {
 public:
  explicit RunSeries(base::Instant began) : began_{began} {}

  base::Instant began() const { return began_; }
  /// Returns the time of the next run, or `never`.
  base::Instant deadline() const { return next_ < offsets.size() ? began_ + offsets[next_] : never; }
  /// Returns whether a run is due, and moves on to the next one.
  bool take(base::Instant now) {
    const bool is_due = deadline() <= now;
    while (deadline() <= now) ++next_;
    return is_due;
  }
  void end() { next_ = offsets.size(); }

 private:
  static constexpr std::array offsets{std::chrono::milliseconds{0}, std::chrono::milliseconds{50},
                                      std::chrono::milliseconds{150}, std::chrono::milliseconds{400}};

  base::Instant began_;
  std::size_t next_ = 0;
};

}  // namespace sempervivum::vrrp
