/// The checker child process: adapts checkers::Engine to daemon::Engine.
///
/// start() loads the ip_vs module if necessary, and fails if IPVS is not available.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/log.hpp"
#include "base/retry.hpp"
#include "base/script.hpp"
#include "checkers/engine/engine.hpp"
#include "daemon/children/checkers_observer.hpp"
#include "daemon/children/checkers_reporter.hpp"
#include "daemon/children/child_process.hpp"
#include "daemon/children/group_marker.hpp"
#include "daemon/children/server_commands.hpp"
#include "daemon/children/sync_daemon.hpp"
#include "daemon/fetch/fetcher.hpp"
#include "daemon/notify/messenger.hpp"
#include "daemon/options/options.hpp"
#include "daemon/scripts/probation_runner.hpp"

namespace sempervivum::daemon {

/// Builds the plan that the checker process runs for this configuration.
checkers::Plan checkers_plan(const Configuration &configuration,
                             checkers::Marking marking = checkers::Marking::as_configured);

class CheckersProcess final : public Engine {
 public:
  /// This class configures `messenger`. The start removes the services that only `crashed_with` has.
  CheckersProcess(boost::asio::io_context &io, base::Log log, base::ScriptRunner &runner, Messenger &messenger,
                  const Options &options, const ConfigurationSet &crashed_with);

  EngineStart start(const Configuration &configuration, ParentCallbacks parent) override;
  std::expected<void, std::string> reload(const Configuration &configuration) override;
  void when_applied(const std::function<void()> &done) override { engine_->when_settled(done); }
  void update_names(const Configuration &configuration) override;
  void on_bfd_report(const SessionReport &report) override;
  void stop(std::function<void()> done) override;
  void await_successor() override { messenger_.await_successor(); }
  void prepare_hand_over(const std::function<void()> &done) override;
  std::string hand_over() override;
  event::NotifyScripts *notify_scripts() override { return engine_ ? &engine_->notify_scripts() : nullptr; }
  std::string unsent_events() const override { return events_.unsent_lines(); }
  void add_problems(base::Problems &problems) const override;
  void dump(DumpKind kind) override;
  void report(ReportKind kind, const ReportCallback &to) override;
  void execute(const ControlCommand &command, const ReplyCallback &answer) override;

 private:
  base::SystemResult<std::unique_ptr<checkers::Engine>> open(const Configuration &configuration);
  std::optional<checkers::HandoverState> take_over(HandoverClient &client, const Configuration &configuration);
  void apply_configuration(const Configuration &configuration);
  void on_state_change(const checkers::ReportStateChange &change);
  void on_check_changed(const checkers::CheckLocation &location, const checkers::ProbeReport &report);
  std::string dump_text() const;
  void log_configuration() const;
  void trim_heap_later();
  void save_overrides();
  checkers::Plan plan_without_marks() const;
  void run_without_marks();

  boost::asio::io_context &io_;
  base::Log log_;
  ProbationRunner runner_;
  Messenger &messenger_;
  const Options &options_;
  std::vector<checkers::Plan> former_plans_;
  boost::asio::steady_timer trim_timer_;
  EventSender events_{io_};
  CheckersObserver observer_;
  CheckersReporter reporter_;
  SyncDaemon sync_{io_, log_, ChildKind::checkers, options_};
  GroupMarker marker_{io_, log_, [this] { run_without_marks(); }};
  Fetcher fetcher_{io_, log_};
  DumpWriter dumps_{io_, log_};
  ServerOverridesFile overrides_file_;
  base::Retry save_retry_{io_, [this] { save_overrides(); }};
  /// ChildProcess owns it, and keeps it for as long as it is the running configuration.
  const Configuration *configuration_ = nullptr;
  std::unique_ptr<checkers::Engine> engine_;
};

}  // namespace sempervivum::daemon
