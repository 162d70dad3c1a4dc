/// What every child process has: its signals, its line to the parent, its end.
///
/// The protocol engine of a child is handed in as an `Engine`; the process starts
/// it, hands it reloads, and stops it on SIGTERM or when the parent is gone; or, when
/// the parent leaves it behind for a successor, when that has come.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <tuple>

#include "base/expected.hpp"
#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "daemon/children/child_role.hpp"
#include "daemon/config/configuration.hpp"
#include "daemon/dump/dump.hpp"
#include "daemon/host/pid_file.hpp"
#include "daemon/host/process_tuning.hpp"
#include "daemon/ipc/control_channel.hpp"
#include "daemon/ipc/events.hpp"
#include "daemon/ipc/handover.hpp"
#include "daemon/ipc/order.hpp"
#include "daemon/options/options.hpp"
#include "event/signals.hpp"

namespace sempervivum::daemon {

/// Takes what operators are to be told, as JSON; empty: nothing. From any thread, once.
using ReportTo = std::function<void(std::string_view json)>;

/// What an engine tells the parent, by the process that runs it.
struct ParentLine {
  /// A line about the state of things, when it changes.
  std::function<void(const std::string &line)> show_status;
  /// What BFD has found out.
  std::function<void(const SessionReport &report)> report_session;
  /// What operators want, to be remembered (api/order_record.hpp).
  std::function<void(const std::string &orders)> keep_orders;
  /// What happens, for operators.
  EventSender::Send send_events;
};

class Engine {
 public:
  Engine() = default;
  Engine(const Engine &) = delete;
  Engine &operator=(const Engine &) = delete;
  virtual ~Engine() = default;

  /// Begins to work. A status other than exit_ok ends the process with it.
  virtual int start(const Configuration &configuration, ParentLine parent) = 0;
  /// Applies the differences to a configuration that was found good.
  virtual base::Expected<void, std::string> reload(const Configuration &configuration) = 0;
  /// Name servers have told something: what it has of `names` is to be read again.
  virtual void learn_names(const Configuration &configuration) { std::ignore = configuration; }
  /// BFD has found something out.
  virtual void hear(const SessionReport &report) { std::ignore = report; }
  /// Ends the work; `done` is called from the loop once everything is out.
  virtual void stop(std::function<void()> done) = 0;
  /// Calls `done`, at once or from the loop, when hand_over() would leave nothing half done.
  virtual void prepare_hand_over(std::function<void()> done) { done(); }
  /// For the process that takes over from this one: what it needs, and from now on
  /// everything stays as it is. Empty: there is nothing to leave.
  virtual std::string hand_over() { return {}; }
  /// Operators ask how it is (`what` is empty), or for the dump of that name. Costs the loop
  /// no more than a copy at a time; the rest is another thread's.
  virtual void report(const std::string &what, const ReportTo &to) {
    std::ignore = what;
    to({});
  }
  /// Root wants something done (ipc/order.hpp).
  virtual void obey(const ControlOrder &order, const AnswerTo &answer) {
    answer({404, "this process cannot do " + order.path + "\n"});
  }
  /// A dump signal; what a process has nothing to say to it ignores.
  /// Called when the parent process has gone, before the stop that follows.
  virtual void lose_parent() {}
  virtual void dump(DumpKind) {}
};

class ChildProcess {
 public:
  ChildProcess(boost::asio::io_context &io, base::Log log, ChildRole role, Engine &engine, PidFile &pid_file,
               const Options &options);

  /// Runs the loop until the end; returns the exit status.
  int run();

 private:
  void on_signal(const signalfd_siginfo &info);
  void on_message(ControlMessage message);
  base::Expected<void, std::string> reload(const ControlMessage &message);
  base::Expected<void, std::string> reload(std::string snapshot, const FoundNames &names);
  void learn_names(const std::string &text);
  void report(const std::string &what);
  void obey(const ControlMessage &message);
  void hand_over(ControlMessage message);
  void on_unclaimed(const std::string &pid_path, base::Duration delay);
  void release_table(const std::string &pid_path);
  void tune();
  void stop();

  boost::asio::io_context &io_;
  base::Log log_;
  ChildKind kind_;
  ProcessTuner tuner_{log_};
  std::shared_ptr<Configuration> configuration_;
  Engine &engine_;
  PidFile &pid_file_;
  const Options &options_;
  bool stopping_ = false;
  event::SignalWatcher signals_;
  ControlChannel channel_;
  std::unique_ptr<HandoverServer> handover_server_;
  boost::asio::steady_timer release_timer_{io_};
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
