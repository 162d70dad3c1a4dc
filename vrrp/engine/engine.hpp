/// The runtime of the VRRP process: sockets, timers and netlink around the pure core.
///
/// An Engine runs a Plan. It dispatches packets to the instance with their VRID, deadlines to their alarms, and changes
/// of links, addresses and scripts to the instances concerned. Interface changes are collected for one turn of the
/// loop; then the health of each affected instance is evaluated once.
///
/// reload() applies the difference between two plans: instances that stay keep
/// their state, timers, sockets and addresses; reload(the same plan) does nothing.
///
/// The Engine owns its parts by value, and the parts refer to each other. A part is therefore declared after all that
/// it uses, and is destroyed before them. The order has four groups:
///   1. the kernel's interfaces and the timers: monitor_, socket_, timers_, sockets_;
///   2. the services that all instances share, such as reconciler_, pacer_ and notifier_, which
///      instance_dependencies_ refers to; then the trackers;
///   3. instances_, each of which owns its router, its timers and its claim on the reconciler's resources;
///   4. the parts that act on instances: commands_, examiner_, resetter_, groups_, stop_sequence_.
/// An earlier part that needs a later one calls back into the Engine, as through Instance::Listener. An instance and
/// its sync group refer to each other directly.
///
/// Thread: the one that runs the io_context. Only open() blocks: it reads the kernel's links and addresses before the
/// loop runs.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/bfd_event.hpp"
#include "base/log.hpp"
#include "base/messenger.hpp"
#include "base/problem.hpp"
#include "base/script.hpp"
#include "base/system_error.hpp"
#include "event/notify_scripts.hpp"
#include "event/once_per_turn.hpp"
#include "event/timers.hpp"
#include "netlink/local_routes.hpp"
#include "netlink/monitor.hpp"
#include "netlink/socket.hpp"
#include "vrrp/adverts/owner_watch.hpp"
#include "vrrp/adverts/socket_pool.hpp"
#include "vrrp/announce/announce.hpp"
#include "vrrp/announce/announcement_listener.hpp"
#include "vrrp/announce/link_prober.hpp"
#include "vrrp/driver/command_executor.hpp"
#include "vrrp/engine/connection_resetter.hpp"
#include "vrrp/engine/deferred_effects.hpp"
#include "vrrp/engine/dump_view.hpp"
#include "vrrp/engine/examiner.hpp"
#include "vrrp/engine/fault_preview.hpp"
#include "vrrp/engine/group.hpp"
#include "vrrp/engine/handover_state.hpp"
#include "vrrp/engine/instance.hpp"
#include "vrrp/engine/split_brain_repair.hpp"
#include "vrrp/engine/stop_sequence.hpp"
#include "vrrp/guard/lease_holder.hpp"
#include "vrrp/kernel/host_setup.hpp"
#include "vrrp/kernel/nonlocal_bind.hpp"
#include "vrrp/kernel/reconciler.hpp"
#include "vrrp/notify/notifier.hpp"
#include "vrrp/notify/observer.hpp"
#include "vrrp/plan/own_addresses.hpp"
#include "vrrp/plan/plan.hpp"
#include "vrrp/plan/plan_diff.hpp"
#include "vrrp/track/early_runner.hpp"
#include "vrrp/track/interface_facts.hpp"
#include "vrrp/track/script_monitor.hpp"
#include "vrrp/track/trackers.hpp"

namespace sempervivum::vrrp {

class Engine final : private Instance::Listener {
 public:
  struct Options {
    /// -V: leave addresses where they are at stop, and send no resignation.
    bool keep_addresses_at_stop = false;
    /// -a: log every address that is added or removed.
    bool log_addresses = false;
    /// False with --no-examination.
    bool examines_masters = true;
    /// The option --notify-wait.
    std::optional<base::Duration> notify_wait = {};
    /// Called with the lag of each timer that fires more than a millisecond late.
    std::function<void(base::Duration lag)> late = {};
    /// The netlink receive buffers in bytes. Values below our defaults are ignored.
    std::uint32_t command_buffer = 0;
    std::uint32_t monitor_buffer = 0;
    /// The file that stores the original values of the interface sysctls that we change; empty for none.
    std::string saved_settings_file = {};
    /// The socket from ProcessEvents::open_socket(), if any. It must outlive the engine.
    base::Fd process_events = {};
    /// The timer of the lease on the VIPs, if any. It must outlive the engine.
    base::Fd lease = {};
    /// Receives the FIFO lines and the mails.
    base::Messenger &messenger = base::null_messenger();
    /// Receives the events for D-Bus, SNMP and the event history.
    Observer &observer = null_observer();
    /// Called when the number of instances in each state changes.
    StateCounter::Report report = {};
    /// False if the daemon ran before this process, so that the tracked files are in use.
    bool initialises_files = true;
    /// It is empty for a cold start. Otherwise the engine continues the work of a previous process, and calls this once
    /// for the state, when everything is ready to run. Instances without a state start as if a reload had added them.
    std::function<std::optional<HandoverState>()> inherit = {};
    /// Called when the plan of a start or a reload is in force.
    std::function<void()> applied = [] {};
    /// Called for every state change of an instance. It must not call back into the engine.
    StateCounter::Follower follower = {};
    /// The holds and the maintenance from a previous process, and the callback that stores their changes.
    InstanceOverrides overrides = {};
    std::function<void(const InstanceOverrides &overrides)> store_overrides = [](const InstanceOverrides &) {};
  };

