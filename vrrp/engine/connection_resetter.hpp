/// Resets the TCP connections that moved VIPs have left on this host, so that their clients reconnect to the new
/// master.
///
/// driver/reset_tracker.hpp decides when, and kernel/connection_sweep.hpp does the work. All instances that are due
/// share one round: one sweep, and one change of the ARP sysctls. A failure never affects the move, and is logged once.
/// A round that fails for a shortage is repeated.
///
/// Thread: the protocol thread. Each step of a sweep runs in a thread that ends with it.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "base/retry.hpp"
#include "event/timers.hpp"
#include "vrrp/driver/command_executor.hpp"
#include "vrrp/driver/ssh_login.hpp"
#include "vrrp/engine/instance.hpp"
#include "vrrp/kernel/interface_settings.hpp"

namespace sempervivum::vrrp {

class ConnectionResetter {
 public:
  /// All members must outlive the ConnectionResetter.
  struct Dependencies {
    boost::asio::io_context &io;
    const Instance::Dependencies &shared;
    const std::vector<std::unique_ptr<Instance>> &instances;
    const std::vector<VirtualLinkPlan> &links;
    InterfaceSettings &settings;
  };

  explicit ConnectionResetter(const Dependencies &dependencies);
  ~ConnectionResetter();

  /// The instance's ResetTracker has changed. It must be called before a new master sets its VIPs.
  void on_change(const Instance &instance);
  /// Returns a callback that waits for the resets of the moved instances, and passes their numbers on to `done`.
  CommandExecutor::Done with_resets(CommandExecutor::Done done);
  /// Exempts the logins from resets, because ending one would kill the commands that follow the operator's.
  void exempt(const std::vector<SshLogin> &logins);
  /// Calls `then` when no reset is due or running, or at once if there is none. After a second it aborts
  /// the resets, so that a stop can clean up before the parent kills the process.
  void when_idle(std::function<void()> then);
  bool is_running() const { return round_ != nullptr; }
  /// Before a handover: stops the round, removes its routes, restores the sysctls, and answers the waiting commands.
  void abort();

 private:
  struct Round;
  struct Answer {
    std::vector<Outcome> outcomes;
    CommandExecutor::Done done;
  };

  void schedule_check(base::Instant time);
  void check(base::Instant now);
  void begin(const std::vector<Instance *> &due);
  void run_step(std::function<base::SystemResult<void>()> step, void (ConnectionResetter::*then)());
  void find_connections();
  void end_connections();
  void finish();
  void stop_waiting();
  void close_round();
  void log_ended(const std::string &instance, const base::IpAddress &vip, const base::IpAddress &successor,
                 const EndedConnections &ended) const;
  void send_answers(bool wait);
  void warn_once(const std::string &line);

  Dependencies dependencies_;
  event::Alarm alarm_;
  event::Alarm idle_timeout_;
  std::optional<base::Instant> armed_for_;
  std::unique_ptr<Round> round_;
  std::vector<Answer> answers_;
  /// They outlast their commands, because after a forced one the successor may appear much later.
  std::vector<SshLogin> logins_;
  std::function<void()> on_idle_;
  std::set<std::string> warnings_;
  base::Retry retry_;
};

}  // namespace sempervivum::vrrp
