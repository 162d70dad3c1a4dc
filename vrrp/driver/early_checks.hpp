/// Decides when track scripts run ahead of their schedule (--fast-failover). The scripts alone decide the health.
///
/// On a master: when a port has closed (driver/port_watch.hpp), each script of a master whose last run succeeded is
/// run. A run that succeeds is repeated while the port stays closed (RunSeries). A script has at most one such series
/// in each of its intervals. There is none while a notification may be restarting the service
/// (driver/settling_time.hpp), and a restart that no other node has used is undone (restart_recovery.hpp).
///
/// On a backup: when its router asks for it (RunScripts), its scripts run once. If all pass, the router is told. They
/// do not run while a port of the backup has only just closed or one of its notify scripts runs. The service is
/// probably being restarted then, and many scripts act on a failure. After a closed port the backup keeps its ordinary
/// timer, because the master's service will probably be back as soon as its own.
///
/// Pure: the daemon and the simulation supply the ports, the scripts and the time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/clock.hpp"
#include "vrrp/driver/early_callbacks.hpp"
#include "vrrp/driver/restart_recovery.hpp"
#include "vrrp/driver/settling_time.hpp"

namespace sempervivum::vrrp {

class EarlyChecks {
 public:
  EarlyChecks(base::Duration grace, EarlyCallbacks callbacks) : grace_{grace}, callbacks_{std::move(callbacks)} {}
  EarlyChecks(const EarlyChecks &) = delete;
  EarlyChecks &operator=(const EarlyChecks &) = delete;

  // These only record their input and move the deadline.

  /// An instance has changed its state.
  void on_state_change(base::Instant now);
  /// The instances or scripts are about to be replaced. Backups that wait for their scripts keep their ordinary timers.
  void on_reload(base::Instant now);
  /// Carries out RunScripts.
  void request(InstanceDriver &instance, base::Instant now);
  /// A run of a script has its result.
  void on_script_result(base::Instant now);

  /// Returns how often the caller has to call update() on a host with that many listening sockets. Returns nothing if
  /// no instance tracks a script.
  std::optional<base::Duration> poll_interval(std::size_t listeners) const;
  /// Returns when update() has to be called at the latest.
  std::optional<base::Instant> deadline() const;
  /// Lists the ports, and does what is due.
  void update(base::Instant now);

 private:
  struct Series {
    /// The closed ports that caused it.
    std::vector<ListeningPort> ports;
    RunSeries runs;
  };
  struct Request {
    InstanceDriver *instance;
    /// One of its own ports has been closed since it asked.
    bool has_restarted = false;
  };
  struct Recovery {
    RestartRecovery restart;
    /// Its ports closed soon after a change of state.
    bool follows_change;
  };

  bool find_masters();
  void watch_ports(bool has_new_master, base::Instant now);
  void begin_series(const std::vector<ListeningPort> &closed, base::Instant now);
  bool may_report(std::uint16_t port, base::Instant now);
  void continue_series(const std::string &script, Series &series, base::Instant now) const;
  void continue_recoveries(base::Instant now);
  bool serve(const Request &request, base::Instant now) const;

  base::Duration grace_;
  EarlyCallbacks callbacks_;
  std::optional<base::Instant> input_at_;
  bool masters_outdated_ = false;
  bool tracks_scripts_ = false;
  /// The masters that track a script.
  std::set<std::string> masters_;
  /// Their scripts, each with the first master that tracks it.
  std::map<std::string, std::string> scripts_;
  std::optional<PortWatch> ports_;
  SettlingTime settling_;
  /// The last series of each script.
  std::map<std::string, Series> series_;
  std::vector<Recovery> recoveries_;
  std::map<std::uint16_t, base::Instant> reported_;
  /// The backups that wait for their scripts.
  std::vector<Request> backups_;
  /// Until then their scripts do not run.
  std::optional<base::Instant> restart_end_;
};

}  // namespace sempervivum::vrrp