  /// Fails without CAP_NET_ADMIN or CAP_NET_RAW (EPERM), or when netlink does.
  static base::SystemResult<std::unique_ptr<Engine>> open(boost::asio::io_context &io, base::Log log,
                                                          base::ScriptRunner &runner, const Options &options);
  Engine(const Engine &) = delete;
  Engine &operator=(const Engine &) = delete;

  /// Each applies the plan once its virtual links exist. A later call replaces a plan that still waits for them, and
  /// stop() drops it.
  void start(Plan plan) { prepare(std::move(plan)); }
  void reload(Plan plan) { prepare(std::move(plan)); }
  /// Calls `done` when the latest plan is in force and the kernel has answered its changes, unless stop() comes first.
  void when_applied(std::function<void()> done);
  event::NotifyScripts &notify_scripts() { return notify_scripts_; }
  /// Returns what the preview of a reload needs to know.
  RunningResults running_results() const;
  /// Returns whether the instances run, and each is master or a backup that knows one.
  bool is_ready() const;
  /// Returns nullptr if no instance has that name.
  const Instance *find(std::string_view instance) const;
  /// Resigns, removes the VIPs and runs the stop scripts. `policy` says if a master keeps them until a peer has them.
  /// `done` is called when the kernel has confirmed and the scripts have ended or have had their time.
  void stop(StopPolicy policy, std::function<void()> done);
  /// Keeps the instances from preempting from now on, because the successor may never come.
  void await_successor();
  /// Returns the state for the successor. Each master first sends an advert, which gives the successor a full master
  /// down interval. The engine must not run afterwards, and its destructor leaves the kernel's state unchanged.
  HandoverState hand_over();
  /// Returns the view for the dumps. `config` is the running configuration.
  DumpView view(const IndexedConfig &config) const;
  /// Adds what the engine has failed to do on the host.
  void add_problems(base::Problems &problems) const;
  /// Returns the vrrp_scripts that run.
  const std::vector<ScriptPlan> &tracked_scripts() const { return plan_.scripts; }
  ScriptMonitor &script_monitor() { return scripts_; }
  /// Returns the recent inputs of the routers.
  std::vector<RecordedRun> recorded_runs() const { return inputs_.runs(); }
  void clear_counters();
  /// Announces an instance's addresses once more if it is master; an unknown one is ignored.
  void announce(std::string_view instance);
  /// Operator commands (driver/command_executor.hpp). unknown() returns a name that does not exist; such a command must
  /// not be executed.
  std::optional<std::string> unknown(const OperatorCommand &command) const { return commands_.unknown(command); }
  void execute(OperatorCommand command, CommandExecutor::Done done);
  void set_on_trial(bool is_on_trial) { commands_.set_on_trial(is_on_trial, base::Clock::now()); }
  /// Handles an event of a BFD session. It may be called before start().
  void report_bfd(const std::string &session, base::BfdEvent event);

 private:
  using Interfaces = std::set<base::InterfaceName>;

  using Instances = std::vector<std::unique_ptr<Instance>>;
  struct Parts {
    netlink::Monitor monitor;
    netlink::Socket socket;
    Announcer announcer;
  };
  Engine(boost::asio::io_context &io, base::Log log, base::ScriptRunner &runner, const Options &options, Parts parts);

  void connect_parts();
  std::unique_ptr<Instance> make_instance(InstancePlan plan);
  void apply_settings(Plan &plan);
  void distribute_plan(const Plan &plan);

  void prepare(Plan plan);
  void apply_prepared();
  void confirm_applied();
  void change_instances(Plan plan);
  std::vector<InstanceIdentity> running_identities() const;
  void stop_removed(const Instances &before, const PlanDiff &difference, base::Instant now);
  std::vector<Instance *> reconfigure_kept(Instances &before, Plan &plan, const PlanDiff &difference,
                                           base::Instant now);
  Interfaces working_interfaces() const;
  void start_added(Plan &plan, const PlanDiff &difference, const Interfaces &working, base::Instant now);
  event::NotifyFailures::Callbacks notify_callbacks();
  bool has_notify_script(const std::string &subject, const base::Command &command) const;
  void repeat_states(const PlanDiff &difference);

