#include "daemon/children/vrrp_process.hpp"

#include <net/if.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <boost/asio/post.hpp>
#include <cerrno>
#include <utility>

#include "base/format.hpp"
#include "base/shortage.hpp"
#include "base/wall_time.hpp"
#include "daemon/api/override_files.hpp"
#include "daemon/api/preview.hpp"
#include "daemon/api/recording_json.hpp"
#include "daemon/api/reload_trial.hpp"
#include "daemon/api/script_trial.hpp"
#include "daemon/children/link_json.hpp"
#include "daemon/children/vrrp_commands.hpp"
#include "daemon/dump/global_dump.hpp"
#include "daemon/host/heap.hpp"
#include "daemon/log/messages.hpp"
#include "daemon/options/exit_code.hpp"
#include "daemon/options/runtime_paths.hpp"
#include "parser/source/snapshot.hpp"
#include "vrrp/dump/pages.hpp"
#include "vrrp/kernel/clean_up.hpp"
#include "vrrp/plan/stop_times.hpp"

namespace sempervivum::daemon {
namespace {

std::string_view dump_message(DumpKind kind) {
  switch (kind) {
    case DumpKind::data: return messages::printing_data;
    case DumpKind::json: return messages::printing_json;
    case DumpKind::statistics: return messages::printing_statistics;
    case DumpKind::statistics_and_clear: break;
  }
  return "Clearing VRRP stats for process({}) on signal";
}

/// Returns whether no interface has exactly this name. The kernel also matches alternative names, and takes the address
/// label `eth0:1` for eth0.
bool is_missing(const std::string &interface) {
  std::array<char, IF_NAMESIZE> name{};
  const auto index = if_nametoindex(interface.c_str());
  // glibc turns the failure to open a socket into ENOENT.
  if (index == 0 || if_indextoname(index, name.data()) == nullptr) return base::probe_for_shortage().has_value();
  return interface != name.data();
}

vrrp::Plan with_options(vrrp::Plan plan, const Options &options) {
  vrrp::set_fast_failover(plan, options.fast_failover);
  for (auto &instance : plan.instances) instance.reset_connections = options.reset_connections;
  for (auto &instance : plan.instances) instance.await_link = options.await_link;
  for (auto &script : plan.scripts) script.is_role_check = std::ranges::contains(options.role_checks, script.name);
  return plan;
}

void set_up_scripts(vrrp::ScriptMonitor &scripts, const Configuration &configuration, const Options &options,
                    std::function<void()> report_first_result) {
  scripts.set_probations(configuration.commands.probations());
  scripts.delay_restored_scripts(configuration.inherited_script_delay);
  if (options.handover) scripts.on_first_result(std::move(report_first_result));
}

/// Removes what a killed process has left, although this one does not start.
void clean_up_after_refusal(base::Log log, const Options &options, const parser::Config &config) {
  if (!options.release_vrrp) return;
  vrrp::clean_up(log, saved_settings_path(options, config.process), vrrp::firewall_table(config));
}

}  // namespace

std::string why_unrunnable(const parser::Config &config, const std::set<std::string> &known) {
  if (config.global.dynamic_interfaces != parser::DynamicInterfaces::no) return {};
  for (const auto &instance : config.instances)
    if (instance.interface && !known.contains(*instance.interface) && is_missing(*instance.interface))
      return base::format(messages::no_such_interface, *instance.interface, instance.name);
  return {};
}

VrrpProcess::VrrpProcess(boost::asio::io_context &io, base::Log log, ScriptRunner &runner, Messenger &messenger,
                         const Options &options, VrrpDescriptors descriptors)
    : io_{io}, log_{log}, runner_{runner}, messenger_{messenger}, options_{options}, descriptors_{descriptors} {}

EngineStart VrrpProcess::start(const Configuration &configuration, ParentCallbacks parent) {
  events_.send_with(std::move(parent.send_events));
  report_ready_ = std::move(parent.report_ready);
  auto predecessor = parent.find_predecessor();
  if (!predecessor) return cannot_run(exit_shortage, predecessor.error().message());
  // This decides between a handover and a cold start. The host is read afterwards, because the predecessor changes it.
  if (*predecessor) begin_handover(std::move(**predecessor), configuration);
  if (handover_client_ || configuration.has_run) remember_interfaces(configuration.config);
  const auto obstacle = why_unrunnable(configuration.config, interfaces_);
  if (!obstacle.empty()) {
    clean_up_after_refusal(log_, options_, configuration.config);
    return cannot_run(exit_config, obstacle);
  }
  override_relay_.emplace(io_, log_, control_socket_path(options_, configuration.config.process));
  auto_priority_.emplace(configuration.config.global, log_);
  auto engine = vrrp::Engine::open(io_, log_, runner_, engine_options(configuration, parent));
  if (!engine) return cannot_run(exit_status_for(engine.error().code), engine.error().message());
  engine_ = std::move(*engine);
  configuration_ = &configuration;
  indexed_config_.emplace(configuration.config);
  stop_policy_ = stop_policy(configuration.config);
  remember_interfaces(configuration.config);
  set_up_messenger(configuration);
  observer_.configure(configuration);
  set_up_sync(configuration);
  apply_known_sessions(configuration);
  set_up_scripts(engine_->script_monitor(), configuration, options_, std::move(parent.report_first_result));
  engine_->start(with_options(plan(configuration), options_));
  trim_heap_later();
  return {};
}

/// Has the predecessor apply the configuration. If it cannot, it stops, and this process starts cold. An interface that
/// is missing prevents a cold start, so the predecessor then waits on for a better configuration.
void VrrpProcess::begin_handover(HandoverClient client, const Configuration &configuration) {
  observer_.set_predecessor(client.predecessor());
  const bool can_start_alone = configuration.has_run || why_unrunnable(configuration.config).empty();
  if (!client.send_configuration(configuration.snapshot, can_start_alone)) {
    if (!can_start_alone) return;
    log_.warning(messages::not_taken_over, client.predecessor());
    return client.wait_for_exit();
  }
  handover_client_ = std::move(client);
  sync_.inherit();
}

vrrp::Engine::Options VrrpProcess::engine_options(const Configuration &configuration, const ParentCallbacks &parent) {
  const auto store_overrides = [this, keep = parent.store_overrides](const vrrp::InstanceOverrides &overrides) {
    keep(to_json(overrides));
    override_relay_->on_change(overrides);
  };
  const auto &buffers = configuration.config.global.vrrp_netlink;
  vrrp::Engine::Options options{
      .keep_addresses_at_stop = !options_.release_vrrp,
      .log_addresses = options_.log_addresses,
      .examines_masters = options_.examine_masters,
      .notify_wait = options_.notify_wait,
      .late = [this](base::Duration lag) { auto_priority_->on_timer_lag(lag); },
      .command_buffer = buffers.cmd.value_or(0),
      .monitor_buffer = buffers.monitor.value_or(0),
      .saved_settings_file = saved_settings_path(options_, configuration.config.process),
      .process_events = descriptors_.process_events,
      .lease = descriptors_.lease,
      .messenger = messenger_,
      .observer = observer_,
      .report = parent.show_status,
      .initialises_files = !configuration.joins_running_daemon,
      .applied = [this] { on_applied(); },
      .follower = [this](std::string_view instance, vrrp::State state) { sync_.on_instance_state(instance, state); },
      .overrides = known_overrides(configuration, parent),
      .store_overrides = store_overrides};
  if (handover_client_) options.inherit = [this, pass_on = parent.inherit_events] { return inherit(pass_on); };
  return options;
}

void VrrpProcess::when_applied(const std::function<void()> &done) {
  engine_->when_applied([this, done] { override_relay_->write(done); });
}

void VrrpProcess::on_applied() {
  log_configuration();
  if (report_ready_) readiness_check_.ask();
}

void VrrpProcess::report_if_ready() {
  if (report_ready_ && engine_->is_ready()) std::exchange(report_ready_, nullptr)();
}

/// The delay lets the start or the reload finish first.
void VrrpProcess::trim_heap_later() {
  trim_timer_.expires_after(std::chrono::seconds{2});
  trim_timer_.async_wait([](boost::system::error_code cancelled) {
    if (!cancelled) trim_heap();
  });
}

std::optional<vrrp::HandoverState> VrrpProcess::inherit(const std::function<void(std::string lines)> &inherit_events) {
  auto handover_state = vrrp::decode_handover_state(handover_client_->claim());
  if (handover_state)
    log_.info("Taking over from process {}: {} instances keep their state", handover_client_->predecessor(),
              handover_state->instances.size());
  else
    log_.warning(messages::not_taken_over, handover_client_->predecessor());
  if (!handover_state) handover_client_->wait_for_exit();
  engine_->notify_scripts().inherit(configuration_->commands.with_groups(handover_client_->take_notify_scripts()));
  inherit_events(handover_client_->take_event_history());
  handover_client_.reset();
  return handover_state;
}

void VrrpProcess::await_successor() {
  override_relay_->on_parent_leaving();
  messenger_.await_successor();
  if (engine_) engine_->await_successor();
}

std::string VrrpProcess::hand_over() {
  messenger_.keep_fifos();
  return engine_ ? vrrp::encode(engine_->hand_over()) : std::string{};
}

std::expected<void, std::string> VrrpProcess::reload(const Configuration &configuration) {
  auto obstacle = why_unrunnable(configuration.config, interfaces_);
  if (!obstacle.empty()) return std::unexpected(std::move(obstacle));
  remember_interfaces(configuration.config);
  auto_priority_->configure(configuration.config.global);
  set_up_messenger(configuration);
  configuration_ = &configuration;
  indexed_config_.emplace(configuration.config);
  stop_policy_ = stop_policy(configuration.config);
  observer_.configure(configuration);
  apply_known_sessions(configuration);
  engine_->script_monitor().set_probations(configuration.commands.probations());
  engine_->reload(with_options(plan(configuration), options_));
  set_up_sync(configuration);
  trim_heap_later();
  return {};
}

void VrrpProcess::update_names(const Configuration &configuration) {
  messenger_.configure_mail(mail_settings(configuration));
  observer_.update_names();
}

void VrrpProcess::apply_known_sessions(const Configuration &configuration) {
  const auto count = configuration.config.bfd_instances.size();
  if (!options_.run_bfd && count > 0)
    log_.warning("BFD is switched off (option -B): {} bfd_instance{} count as up", count, count == 1 ? "" : "s");
  for (const auto &[session, event] : known_sessions(configuration, options_)) engine_->report_bfd(session, event);
}

void VrrpProcess::on_bfd_report(const SessionReport &report) {
  log_session(report, log_);
  if (engine_) engine_->report_bfd(report.session, report.event);
}

vrrp::InstanceOverrides VrrpProcess::known_overrides(const Configuration &configuration,
                                                     const ParentCallbacks &parent) const {
  if (auto relayed = handover_client_ ? override_relay_->read() : std::nullopt) {
    parent.store_overrides(to_json(*relayed));
    return std::move(*relayed);
  }
  vrrp::InstanceOverrides overrides;
  if (!configuration.overrides.empty()) read_overrides(configuration.overrides, overrides);
  return overrides;
}

void VrrpProcess::execute(const ControlCommand &command, const ReplyCallback &answer) {
  if (command.path == running_results_path) return answer(json_reply(record::to_json(engine_->running_results())));
  if (command.path == script_trial_path)
    return trials_.begin(command, engine_->tracked_scripts(), engine_->script_monitor(), answer);
  if (command.path == trial_begins_path || command.path == trial_ends_path) {
    engine_->set_on_trial(command.path == trial_begins_path);
    return answer({});
  }
  if (command.path == announce_path) {
    engine_->announce(command.body);
    return answer({});
  }
  const auto read = parse_vrrp_command(command);
  if (!read) return answer({400, read.error() + "\n"});
  const auto unknown = engine_->unknown(*read);
  if (unknown) return answer({404, base::format("no such instance or sync group: {}\n", *unknown)});
  engine_->execute(*read, [answer](const std::vector<vrrp::Outcome> &outcomes) { answer(to_reply(outcomes)); });
}

void VrrpProcess::stop(std::function<void()> done) {
  trials_.stop();
  // Connections must be synchronised for as long as this node receives traffic.
  auto end = [this, done = std::move(done)] { sync_.stop(done); };
  if (engine_) return engine_->stop(stop_policy_, std::move(end));
  boost::asio::post(io_, std::move(end));
}

void VrrpProcess::dump(DumpKind kind) {
  if (!engine_) return;
  log_.info(base::runtime(dump_message(kind)), getpid());
  auto text = dump_text(kind);
  if (!text.empty())
    dumps_.write(dump_path(kind, "", options_, configuration_->config), std::move(text),
                 parser::files_in_snapshot(source_of(*configuration_)));
  if (kind == DumpKind::statistics_and_clear) engine_->clear_counters();
}

void VrrpProcess::log_configuration() const {
  if (!options_.dump_conf) return;
  log_dump(log_, global_dump(*configuration_, options_, true));
  log_dump(log_, vrrp::data_dump(engine_->view(*indexed_config_), vrrp::DumpTarget::log));
}

void VrrpProcess::report(ReportKind kind, const ReportCallback &to) {
  if (kind != ReportKind::recording) return reporter_.report(kind, to);
  const auto epoch = base::wall_epoch();
  const auto link_cache = std::make_shared<const netlink::LinkCache>(engine_->view(*indexed_config_).link_cache);
  reporter_.report_in_thread(
      [link_cache, epoch, runs = engine_->recorded_runs()] { return to_lines(*link_cache) + to_lines(runs, epoch); },
      to);
}

void VrrpProcess::add_problems(base::Problems &problems) const {
  engine_->add_problems(problems);
  sync_.add_problems(problems);
  messenger_.add_problems(problems);
  observer_.add_problems(problems);
}

VrrpObserver::Callbacks VrrpProcess::observer_callbacks() {
  return {.bus = {.request = [this](BusRequest request) { answer(request); },
                  .announce = [this](const std::string &instance) { engine_->announce(instance); }},
          .status = [this] { return vrrp::take_status(engine_->view(*indexed_config_)); },
          .record_event =
              [this](ChildEvent event) {
                events_.add(std::move(event));
                if (report_ready_) readiness_check_.ask();
              }};
}

void VrrpProcess::answer(BusRequest request) {
  switch (request) {
    case BusRequest::print_data: return dump(DumpKind::data);
    case BusRequest::print_statistics: return dump(DumpKind::statistics);
    case BusRequest::print_statistics_and_clear: return dump(DumpKind::statistics_and_clear);
    case BusRequest::reload: break;
  }
  kill(getppid(), SIGHUP);
}

std::string VrrpProcess::dump_text(DumpKind kind) const {
  const auto view = engine_->view(*indexed_config_);
  switch (kind) {
    case DumpKind::data:
      return global_dump(*configuration_, options_, true) + vrrp::data_dump(view, vrrp::DumpTarget::file);
    case DumpKind::json: return vrrp::json_dump(view);
    case DumpKind::statistics:
    case DumpKind::statistics_and_clear: break;
  }
  return vrrp::statistics_dump(view);
}

// The script of notify_fifo is run once: by the checker process where there is one.
void VrrpProcess::set_up_messenger(const Configuration &configuration) {
  const auto &config = configuration.config;
  const bool checkers = needs_checkers(config, options_);
  messenger_.configure(messenger_settings(configuration, config.global.vrrp_notify_fifo, !checkers));
}

void VrrpProcess::set_up_sync(const Configuration &configuration) {
  sync_.configure(configuration.config, [this](std::string_view name) {
    const auto *instance = engine_->find(name);
    return instance == nullptr ? std::nullopt : std::optional{instance->router().state()};
  });
}

vrrp::Plan VrrpProcess::plan(const Configuration &configuration) {
  const auto resolve = [&commands = configuration.commands](const parser::Command &command,
                                                            const std::optional<parser::Identity> &user) {
    return commands.find(command, user);
  };
  return vrrp::make_plan(configuration.config, resolve, configuration.files.route_names, configuration.files.keys,
                         vrrp::this_host());
}

vrrp::StopPolicy VrrpProcess::stop_policy(const parser::Config &config) const {
  if (!vrrp::has_time_for_successor(config)) return vrrp::StopPolicy::off;
  return options_.always_hold_addresses ? vrrp::StopPolicy::always : vrrp::StopPolicy::unless_notified;
}

void VrrpProcess::remember_interfaces(const parser::Config &config) {
  interfaces_.clear();
  for (const auto &instance : config.instances)
    if (instance.interface) interfaces_.insert(*instance.interface);
}

}  // namespace sempervivum::daemon
