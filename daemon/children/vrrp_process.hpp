/// The VRRP engine as a child process runs it: daemon::Engine over vrrp::Engine.
///
/// start() opens sockets and refuses, with one clear line, what cannot run here:
/// missing capabilities (exit_permission), an interface that does not exist while
/// dynamic_interfaces is not set (exit_config). reload() refuses the latter too,
/// and the running configuration stays. An interface that was there once is no reason:
/// it may come back.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <memory>
#include <set>
#include <string>

#include "base/log.hpp"
#include "base/script.hpp"
#include "daemon/children/child_process.hpp"
#include "daemon/children/sync_daemon.hpp"
#include "daemon/children/vrrp_observer.hpp"
#include "daemon/children/vrrp_reporter.hpp"
#include "daemon/host/process_tuning.hpp"
#include "daemon/ipc/handover.hpp"
#include "daemon/notify/messenger.hpp"
#include "daemon/options/options.hpp"
#include "vrrp/engine.hpp"

namespace sempervivum::daemon {

class VrrpProcess final : public Engine {
 public:
  /// The messenger is set up from the configuration, and goes to vrrp::Engine, as does the
  /// socket for `process_events`, which outlives us.
  VrrpProcess(boost::asio::io_context &io, base::Log log, base::ScriptRunner &runner, Messenger &messenger,
              const Options &options, base::Fd process_events = {});

  int start(const Configuration &configuration, ParentLine parent) override;
  base::Expected<void, std::string> reload(const Configuration &configuration) override;
  void learn_names(const Configuration &configuration) override;
  void hear(const SessionReport &report) override;
  void stop(std::function<void()> done) override;
  void obey(const ControlOrder &order, const AnswerTo &answer) override;
  std::string hand_over() override;
  void report(const std::string &what, const ReportTo &to) override;
  void dump(DumpKind kind) override;

  /// What it has to run.
  static vrrp::Plan plan(const Configuration &configuration);

 private:
  VrrpObserver::Handlers observer_handlers();
  void answer(BusRequest request);
  void trim_heap_later();
  void know_sessions(const Configuration &configuration);
  std::optional<vrrp::HandoverState> inherit();
  static vrrp::StandingOrders known_orders(const Configuration &configuration);
  std::string dump_text(DumpKind kind) const;
  void log_configuration() const;
  void set_up_messenger(const Configuration &configuration);
  void set_up_sync(const Configuration &configuration);
  /// "interface eth7 of VI_1 does not exist", or nothing.
  std::string unrunnable(const parser::Config &config) const;
  vrrp::Hold hold_under(const parser::Config &config) const;
  void know_interfaces(const parser::Config &config);

  boost::asio::io_context &io_;
  base::Log log_;
  base::ScriptRunner &runner_;
  Messenger &messenger_;
  const Options &options_;
  base::Fd process_events_;
  EventSender events_{io_};
  VrrpObserver observer_{io_, log_, options_, observer_handlers()};
  std::optional<AutoPriority> auto_priority_;
  /// Until the engine has started: the process it takes over from.
  std::optional<HandoverClient> handover_client_;
  SyncDaemon sync_{io_, log_, ChildKind::vrrp, options_};
  std::unique_ptr<vrrp::Engine> engine_;
  /// Of the instances that run, or ran before this process.
  std::set<std::string> interfaces_;
  vrrp::Hold hold_ = vrrp::Hold::never;
  /// The child process keeps it as long as it is the one that runs.
  const Configuration *configuration_ = nullptr;
  std::optional<vrrp::IndexedConfig> indexed_config_;
  DumpWriter dumps_{io_, log_};
  VrrpReporter reporter_{io_, [this] { return engine_->view(*indexed_config_); }};
  boost::asio::steady_timer rest_{io_};
};

}  // namespace sempervivum::daemon
