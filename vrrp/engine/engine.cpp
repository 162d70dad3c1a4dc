#include "vrrp/engine/engine.hpp"

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

#include "base/wall_time.hpp"
#include "vrrp/kernel/only_addresses.hpp"
#include "vrrp/plan/messages.hpp"
#include "vrrp/track/instance_health.hpp"
#include "vrrp/track/interface_facts.hpp"

namespace sempervivum::vrrp {
namespace {

constexpr auto fault_poll_interval = std::chrono::seconds{1};

const netlink::Link *changed_link(const netlink::Change &change) {
  if (const auto *added = std::get_if<netlink::LinkAdded>(&change)) return &added->link;
  const auto *changed = std::get_if<netlink::LinkChanged>(&change);
  return changed == nullptr ? nullptr : &changed->after;
}

/// Such an instance may be waiting for a static address, which must therefore be restored.
bool lacks_only_source(const Instance &instance) {
  const auto &faults = instance.health().faults;
  const auto is_of_source = [](const Fault &fault) {
    return fault.reason == FaultReason::no_source_address || fault.reason == FaultReason::source_not_here;
  };
  return !faults.empty() && std::ranges::all_of(faults, is_of_source);
}

}  // namespace

base::SystemResult<std::unique_ptr<Engine>> Engine::open(boost::asio::io_context &io, base::Log log,
                                                         base::ScriptRunner &runner, const Options &options) {
  netlink::Monitor::Options monitor_options;
  monitor_options.receive_buffer = std::max(monitor_options.receive_buffer, static_cast<int>(options.monitor_buffer));
  auto monitor = netlink::Monitor::open(io, monitor_options);
  if (!monitor) return std::unexpected(std::move(monitor.error()));
  netlink::Socket::Options socket_options;
  socket_options.receive_buffer = std::max(socket_options.receive_buffer, static_cast<int>(options.command_buffer));
  auto socket = netlink::Socket::open(io, socket_options);
  if (!socket) return std::unexpected(std::move(socket.error()));
  auto announcer = Announcer::open(io);
  if (!announcer) return std::unexpected(std::move(announcer.error()));
  Parts parts{std::move(*monitor), std::move(*socket), std::move(*announcer)};
  return std::unique_ptr<Engine>{new Engine{io, log, runner, options, std::move(parts)}};
}

Engine::Engine(boost::asio::io_context &io, base::Log log, base::ScriptRunner &runner, const Options &options,
               Parts parts)
    : io_{io},
      log_{log},
      options_{options},
      monitor_{std::move(parts.monitor)},
      own_{monitor_.link_cache()},
      first_subscription_{monitor_.observe([this](const netlink::Change &change) { on_interface_change(change); })},
      socket_{std::move(parts.socket)},
      timers_{io},
      sockets_{io, [this](base::Vrid vrid, const Arrival &arrival) { on_unknown_vrid(vrid, arrival); }},
      owners_{io, timers_, sockets_, monitor_.link_cache(), own_},
      announcement_listener_{
          io, log,
          [this](auto link, const auto &address, const auto &sender) { on_announcement(link, address, sender); }},
      deferred_effects_{io, [this] { sockets_.flush(); }},
      reconciler_{io, socket_, monitor_, log},
      host_setup_{io, socket_, monitor_, reconciler_, timers_, log, options.saved_settings_file},
      announcer_{std::move(parts.announcer)},
      pacer_{timers_, announcer_, monitor_.link_cache()},
      prober_{{io, timers_, monitor_.link_cache(), own_, announcer_, log},
              [this](const auto &instance, const auto &text) { report_link_wait(instance, text); }},
      notify_scripts_{io, runner, timers_, log, {.wait = options.notify_wait}, notify_callbacks()},
      notifier_{notify_scripts_, options.messenger, options.observer},
      state_counter_{io, options.report, [this](std::string_view name, State state) { on_state_change(name, state); },
                     [this] { return count_intended_faults(); }},
      instance_dependencies_{.io = io_,
                             .log = log_,
                             .timers = timers_,
                             .deferred_effects = deferred_effects_,
                             .monitor = monitor_,
                             .sockets = sockets_,
                             .netlink = socket_,
                             .local_routes = local_routes_,
                             .reconciler = reconciler_,
                             .settings_watch = host_setup_.settings_watch(),
                             .pacer = pacer_,
                             .announcement_log = announcement_log_,
                             .source_announcer = source_announcer_,
                             .notifier = notifier_,
                             .observer = options_.observer,
                             .inputs = inputs_,
                             .state_counter = state_counter_,
                             .lease = lease_,
                             .late = options_.late,
                             .listener = *this,
                             .effects = effects_},
      scripts_{io, runner, timers_, log, [this](const std::string &script) { on_script_change(script); }},
      trackers_{io, timers_, log, [this](TrackKind kind, const std::string &name) { refresh_trackers(kind, name); },
                options.process_events},
      commands_{command_callbacks()},
      groups_{Group::Dependencies{.log = log, .notifier = notifier_, .deferred_effects = deferred_effects_}},
      fault_poll_{timers_, [this](base::Instant) { poll_faults(); }},
      subscription_{monitor_.observe([this](const netlink::Change &change) { on_host_change(change); })} {
  connect_parts();
}

void Engine::connect_parts() {
  if (options_.keep_addresses_at_stop) host_setup_.keep_leftovers();
  announcer_.on_sent([this](const Announcement &sent) { announcement_log_.on_sent(sent); });
  scripts_.on_confirmed([this](const std::string &script) { refresh_trackers(TrackKind::script, script); });
  scripts_.on_role_answer([this] { state_counter_.on_faults_changed(); });
  reconciler_.on_removal([this](const std::string &instance, const std::string &text) {
    options_.observer.on_remark({Remark::Kind::decision, instance, text});
  });
  timers_.after_wakeup([this] {
    sockets_.flush();
    deferred_effects_.run();
  });
}

std::vector<InstanceDriver *> Engine::drivers() const {
  std::vector<InstanceDriver *> all;
  for (const auto &instance : instances_) all.push_back(instance.get());
  return all;
}

IntendedFaults Engine::count_intended_faults() const {
  IntendedFaults intended;
  for (const auto &instance : instances_) {
    if (instance->router().state() != State::fault) continue;
    if (commands_.overrides().maintenance_of(instance->plan().name) != nullptr)
      ++intended.in_maintenance;
    else if (instance->is_faulted_by_role(scripts_))
      ++intended.standbys;
  }
  return intended;
}

/// The command is not refused, because some sites promote the standby in notify_master.
void Engine::execute(OperatorCommand command, CommandExecutor::Done done) {
  using Kind = OperatorCommand::Kind;
  std::set<std::string> primaries;
  if (command.kind == Kind::failover || command.kind == Kind::maintenance)
    for (const auto &instance : instances_)
      if (instance->yields_to_standby(scripts_)) primaries.insert(instance->plan().name);
  auto with_warnings = [primaries, done = std::move(done)](std::vector<Outcome> outcomes) {
    for (auto &outcome : outcomes) outcome.yields_to_standby = primaries.contains(outcome.instance);
    done(outcomes);
  };
  resetter_.exempt(command.logins);
  commands_.execute(std::move(command), resetter_.with_resets(std::move(with_warnings)), base::Clock::now());
}

CommandExecutor::Callbacks Engine::command_callbacks() {
  const auto refresh_all = [this](base::Instant now) {
    for (const auto &instance : instances_) refresh(*instance, now);
    state_counter_.on_faults_changed();
  };
  const auto set_deadline = [this](std::optional<base::Instant> deadline) {
    if (deadline)
      maintenance_end_.arm(*deadline);
    else
      maintenance_end_.cancel();
  };
  return {.instances = [this] { return drivers(); },
          .time_of_day = base::wall_time,
          .refresh = refresh_all,
          .keep = options_.store_overrides,
          .set_deadline = set_deadline};
}

void Engine::on_unknown_vrid(base::Vrid vrid, const Arrival &arrival) const {
  if (logs_unknown_vrids_)
    log_.info("Unknown VRID({}) received on interface from {}. ignoring...", vrid.value(), arrival.source.to_string());
}

void Engine::report_bfd(const std::string &session, base::BfdEvent event) {
  const bool good = is_good(event);
  if (trackers_.is_session_up(session) == good) return;
  for (const auto &instance : instances_)
    if (instance->plan().tracks(TrackKind::bfd, session))
      log_.info(messages::tracked_bfd, instance->plan().name, session, good ? "UP" : "DOWN");
  trackers_.report_bfd(session, good);
  if (event != base::BfdEvent::expired || stop_sequence_.is_cleaning_up()) return;
  const auto now = base::Clock::now();
  for (const auto &known : plan_.trackers.sessions)
    if (known.name == session)
      for (const auto &instance : instances_) instance->on_neighbour_lost(known.neighbor, now);
}

void Engine::apply_binding(Instance &instance) {
  own_.update();
  instance.apply_binding(find_binding(instance.plan(), monitor_.link_cache(), own_));
}

/// Must be called after apply_binding(). For `is_running`, see TrackerResults.
Health Engine::health(Instance &instance, bool is_running) {
  const auto sends_from_anywhere = [this](base::Family family) { return nonlocal_bind_.is_allowed(family); };
  const Host host{monitor_.link_cache(), own_, sends_from_anywhere, instance.check_source()};
  auto results = trackers_.results(scripts_);
  results.is_running = is_running;
  auto health = evaluate_health(instance.plan(), host, results,
                                {instance.socket_error(), commands_.overrides().maintenance_of(instance.plan().name)});
  if (auto fault = only_address_fault(instance.plan(), host_setup_.only_addresses()))
    health.faults.push_back(std::move(*fault));
  if (awaits_successor_) health.doubt = Doubt{DoubtReason::stopping};
  const bool must_poll = std::ranges::any_of(health.faults, needs_polling, &Fault::reason);
  if (must_poll && !fault_poll_.is_armed()) fault_poll_.arm(base::Clock::now() + fault_poll_interval);
  return health;
}

bool Engine::is_ready() const {
  const auto has_master = [this](const auto &instance) {
    const auto &router = instance->router();
    return router.state() == State::master || (router.state() == State::backup && router.master()) ||
           instance->is_faulted_by_role(scripts_);
  };
  return !instances_.empty() && std::ranges::all_of(instances_, has_master);
}

const Instance *Engine::find(std::string_view instance) const {
  const auto at = std::ranges::find(instances_, instance, [](const auto &one) { return one->plan().name; });
  return at == instances_.end() ? nullptr : at->get();
}

DumpView Engine::view(const IndexedConfig &config) const {
  return {.instances = instances_,
          .groups = groups_,
          .scripts = scripts_,
          .trackers = trackers_,
          .link_cache = monitor_.link_cache(),
          .plan = plan_,
          .config = config.config,
          .settings = config.instances,
          .overrides = commands_.overrides(),
          .sysctls = host_setup_.settings()};
}

void Engine::announce(std::string_view instance) {
  const auto at = std::ranges::find(instances_, instance, [](const auto &one) { return one->plan().name; });
  if (at != instances_.end()) (*at)->announce_once();
}

void Engine::clear_counters() {
  for (const auto &instance : instances_) instance->clear_counters();
}

// Notifications.

void Engine::request_scripts(InstanceDriver &instance) {
  if (early_runner_) early_runner_->request(instance);
}

bool Engine::notifies_master(InstanceDriver &instance) const {
  const auto has_script = [](const auto *subject) { return subject->plan().notify.has_master_script(); };
  return plan_.has_notify_fifo || std::ranges::any_of(group_members_of(instance), has_script) ||
         (instance.group() != nullptr && has_script(instance.group()));
}

void Engine::on_state_change(std::string_view instance, State state) {
  if (options_.follower) options_.follower(instance, state);
  lease_.on_change();
  if (early_runner_) early_runner_->on_state_change();
  examiner_.on_state_change(instance, state);
}

void Engine::on_announcement(base::InterfaceIndex link, const base::IpAddress &address,
                             const base::HardwareAddress &sender) {
  const bool may_be_echo = announcer_.echoes().on_received(sender, base::Clock::now());
  owners_.on_announcement(link, address);
  const auto *interface = monitor_.link(link);
  if (interface == nullptr || !own_.is_planned(address)) return;
  const auto now = base::Clock::now();
  split_brain_repair_.on_announcement(address, now);
  examiner_.on_announcement(address, sender, may_be_echo, commands_.has_command());
  stop_sequence_.on_announcement(interface->name, address, now);
}

void Engine::on_interface_change(const netlink::Change &change) {
  own_.on_netlink_change(change);
  if (const auto link = link_without_groups(change)) sockets_.renew(*link, base::Family::ipv6);
  changes_.on_netlink_change(change, monitor_.link_cache(), own_);
  if (!changes_.empty()) handle_changes_soon_.ask();
}

void Engine::on_host_change(const netlink::Change &change) {
  const auto *address = netlink::changed_address(change);
  const bool is_own = address != nullptr && !own_.is_virtual(*address);
  log_link_change(log_, change, [this](const netlink::Link &link) { return uses(link); });
  if (options_.log_addresses || (log_.detailed() && is_own)) log_address_change(log_, change, monitor_.link_cache());
  if (const auto *link = changed_link(change)) trackers_.on_link_state(*link, base::Clock::now());
  host_setup_.on_netlink_change(change);
  on_carrier_change(change);
}

bool Engine::uses(const netlink::Link &link) const {
  const auto is_user = [&](const InstancePlan &plan) { return uses_interface(plan, link.name); };
  return std::ranges::any_of(instances_, is_user, &Instance::plan) ||
         (prepared_ && std::ranges::any_of(prepared_->instances, is_user));
}

void Engine::on_carrier_change(const netlink::Change &change) {
  const auto now = base::Clock::now();
  const auto *changed = std::get_if<netlink::LinkChanged>(&change);
  const auto *link = changed_link(change);
  if (link == nullptr ||
      (changed != nullptr && changed->before.is_up() == link->is_up() && changed->before.name == link->name))
    return;
  prober_.end(link->name, now);
  for (const auto &instance : instances_)
    if (instance->plan().awaits_link() && instance->plan().base_interface == link->name)
      prober_.begin(*instance, std::max(now, startup_delay_ends_));
}

void Engine::report_link_wait(const std::string &instance, const std::string &text) {
  log_.info("({}) {}", instance, text);
  options_.observer.on_remark({Remark::Kind::decision, instance, text});
}

void Engine::handle_interface_changes() {
  sockets_.clear_open_errors();
  const auto now = base::Clock::now();
  const auto changes = std::exchange(changes_, {});
  std::vector<const InstancePlan *> plans;
  for (const auto &instance : instances_) plans.push_back(&instance->plan());
  if (!stop_sequence_.is_cleaning_up() &&
      std::ranges::any_of(plans, [&](const auto *plan) { return changes.concern(*plan); }))
    host_setup_.update_only_addresses(plans);
  for (const auto &instance : instances_)
    if (changes.concern(instance->plan())) refresh(*instance, now);
}

void Engine::read_link_events() {
  if (stop_sequence_.is_cleaning_up()) return;
  monitor_.receive_backlog();
  if (!changes_.empty()) handle_interface_changes();
}

void Engine::poll_faults() {
  sockets_.clear_open_errors();
  const auto now = base::Clock::now();
  for (const auto &instance : instances_)
    if (std::ranges::any_of(instance->health().faults, needs_polling, &Fault::reason)) refresh(*instance, now);
}

void Engine::refresh_trackers(TrackKind kind, const std::string &name) {
  if (kind == TrackKind::interface) {
    changes_.mark(name);
    return handle_changes_soon_.ask();
  }
  const auto now = base::Clock::now();
  for (const auto &instance : instances_)
    if (instance->plan().tracks(kind, name)) refresh(*instance, now);
}

void Engine::on_script_change(const std::string &script) {
  if (const auto change = scripts_.last_change(script))
    options_.observer.on_remark(
        {Remark::Kind::check, script, change->run.ok() ? "succeeds" : "fails: " + describe(change->run)});
  refresh_trackers(TrackKind::script, script);
}

void Engine::refresh(Instance &instance, base::Instant now) {
  if (stop_sequence_.is_cleaning_up()) return;
  apply_binding(instance);
  instance.set_health(health(instance, takes_part(instance.router().state())), now);
  instance.complete();
  check_host_setup();
}

void Engine::check_host_setup() {
  host_setup_.update_track_groups([this](const std::string &name) {
    const auto *instance = find(name);
    return instance == nullptr || (instance->router().state() == State::fault && !lacks_only_source(*instance));
  });
}

// What the engine has failed to do.

void Engine::add_problems(base::Problems &problems) const {
  for (const auto &what : plan_.left_out) problems.warn(base::ProblemKind::lines_skipped, what + "; left out");
  host_setup_.add_problems(problems);
  scripts_.add_problems(problems);
  trackers_.files().add_problems(problems);
  trackers_.processes().add_problems(problems);
  for (const auto &instance : instances_) instance->add_problems(problems);
}

event::NotifyFailures::Callbacks Engine::notify_callbacks() {
  return {
      .is_configured = [this](const auto &subject, const auto &command) { return has_notify_script(subject, command); },
      .on_failure = [this](const auto &subject,
                           const auto &text) { options_.observer.on_remark({Remark::Kind::notify, subject, text}); }};
}

bool Engine::has_notify_script(const std::string &subject, const base::Command &command) const {
  const auto is_of_instance = [&](const auto &instance) {
    return instance->plan().name == subject && has_notify_command(instance->plan().notify, command);
  };
  const auto is_of_group = [&](const auto &group) {
    return has_notify_command(group->plan().notify, command) &&
           queue_name({Subject::Kind::group, group->plan().name}) == subject;
  };
  return std::ranges::any_of(instances_, is_of_instance) || std::ranges::any_of(groups_.all(), is_of_group);
}

}  // namespace sempervivum::vrrp
