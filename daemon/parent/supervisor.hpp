/// The main loop of the parent process. It handles signals, decides what happens when a child dies, and connects
/// Children, Reload and OperatorApi.
///
/// Under a service manager's watchdog the parent reports three times per watchdog period that it is alive, and asks
/// the children as often. A child that does not answer for a whole period is killed and restarted.
///
/// The parent is the subreaper of processes that scripts leave behind. It reaps them, but never waits for them or
/// kills them.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <memory>
#include <variant>

#include "daemon/host/service_manager.hpp"
#include "daemon/parent/children.hpp"
#include "daemon/parent/operator_api.hpp"
#include "daemon/parent/reload.hpp"
#include "event/signals.hpp"

namespace sempervivum::daemon {

/// The parent's exit status or, in a forked child, that child's role.
using Outcome = std::variant<int, ChildRole>;

class Supervisor {
 public:
  /// Writes keepalived_parent.data.
  using Dump = std::function<void(const Configuration &)>;

  Supervisor(const Options &options, OperatorSockets sockets, base::Log log, const ServiceManager &manager,
             std::shared_ptr<Configuration> configuration, Reload::Load load, Dump dump, OperatorApi::Preview preview);

  Outcome run();
  /// Returns the configuration of the last accepted reload, or else that of the start.
  const Configuration &running() const { return configurations_.running(); }

 private:
  void start_children();
  void on_configuration_settled();
  void announce_start();
  void on_signal(const signalfd_siginfo &info);
  void reap();
  void on_death(Child &child, int wait_status);
  void on_message(Child &child, ControlMessage message);
  void forward_bfd_report(const ControlMessage &message);
  void watchdog_tick();
  void stop(int status);
  void exit_if_alone();

  const Options &options_;
  ReloadTranscript transcript_;
  base::Log log_;
  const ServiceManager &manager_;
  Configurations configurations_;
  Dump dump_;

  boost::asio::io_context io_{1};
  event::SignalWatcher signals_;
  Children children_;
  Reload reload_;
  OperatorApi operators_;
  boost::asio::steady_timer watchdog_timer_{io_};
  boost::asio::steady_timer trim_timer_{io_};

  bool announced_ = false;
  int status_ = 0;
  /// Reaches end of file when the service is stopped, but not when it is restarted. It is open only with --handover.
  base::UniqueFd service_socket_;
  /// The states of the BFD sessions, for children that are started later.
  KnownSessions sessions_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
