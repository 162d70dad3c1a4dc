/// The life cycle of one child of the parent.
///
///     Absent, AwaitingRestart, AwaitingResources --on_forked()--> Running --on_exit()--> Absent
///     Absent --restart_later()--> AwaitingRestart                 Running --on_handed_over()--> HandedOver
///     Absent --retry_start()--> AwaitingResources
///
/// A child that is Running has one of these tasks:
///
///     Working --send_reload()--> Reloading --on_reload_answered()--> Working
///     Reloading --postpone_reload()--> ReloadPostponed --send_reload()--> Reloading
///     any --decommission(), hand_over(), expect_stop(), on_awaits_script()--> Exiting
///
/// A state owns its timer, so the timer ends with it. Only the end of the process or its handover ends Exiting. A call
/// that does not apply to the present state does nothing.
///
/// Thread: that of the io_context.
#pragma once

#include <sys/types.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <variant>

#include "base/clock.hpp"
#include "base/fd.hpp"
#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "base/retry.hpp"
#include "base/system_error.hpp"
#include "daemon/children/child_role.hpp"
#include "daemon/config/configuration.hpp"
#include "daemon/ipc/control_channel.hpp"
#include "daemon/ipc/report.hpp"
#include "daemon/options/child.hpp"
#include "daemon/parent/child_supervision.hpp"

namespace sempervivum::daemon {

/// What was known of a child's process when it exited.
struct ExitedProcess {
  pid_t pid = 0;
  base::Duration lifetime{};
  bool had_started = false;
  bool was_decommissioned = false;
};

class Child {
 public:
  struct Callbacks {
    /// The wait for a restart or for resources has ended, and the child is Absent.
    std::function<void()> start;
    std::function<void(ControlMessage)> message;
  };

  Child(ChildKind kind, boost::asio::io_context &io, base::Log log, Callbacks callbacks);

  ChildKind kind() const { return kind_; }
  const ChildTraits &facts() const { return traits(kind_); }
  bool running() const { return process() != nullptr; }
  /// Returns 0 unless it is running.
  pid_t pid() const { return running() ? process()->pid : 0; }
  /// Returns whether it is running, and has reported that its startup is complete.
  bool has_started() const { return running() && process()->has_started; }
  /// Returns whether it has yet to complete its startup, or waits for the resources to begin it.
  bool is_starting() const;
  bool is_decommissioned() const { return exit_reason() == ExitReason::decommissioned; }
  /// Returns whether it has been asked to wait for a successor, and has not confirmed that yet.
  bool is_handing_over() const { return exit_reason() == ExitReason::handover; }
  /// Returns whether it has exited unasked, and no successor has completed its startup yet.
  bool has_died() const { return has_died_; }
  /// Returns the configuration that its latest process was started with or has reloaded since.
  const std::shared_ptr<Configuration> &configuration() const { return configuration_; }
  /// See ChildRole. It is emptied when a successor has completed its startup.
  const ConfigurationSet &crashed_with() const { return crashed_with_; }

  /// Returns null unless it is running.
  ControlChannel *channel() const { return running() ? process()->channel.get() : nullptr; }
  void signal(int number) const;

  // The start and the end of a process.

  void on_forked(pid_t pid, base::UniqueFd control, std::shared_ptr<Configuration> configuration);
  /// The process could not be created. This logs the first such error, and calls retry_start().
  void on_fork_failed(const base::SystemError &error);
  void on_started();
  ExitedProcess on_exit();
  /// The process has crashed, and may have applied its own configuration or `upcoming`.
  void record_crash(const std::shared_ptr<Configuration> &upcoming);
  /// Schedules the next start of the child, after a RespawnDelay.
  void restart_later(const ExitedProcess &exited);
  /// Schedules an early start of the child, because the host lacked resources. The RespawnDelay does not grow.
  void retry_start();

  // Questions to a process that has started.

  /// Asks whether it is alive, and kills it if it has not answered for `limit`. Call it Heartbeat::beats_per_timeout
  /// times in that time.
  void check_heartbeat(base::Duration limit);
  void on_alive();
  /// Asks for a status report, unless a recent request for the same one is unanswered.
  void request_report(ReportKind kind, base::Instant now);
  void on_report(ReportKind kind);

  // A reload.

  /// Kills the process if it does not answer within `limit`.
  void send_reload(ControlMessage reload, base::Duration limit);
  /// Calls `send_again` after `delay`.
  void postpone_reload(base::Duration delay, std::function<void()> send_again);
  /// `applied` is null if the process has refused the configuration.
  void on_reload_answered(std::shared_ptr<Configuration> applied);

  // The ways to end. Each kills a process that remains after `limit`.

  /// The configuration no longer needs the child. A second call does not extend the limit.
  void decommission(base::Duration limit);
  /// The daemon stops, and the caller sends the signal when it is this child's turn.
  void expect_stop(base::Duration limit);
  /// Asks the process to wait for a successor, if it has started and is still needed.
  void hand_over(ControlMessage request, base::Duration limit);
  /// The process is exiting, and waits for a notify script. The limit starts again.
  void on_awaits_script(base::Duration limit);
  void on_handed_over();

 private:
  /// Its destruction cancels the call, even one that is already due.
  struct Timer {
    explicit Timer(boost::asio::io_context &io) : timer{io} {}

    boost::asio::steady_timer timer;
    base::Lifeline lifeline;
  };

  /// `own_accord` means that another process than the parent has told it to stop.
  enum class ExitReason : std::uint8_t { own_accord, decommissioned, daemon_stops, handover };

  struct Working {};
  struct Reloading {
    std::unique_ptr<Timer> answer_round;
  };
  struct ReloadPostponed {
    std::unique_ptr<Timer> send_again;
  };
  struct Exiting {
    ExitReason reason;
    std::unique_ptr<Timer> kill;
  };

  struct Absent {};
  struct AwaitingRestart {
    std::unique_ptr<Timer> restart;
  };
  /// Its timer is `start_retry_`, whose delay must keep growing across processes that fail to start.
  struct AwaitingResources {};
  struct Running {
    pid_t pid;
    base::Instant forked_at;
    std::variant<Working, Reloading, ReloadPostponed, Exiting> task{};
    /// The startup may end during any task.
    bool has_started = false;
    std::unique_ptr<ControlChannel> channel{};
    Heartbeat heartbeat{};
    /// The status reports that have not arrived, with the time of their request.
    std::map<ReportKind, base::Instant> reports_due{};
  };
  struct HandedOver {
    /// The last messages are still on their way in both directions.
    std::unique_ptr<ControlChannel> channel;
  };

  Running *process() { return std::get_if<Running>(&state_); }
  const Running *process() const { return std::get_if<Running>(&state_); }
  std::optional<ExitReason> exit_reason() const;
  std::unique_ptr<Timer> call_after(base::Duration delay, std::function<void()> work) const;
  void end_wait();
  void await_answer(base::Duration limit, int rounds_left);
  void await_exit(ExitReason reason, base::Duration limit);
  void kill_as_hung(base::Duration limit) const;

  ChildKind kind_;
  boost::asio::io_context &io_;
  base::Log log_;
  Callbacks callbacks_;
  std::variant<Absent, AwaitingRestart, AwaitingResources, Running, HandedOver> state_;

  // These outlast a process.
  std::shared_ptr<Configuration> configuration_;
  ConfigurationSet crashed_with_;
  bool has_died_ = false;
  RespawnDelay respawn_delay_;
  base::Retry start_retry_;
};

}  // namespace sempervivum::daemon
