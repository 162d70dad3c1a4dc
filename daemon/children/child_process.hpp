/// The code that all child processes share: signals, the channel to the parent, and shutdown.
///
/// ChildProcess starts an `Engine`, passes reloads to it, and stops it on SIGTERM or when the parent has gone. In a
/// handover the process outlives its parent, and exits when the successor has taken over.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/descriptor.hpp"
#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "base/problem.hpp"
#include "daemon/api/page.hpp"
#include "daemon/children/child_role.hpp"
#include "daemon/children/session_feed.hpp"
#include "daemon/config/configuration.hpp"
#include "daemon/dump/dump.hpp"
#include "daemon/host/pid_file.hpp"
#include "daemon/host/process_tuning.hpp"
#include "daemon/ipc/command.hpp"
#include "daemon/ipc/control_channel.hpp"
#include "daemon/ipc/events.hpp"
#include "daemon/ipc/handover.hpp"
#include "daemon/ipc/report.hpp"
#include "daemon/options/options.hpp"
#include "daemon/scripts/script_runner.hpp"
#include "event/message_queue.hpp"
#include "event/notify_scripts.hpp"
#include "event/signals.hpp"

namespace sempervivum::daemon {

/// Receives a status report as JSON, or an empty string if there is none. It is called once, from any thread.
using ReportCallback = std::function<void(std::string json)>;

/// The callbacks through which an engine reaches the parent and its own predecessor.
struct ParentCallbacks {
  /// Sends a one-line status summary whenever it changes.
  std::function<void(const std::string &line)> show_status;
  /// Sends a state change of a BFD session.
  std::function<void(const SessionReport &report)> report_session;
  /// Sends the holds and the maintenance, which the parent stores (api/override_files.hpp).
  std::function<void(const std::string &overrides)> store_overrides;
  /// Sends the text of a dump, for a process that may not write the file itself.
  std::function<void(std::string text)> write_dump;
  /// Sends events for the history.
  EventSender::Send send_events;
  /// Sends the event history that a predecessor has handed over.
  std::function<void(std::string lines)> inherit_events;
  /// Reports that each instance is master or knows one.
  std::function<void()> report_ready;
  /// Reports that the first run of a track script has ended.
  std::function<void()> report_first_result;
  /// Connects to a process that waits for a handover. It blocks, and fails only for a shortage.
  std::function<HandoverClient::Found()> find_predecessor;
};

struct StartFailure {
  /// The exit status of the process.
  int status;
  /// The lines for the log, and for whoever has started the daemon.
  std::vector<std::string> lines;
};
using EngineStart = std::expected<void, StartFailure>;

/// Returns the failure whose line is "Cannot run: REASON".
EngineStart cannot_run(int status, std::string_view reason);

class Engine {
 public:
  Engine() = default;
  Engine(const Engine &) = delete;
  Engine &operator=(const Engine &) = delete;
  virtual ~Engine() = default;

  /// Starts the engine. The process exits after a failure.
  virtual EngineStart start(const Configuration &configuration, ParentCallbacks parent) = 0;
  /// Changes to a new configuration that the parent has accepted.
  virtual std::expected<void, std::string> reload(const Configuration &configuration) = 0;
  /// Calls `done`, at once or from the loop, when the latest configuration is in force. It may be dropped at a stop.
  virtual void when_applied(const std::function<void()> &done) { done(); }
  /// Is called when DNS lookups have updated `configuration.names`.
  virtual void update_names(const Configuration &configuration) { std::ignore = configuration; }
  /// Handles a state change of a BFD session.
  virtual void on_bfd_report(const SessionReport &report) { std::ignore = report; }
  /// Stops the engine. `done` is called from the event loop once all pending output has been sent.
  virtual void stop(std::function<void()> done) = 0;
  /// Calls `done`, at once or from the loop, when hand_over() would leave nothing half done.
  virtual void prepare_hand_over(const std::function<void()> &done) { done(); }
  /// Returns the state that the successor needs, or an empty string if there is none. The engine changes nothing
  /// afterwards.
  virtual std::string hand_over() { return {}; }
  /// Returns null for a process that runs no notify scripts.
  virtual event::NotifyScripts *notify_scripts() { return nullptr; }
  /// Returns the events that the parent has not got (EventSender::unsent_lines()).
  virtual std::string unsent_events() const { return {}; }
  /// Makes the report of this kind. The event loop only copies data; another thread does the rest.
  virtual void report(ReportKind, const ReportCallback &to) { to({}); }
  /// Adds what the process has failed to do on the host, for `health`.
  virtual void add_problems(base::Problems &) const {}
  /// Executes a command from the control socket (ipc/command.hpp).
  virtual void execute(const ControlCommand &command, const ReplyCallback &answer) {
    answer({404, "this process cannot do " + command.path + "\n"});
  }
  /// Is called when a reload has left this process nothing to do, before the stop that follows.
  virtual void decommission() {}
  /// Is called when the process begins to wait for a handover.
  virtual void await_successor() {}
  /// Starts no more track scripts, and keeps their results.
  virtual void stop_track_scripts() {}
  /// Handles a dump signal. An engine ignores the kinds that it does not support.
  virtual void dump(DumpKind) {}
};

class ChildProcess {
 public:
  ChildProcess(boost::asio::io_context &io, base::Log log, ChildRole role, Engine &engine, ScriptRunner &runner,
               PidFile &pid_file, const Options &options);

  /// Starts the engine, and runs the event loop until the process stops.
  EngineStart run();

 private:
  void on_signal(const signalfd_siginfo &info);
  void on_parent_gone();
  void on_message(ControlMessage message);
  ParentCallbacks parent_callbacks();
  HandoverClient::Found find_predecessor();
  void publish(const SessionReport &report);
  void reload(ControlMessage message);
  void reload(std::string snapshot, const DnsResults &names, std::function<void(const std::string &refusal)> done);
  void update_names(const std::string &text);
  void report(ReportKind kind);
  void wait_for_reports();
  void execute(const ControlMessage &message);
  void decommission();
  void hand_over(const HandOver &terms, base::UniqueFd service_socket);
  void on_unclaimed(const std::string &pid_path, base::Duration delay);
  void release_table(const std::string &pid_path);
  void clean_up_after_checkers_crash();
  void apply_global_settings();
  void stop();
  void end_notify_waits();
  void report_awaited_script();
  HandoverServer::Callbacks handover_callbacks(base::Duration delay);

  boost::asio::io_context &io_;
  base::Log log_;
  ChildKind kind_;
  ProcessTuner tuner_{log_};
  std::shared_ptr<Configuration> configuration_;
  Engine &engine_;
  ScriptRunner &runner_;
  PidFile &pid_file_;
  const Options &options_;
  bool stopping_ = false;
  /// systemd stops or restarts the daemon, so no check script has to survive this process.
  bool ends_checks_ = false;
  event::SignalWatcher signals_;
  ControlChannel channel_;
  /// The BFD process publishes, and the others subscribe.
  std::optional<SessionPublisher> to_vrrp_;
  std::optional<SessionPublisher> to_checkers_;
  std::optional<SessionSubscriber> from_bfd_;
  /// The finished reports. Their thread may outlive this object.
  std::shared_ptr<event::MessageQueue<Report>> reports_ = std::make_shared<event::MessageQueue<Report>>();
  base::Descriptor reports_ready_{io_, reports_->descriptor()};
  std::unique_ptr<HandoverServer> handover_server_;
  /// The events of a stopping parent, for the successor.
  std::string event_history_;
  boost::asio::steady_timer release_timer_{io_};
  boost::asio::steady_timer awaited_script_timer_{io_};
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
