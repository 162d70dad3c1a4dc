/// The VRRP child process: adapts vrrp::Engine to daemon::Engine.
///
/// start() opens the sockets. It fails if capabilities are missing (exit_permission), or if an
/// interface does not exist and dynamic_interfaces is not set (exit_config). reload() refuses a missing interface too,
/// and keeps the running configuration. An interface that existed earlier is accepted, because it may return.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <expected>
#include <functional>
#include <memory>
#include <set>
#include <string>

#include "base/log.hpp"
#include "daemon/children/child_process.hpp"
#include "daemon/children/override_relay.hpp"
#include "daemon/children/script_trials.hpp"
#include "daemon/children/sync_daemon.hpp"
#include "daemon/children/vrrp_observer.hpp"
#include "daemon/children/vrrp_reporter.hpp"
#include "daemon/host/process_tuning.hpp"
#include "daemon/ipc/handover.hpp"
#include "daemon/notify/messenger.hpp"
#include "daemon/options/options.hpp"
#include "event/once_per_turn.hpp"
#include "vrrp/engine/engine.hpp"

namespace sempervivum::daemon {

/// The descriptors for vrrp::Engine::Options. They must outlive the VrrpProcess.
struct VrrpDescriptors {
  base::Fd process_events;
  base::Fd lease;
};

/// Returns why the configuration cannot run, such as "interface eth7 of VI_1 does not exist", or an empty string. The
/// `known` interfaces have existed before, and may return.
std::string why_unrunnable(const parser::Config &config, const std::set<std::string> &known = {});

class VrrpProcess final : public Engine {
 public:
  /// This class configures `messenger`, and passes it to vrrp::Engine.
  VrrpProcess(boost::asio::io_context &io, base::Log log, ScriptRunner &runner, Messenger &messenger,
              const Options &options, VrrpDescriptors descriptors);

  EngineStart start(const Configuration &configuration, ParentCallbacks parent) override;
  std::expected<void, std::string> reload(const Configuration &configuration) override;
  void when_applied(const std::function<void()> &done) override;
  void update_names(const Configuration &configuration) override;
  void on_bfd_report(const SessionReport &report) override;
  void stop(std::function<void()> done) override;
  void execute(const ControlCommand &command, const ReplyCallback &answer) override;
  void await_successor() override;
  std::string hand_over() override;
  event::NotifyScripts *notify_scripts() override { return engine_ ? &engine_->notify_scripts() : nullptr; }
  std::string unsent_events() const override { return events_.unsent_lines(); }
  void report(ReportKind kind, const ReportCallback &to) override;
  void add_problems(base::Problems &problems) const override;
  void stop_track_scripts() override { engine_->script_monitor().stop(); }
  void dump(DumpKind kind) override;

  /// Builds the plan that the VRRP process runs for this configuration.
  static vrrp::Plan plan(const Configuration &configuration);

 private:
  VrrpObserver::Callbacks observer_callbacks();
  void answer(BusRequest request);
  void trim_heap_later();
  void begin_handover(HandoverClient client, const Configuration &configuration);
  vrrp::Engine::Options engine_options(const Configuration &configuration, const ParentCallbacks &parent);
  void on_applied();
  void report_if_ready();
  void apply_known_sessions(const Configuration &configuration);
  std::optional<vrrp::HandoverState> inherit(const std::function<void(std::string lines)> &inherit_events);
  vrrp::InstanceOverrides known_overrides(const Configuration &configuration, const ParentCallbacks &parent) const;
  std::string dump_text(DumpKind kind) const;
  void log_configuration() const;
  void set_up_messenger(const Configuration &configuration);
  void set_up_sync(const Configuration &configuration);
  vrrp::StopPolicy stop_policy(const parser::Config &config) const;
  void remember_interfaces(const parser::Config &config);

  boost::asio::io_context &io_;
  base::Log log_;
  ScriptRunner &runner_;
  Messenger &messenger_;
  const Options &options_;
  VrrpDescriptors descriptors_;
  /// It is empty once it has been called.
  std::function<void()> report_ready_;
  EventSender events_{io_};
  VrrpObserver observer_{io_, log_, options_, observer_callbacks()};
  std::optional<AutoPriority> auto_priority_;
  /// The connection to the predecessor, until the engine has started.
  std::optional<HandoverClient> handover_client_;
  std::optional<OverrideRelay> override_relay_;
  SyncDaemon sync_{io_, log_, ChildKind::vrrp, options_};
  std::unique_ptr<vrrp::Engine> engine_;
  /// The interfaces of the instances that run now, or that ran in an earlier VRRP process.
  std::set<std::string> interfaces_;
  vrrp::StopPolicy stop_policy_ = vrrp::StopPolicy::off;
  /// ChildProcess owns it, and keeps it for as long as it is the running configuration.
  const Configuration *configuration_ = nullptr;
  std::optional<vrrp::IndexedConfig> indexed_config_;
  ScriptTrials trials_{io_, runner_};
  DumpWriter dumps_{io_, log_};
  VrrpReporter reporter_{io_, [this] { return engine_->view(*indexed_config_); }};
  boost::asio::steady_timer trim_timer_{io_};
  /// The engine must not be asked from within its own callbacks.
  event::OncePerTurn readiness_check_{io_, [this] { report_if_ready(); }};
};

}  // namespace sempervivum::daemon
