/// The main loop of the parent process. It handles signals, decides what happens when a child dies, and connects
/// Children, Reload, ReloadTrial, VipGuard and OperatorApi. No shortage of resources ends the loop.
///
/// Under a service manager, a child that does not answer for 30 s is killed and restarted. If the unit has a watchdog,
/// its period applies instead, and the parent reports three times per period that it is alive.
///
/// The parent is the subreaper of processes that scripts leave behind. It reaps them, but never waits for them or
/// kills them.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "base/retry.hpp"
#include "daemon/host/service_manager.hpp"
#include "daemon/ipc/side_job.hpp"
#include "daemon/log/syslog_sink.hpp"
#include "daemon/parent/bfd_files.hpp"
#include "daemon/parent/children.hpp"
#include "daemon/parent/operator_api.hpp"
#include "daemon/parent/reload.hpp"
#include "daemon/parent/reload_trial.hpp"
#include "daemon/parent/restart_series.hpp"
#include "daemon/parent/service_record.hpp"
#include "daemon/parent/stop_plan.hpp"
#include "daemon/parent/vip_guard.hpp"
#include "event/signals.hpp"

namespace sempervivum::daemon {

/// The parent's exit status or, in a forked child, that child's role.
using ExitStatusOrChildRole = std::variant<int, ChildRole>;

class Supervisor {
 public:
  struct Callbacks {
    /// All children have started, and the sockets are open.
    std::function<void()> started;
    /// A child has ended before that, and the daemon stops with this status. `lines` say why, and have been logged.
    std::function<void(int status, std::string_view lines)> start_failed;
    /// The children have been asked to stop. `sender` has sent the signal, or is 0.
    std::function<void(pid_t sender)> stopping;
  };

  /// `syslog` is null if syslog is disabled. Throws if the event loop or its descriptors cannot be created.
  Supervisor(const Options &options, OperatorSockets sockets, base::Log log, SyslogSink *syslog,
             ServiceManager &manager, std::shared_ptr<Configuration> configuration, Reload::Load load,
             OperatorApi::Preview preview);

  ~Supervisor() { manager_.when_unsent({}); }

  ExitStatusOrChildRole run(Callbacks callbacks);
  boost::asio::io_context &loop() { return io_; }
  /// Returns the configuration of the last accepted reload, or else that of the start.
  const Configuration &running() const { return configurations_.running(); }

 private:
  struct EventLoop : boost::asio::io_context {
    EventLoop();
  };

  VipGuard::Callbacks guard_callbacks();
  Reload::Callbacks reload_callbacks();
  std::optional<ChildRole> run_loop();
  ChildRole with_parent_state(ChildRole role) const;
  void clean_up_after_vrrp_crash();
  void clean_up_after_checkers_crash();
  void dump();
  void take_last_messages(Child &child);
  bool handover_adds_child() const;
  void start_children();
  void on_configuration_settled();
  void on_trial_change(bool is_on_trial);
  void end_overrides_without_checkers();
  void announce_start();
  void on_signal(const signalfd_siginfo &info);
  void reap();
  void on_death(Child &child, int wait_status);
  void on_message(Child &child, ControlMessage message);
  void on_awaits_script(Child &child);
  void on_bfd_report(const ControlMessage &message);
  void watchdog_tick();
  void on_stop_signal(const signalfd_siginfo &info);
  StopFacts stop_facts(StopCause cause, pid_t sender) const;
  /// `sender` has sent the signal. It is 0 if there is no such process in this pid namespace.
  void stop(int status, StopCause cause, pid_t sender = 0);
  void execute_stop(int status, const StopPlan &plan);
  void exit_if_alone();

  const Options &options_;
  bool has_own_pid_file_;
  ReloadTranscript transcript_;
  base::Log log_;
  ServiceManager &manager_;
  Configurations configurations_;

  EventLoop io_;
  std::optional<SyslogPump> syslog_pump_;
  event::SignalWatcher signals_;
  /// The timer of the lease on the VIPs.
  base::UniqueFd lease_;
  Children children_;
  VipGuard guard_;
  Reload reload_;
  ReloadTrial trial_;
  OperatorApi operators_;
  RestartSeries restarts_;
  boost::asio::steady_timer watchdog_timer_{io_};
  boost::asio::steady_timer trim_timer_{io_};

  ServiceRecorder recorder_{io_, log_, options_, manager_.unit(), configurations_};
  BfdFiles bfd_files_{io_, options_, log_, configurations_};
  SideJob dump_job_;
  SideJob overrides_removal_;
  base::Retry manager_retry_{io_, [this] { manager_.flush(); }};
  Callbacks callbacks_;
  /// The lines in which a child has said why it cannot start, until its exit is handled.
  std::map<ChildKind, std::string> start_failures_;
  bool has_checkers_ = false;
  /// The first children have all started, or those of a previous daemon still run.
  bool has_begun_work_ = false;
  /// The other children wait until the VRRP process has started.
  bool starts_vrrp_first_ = false;
  bool announced_ = false;
  int status_ = 0;
  /// Reaches end of file when the service is stopped, but not when it is restarted. It is open only with --handover.
  base::UniqueFd service_socket_;
  /// The states of the BFD sessions, for children that are started later.
  KnownSessions sessions_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
