/// Runs the virtual servers and their checks, and maintains the kernel's IPVS table.
///
/// start() assumes that servers already in the table are up, adds the configured ones and starts the checks. reload()
/// keeps the state of every server and changes only the entries in which the two plans differ, so that the changes of
/// other programs stay. stop() sends the notifications and removes our services.
///
/// Thread: that of the io_context. It blocks only to read the IPVS table.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <expected>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "base/messenger.hpp"
#include "base/problem.hpp"
#include "base/retry.hpp"
#include "base/script.hpp"
#include "checkers/engine/checker.hpp"
#include "checkers/plan/server_choice.hpp"
#include "checkers/plan/succession.hpp"
#include "checkers/probes/page_fetcher.hpp"
#include "checkers/probes/ping_probe.hpp"
#include "checkers/service/server_overrides.hpp"
#include "checkers/service/status.hpp"
#include "checkers/service/virtual_server.hpp"
#include "checkers/table/ipvs_updater.hpp"
#include "event/notify_scripts.hpp"
#include "event/tracked_files.hpp"
#include "netlink/monitor.hpp"

namespace sempervivum::checkers {

struct CheckLocation;

class Engine {
 public:
  struct Options {
    /// Option -I: leave the table unchanged at stop.
    bool keep_table_at_stop = false;
    /// The option --notify-wait.
    std::optional<base::Duration> notify_wait{};
    /// False if the daemon ran before this process, so that the tracked files are in use.
    bool initialises_files = true;
  };
  struct Dependencies {
    boost::asio::io_context &loop;
    base::Log log;
    base::ScriptRunner &runner;
    base::Messenger &messenger;
    /// The engine configures it.
    PageFetcher &pages;
    /// May be empty.
    std::function<void(const ReportStateChange &)> report_state_change;
    /// Called when a check goes up or down; may be empty.
    std::function<void(const CheckLocation &, const ProbeReport &)> on_check_changed = {};
    /// Called when a notify script of a real or virtual server has failed; may be empty.
    std::function<void(const std::string &subject, const std::string &text)> on_script_failed = {};
  };

  struct OverrideResult {
    ServerIndex location;
    /// False if the server was already in that state.
    bool changed = false;
  };
  /// Why a command was rejected.
  struct Refusal {
    /// True if the names do not identify a server; false if the command would harm the service.
    bool unknown = false;
    std::string why;
  };

  /// Fails with ENOENT if the kernel has no ip_vs.
  static base::SystemResult<std::unique_ptr<Engine>> open(const Dependencies &dependencies, const Options &options);
  Engine(const Engine &) = delete;
  Engine &operator=(const Engine &) = delete;
  ~Engine();

  /// Makes start() remove those of the services that its plan lacks.
  void inherit_services(std::set<netlink::IpvsServiceKey> keys) { table_.mark_as_ours(std::move(keys)); }
  /// The same for the services that a process with this plan may have had.
  void inherit_services(const Plan &former) { inherit_services(services_of(former, table_.table_at_start())); }
  /// `inherited` is the state of a predecessor with the same plan. With it, nothing is flushed and no script runs.
  void start(Plan plan, const std::optional<HandoverState> &inherited);
  void reload(Plan plan);
  void stop(std::function<void()> done);
  /// Calls `done` once the changes of start() or reload() are in the kernel's table.
  void when_settled(std::function<void()> done);

  /// Stops all checks and leaves the table unchanged. Call it from when_settled().
  HandoverState hand_over();

  Status status() const;
  std::shared_ptr<OwnChanges> record_changes() { return table_.record_changes(); }
  Details details() const;
  /// Adds the changes of the IPVS table, the tracked files and the SSL files that are being retried, and the checks
  /// that wait for resources. Checks with the same kind and cause share one problem.
  void add_problems(base::Problems &problems) const;
  event::NotifyScripts &notify_scripts() { return scripts_; }
  /// Sets the weight of a server until the next reload. The indices are those of the plan.
  void set_weight(std::size_t service, std::size_t server, std::int32_t weight);