  bool watch_trackers(const TrackerPlan &plan);
  void on_interface_change(const netlink::Change &change);
  void on_host_change(const netlink::Change &change);
  bool uses(const netlink::Link &link) const;
  void on_carrier_change(const netlink::Change &change);
  void report_link_wait(const std::string &instance, const std::string &text);
  void handle_interface_changes();
  void poll_faults();
  void on_script_change(const std::string &script);
  void refresh_trackers(TrackKind kind, const std::string &name);
  void apply_binding(Instance &instance);
  void on_unknown_vrid(base::Vrid vrid, const Arrival &arrival) const;
  Health health(Instance &instance, bool is_running);
  void start_instances(Plan plan);
  void start_cold(const Plan &plan, base::Instant now);
  void store_plan(Plan plan);
  void prepare_starts(const std::vector<GroupPlan> &groups, const Interfaces &working, base::Instant now);
  void resume_instances(const HandoverState &handover_state, base::Instant now);
  void check_host_setup();
  std::vector<InstanceDriver *> drivers() const;
  IntendedFaults count_intended_faults() const;
  CommandExecutor::Callbacks command_callbacks();
  EarlyRunner::Dependencies early_runner_dependencies();

  void on_master_stopped() override { stop_sequence_.on_master_stopped(); }
  void on_master_left(const Instance &instance) override { split_brain_repair_.on_master_left(instance); }
  void on_decision() override {
    if (commands_.is_watching()) poll_commands_.ask();
  }
  void on_reset_changed(const Instance &instance) override { resetter_.on_change(instance); }
  void request_scripts(InstanceDriver &instance) override;
  bool notifies_master(InstanceDriver &instance) const override;
  void on_stop_after_stall(Instance &instance) override {
    split_brain_repair_.prompt_after_stall(instance, base::Clock::now());
  }
  void read_link_events() override;
  void refresh(Instance &instance, base::Instant now) override;

  void on_announcement(base::InterfaceIndex link, const base::IpAddress &address, const base::HardwareAddress &sender);
  void on_state_change(std::string_view instance, State state);

  boost::asio::io_context &io_;
  base::Log log_;
  Options options_;
  netlink::Monitor monitor_;
  OwnAddresses own_;
  /// Subscribed first, so that an instance that loses its source address releases its VIPs before the reconciler
  /// restores them.
  netlink::Subscription first_subscription_;
  netlink::Socket socket_;
  event::Timers timers_;
  SocketPool sockets_;
  OwnerWatch owners_;
  AnnouncementListener announcement_listener_;
  DeferredEffects deferred_effects_;
  Reconciler reconciler_;
  HostSetup host_setup_;
  NonlocalBind nonlocal_bind_;
  netlink::LocalRoutes local_routes_;
  AnnouncementLog announcement_log_{io_, log_, monitor_.link_cache(), socket_,
                                    [this](const PlannedAddress &vip) { return reconciler_.is_refused(vip); }};
  Announcer announcer_;
  Pacer pacer_;
  SourceAnnouncer source_announcer_{timers_, announcer_, monitor_.link_cache(), log_};
  LinkProber prober_;
  event::NotifyScripts notify_scripts_;
  Notifier notifier_;
  InputRecord inputs_;
  StateCounter state_counter_;
  Effects effects_;
  LeaseHolder lease_{
      io_, timers_, Lease{options_.lease}, {[this] { return drivers(); }, [this] { reconciler_.compare(); }}};
  Instance::Dependencies instance_dependencies_;
  ScriptMonitor scripts_;
  Trackers trackers_;
  /// The running plan, without the instances and groups, which have been moved out.
  Plan plan_;
  /// The plan that waits for its virtual links.
  std::optional<Plan> prepared_;
  bool has_started_ = false;
  bool awaits_successor_ = false;
  std::vector<std::function<void()>> when_applied_;
  Instances instances_;
  /// Exists with --fast-failover, from the start until the stop.
  std::optional<EarlyRunner> early_runner_;
  CommandExecutor commands_;
  event::Alarm maintenance_end_{timers_, [this](base::Instant now) { commands_.expire(now); }};
  /// The executor is polled after the turn of the loop in which routers have decided.
  event::OncePerTurn poll_commands_{io_, [this] { commands_.poll(base::Clock::now()); }};
  Examiner examiner_{{io_, log_, instances_, plan_.links, monitor_.link_cache(), own_, pacer_},
                     options_.examines_masters};
  ConnectionResetter resetter_{{io_, instance_dependencies_, instances_, plan_.links, host_setup_.settings()}};
  unsigned instances_created_ = 0;
  Groups groups_;
  std::vector<std::string> remarks_;
  base::Instant startup_delay_ends_{};
  bool logs_unknown_vrids_ = false;
  InterfaceChanges changes_;
  /// Polls the faults that end without a notification (needs_polling()).
  event::Alarm fault_poll_;
  StopSequence stop_sequence_{
      {log_, timers_, instances_, groups_, resetter_, deferred_effects_, host_setup_, notify_scripts_},
      options_.keep_addresses_at_stop};
  SplitBrainRepair split_brain_repair_{{log_, timers_, instances_, announcement_listener_}};
  event::OncePerTurn handle_changes_soon_{io_, [this] { handle_interface_changes(); }};
  netlink::Subscription subscription_;
};

}  // namespace sempervivum::vrrp
