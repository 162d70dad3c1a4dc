/// Decides when track scripts run ahead of their schedule (--fast-failover). The scripts alone decide the health.
///
/// On a master: when a port has closed (protocol/port_watch.hpp), each script of a master whose last run succeeded is
/// run. A process outlives its socket, so a run that succeeds is repeated 50, 150 and 400 ms after the first while the
/// port stays closed. A script has at most one such series in each of its intervals.
///
/// On a backup: when its router asks for it (RunScripts), its scripts run once. If all pass, the router is told.
///
/// Pure: the daemon and the simulation supply the ports, the scripts and the time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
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
};

class EarlyChecks {
 public:
  /// No function may call the EarlyChecks.
  struct Site {
    std::function<std::vector<InstanceDriver *>()> instances;
    /// Returns the open ports, or nothing if they cannot be listed.
    std::function<std::optional<std::vector<ListeningPort>>()> ports;
    std::function<ScriptState(const std::string &script)> script;
    /// Runs a script now and restarts its schedule, unless it is running.
    std::function<void(const std::string &script, base::Instant now)> run;
    /// Receives a line for the log and the event history, at most once a minute for a port number.
    std::function<void(const std::string &instance, const std::string &text)> report;
  };

  EarlyChecks(base::Duration grace, Site site) : grace_{grace}, site_{std::move(site)} {}

  // These only record their input and move the deadline.

  /// An instance has changed its state.
  void note_state(base::Instant now);
  /// The instances or scripts are about to be replaced. Backups that wait for their scripts keep their ordinary timers.
  void note_reload(base::Instant now);
  /// Carries out RunScripts.
  void request(InstanceDriver &instance, base::Instant now);
  /// A run of a script has its result.
  void note_result(base::Instant now);

  /// Whether a master tracks a script. Only then are the ports listed, and the caller calls update() periodically.
  bool watches_ports() const { return ports_.has_value(); }
  /// Returns when update() has to be called at the latest.
  std::optional<base::Instant> deadline() const;
  /// Lists the ports, and does what is due.
  void update(base::Instant now);

 private:
  struct Series {
    /// The closed ports that caused it.
    std::vector<ListeningPort> ports;
    base::Instant began;
    /// The index of the next run.
    std::size_t next = 0;

    std::optional<base::Instant> deadline() const;
  };

  bool find_masters();
  void watch_ports(bool has_new_master, base::Instant now);
  void begin_series(const std::vector<ListeningPort> &closed, base::Instant now);
  bool may_report(std::uint16_t port, base::Instant now);
  void continue_series(const std::string &script, Series &series, base::Instant now) const;
  bool serve(InstanceDriver &backup, base::Instant now) const;

  base::Duration grace_;
  Site site_;
  std::optional<base::Instant> input_at_;
  bool masters_outdated_ = false;
  /// The masters that track a script.
  std::set<std::string> masters_;
  /// Their scripts, each with the first master that tracks it.
  std::map<std::string, std::string> scripts_;
  std::optional<PortWatch> ports_;
  /// The last series of each script.
  std::map<std::string, Series> series_;
  std::map<std::uint16_t, base::Instant> reported_;
  /// The backups that wait for their scripts.
  std::vector<InstanceDriver *> backups_;
};

}  // namespace sempervivum::vrrp