  /// Restores the stored overrides. Call it before start().
  void set_stored_overrides(RealServerOverrides overrides) { overrides_ = std::move(overrides); }
  const RealServerOverrides &overrides() const { return overrides_; }
  /// While a reload may be undone, the overrides of the servers that it removes are kept.
  void set_on_trial(bool is_on_trial) {
    is_on_trial_ = is_on_trial;
    if (!is_on_trial) overrides_.keep_only(*plan_);
  }
  /// Executes an operator's command for a real server. With `forced` it does so even if the quorum is lost or
  /// clients are refused. The command also undoes what another program has done to that server.
  std::expected<OverrideResult, Refusal> execute(const RealServerOverride &requested, bool forced);

  /// Records the state of a BFD session. It may be called before start().
  void on_bfd_state(std::string_view session, bool up);

 private:
  struct Service;

  Engine(const Dependencies &dependencies, const Options &options, netlink::IpvsTable table,
         netlink::IpvsTableState ipvs_table);

  void start_cold();
  std::unique_ptr<Service> make_service(const std::shared_ptr<const Plan> &plan, std::size_t index);
  /// `before` has the predecessor of each service after a reload, or nullptr.
  void start_checks(const std::vector<Service *> &before);
  void start_checks(Service &service, Service *before);
  void continue_check(Service &service, CheckId id, std::unique_ptr<Checker> unchanged);
  /// `edited` is the checker of this check before a reload has edited it, or nullptr.
  void start_check(Service &service, CheckId id, const Checker *edited);
  base::Duration first_delay(const CheckPlan &plan, const Assumption &assumed);
  void preset_verdicts(VirtualServer &virtual_server) const;
  void apply_known_verdicts();
  void apply_session(std::string_view session, bool up);
  FileEffect effect_of(const FileProbe &probe) const;
  void on_file_changed(const std::string &name);
  void follow_addresses();
  void review_local_addresses();
  void review_local_addresses(Service &service);
  base::Duration random_delay(base::Duration limit);

  void on_result(Service &service, CheckId id, const ProbeReport &report);
  void set_contribution(Service &service, CheckId id, const Contribution &contribution);
  void change(Service &service, CheckId id, bool up);
  void apply_effects(const Effects &effects);
  event::NotifyFailures::Callbacks notify_callbacks();
  void mark(Service &service);
  void update_marked();
  void enforce_server(const Service &service, std::size_t server);
  void arm_drain_timer();
  void remove_drained();
  /// Starts a new service, whose servers may be in `table` already.
  void begin(VirtualServer &virtual_server, const netlink::IpvsTableState &table, Effects &effects);
  bool restore(Service &service, const SavedService &state);
  bool is_settled(const Service &service) const;
  void restore_settings(const HandoverState &state);
  /// Stops all checks.
  void halt();
  void restore_overrides(VirtualServer &virtual_server) const;
  void share_entries();
  netlink::IpvsTableState desired_table() const;
  void apply_settings(const Plan &plan);
  void load_tls_files();
  void retry_tls_files();
  void repeat_untried_checks();
  void update_ping_permission();
  void report_setup_failure(const std::string &text, bool repeats);
  void repeat_setup();

  /// The checks start once the table is filled.
  enum class Stage : std::uint8_t { filling, checking, stopped };

  Dependencies dependencies_;
  Options options_;
  Stage stage_ = Stage::filling;
  TlsFiles tls_files_;
  ProbeTools tools_;
  IpvsUpdater table_;
  event::NotifyScripts scripts_;
  event::TrackedFiles files_;
  /// Only for ha_suspend.
  std::optional<netlink::Monitor> host_;
  netlink::Subscription host_changes_;
  std::optional<PingPermission> may_ping_;
  std::shared_ptr<const Plan> plan_;
  RealServerOverrides overrides_;
  bool is_on_trial_ = false;
  /// Whether each BFD session is up.
  std::map<std::string, bool, std::less<>> sessions_;
  std::vector<std::unique_ptr<Service>> services_;
  /// The services with pending table changes, by their index in the configuration.
  std::map<std::size_t, Service *> marked_;
  boost::asio::steady_timer drained_;
  /// Repeats the reading of the SSL files, and after a shortage the setup of the ping permission and `host_`.
  base::Retry setup_retry_{dependencies_.loop, [this] { repeat_setup(); }};
  /// The failures of that setup that were logged since the last reload.
  std::set<std::string> setup_errors_;
  /// The number of checks that the last reload has edited.
  int edited_checks_ = 0;
  std::minstd_rand random_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::checkers
