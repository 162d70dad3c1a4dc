#include "daemon/parent/supervisor.hpp"

#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <new>
#include <system_error>
#include <utility>
#include <vector>

#include "base/descriptor.hpp"
#include "base/line_limit.hpp"
#include "base/shortage.hpp"
#include "base/whole_file.hpp"
#include "daemon/api/override_files.hpp"
#include "daemon/children/checkers_clean_up.hpp"
#include "daemon/children/vrrp_process.hpp"
#include "daemon/dump/dump.hpp"
#include "daemon/dump/global_dump.hpp"
#include "daemon/host/container.hpp"
#include "daemon/host/heap.hpp"
#include "daemon/host/pid_file.hpp"
#include "daemon/host/stop_signal.hpp"
#include "daemon/ipc/byte_stream.hpp"
#include "daemon/ipc/handover.hpp"
#include "daemon/log/messages.hpp"
#include "daemon/options/exit_code.hpp"
#include "daemon/options/runtime_paths.hpp"
#include "daemon/options/socket_paths.hpp"
#include "daemon/parent/awaited_script.hpp"
#include "daemon/parent/dump_job.hpp"
#include "vrrp/kernel/clean_up.hpp"

namespace sempervivum::daemon {
namespace {

constexpr std::chrono::seconds default_heartbeat_timeout{30};

template <class T>
T value_or_throw(base::SystemResult<T> result) {
  if (!result) throw std::system_error{result.error().code, std::generic_category(), result.error().action};
  if constexpr (!std::is_void_v<T>) return std::move(*result);
}

base::SystemResult<void> write_parent_dump(const Options &options, const Configuration &configuration) {
  return write_dump(dump_path(DumpKind::data, "_parent", options, configuration.config),
                    parent_dump(configuration, options));
}

std::string remove_server_overrides(const Options &options, const Configuration &configuration) {
  base::discard_file(server_overrides_path(options, configuration.config.process));
  return {};
}

/// A unit or an init script may name the system's pid file, also by way of /var/run.
bool has_own_pid_file(const Options &options) {
  std::error_code missing;
  return options.parent_pid_file && !std::filesystem::equivalent(*options.parent_pid_file, system_pid_path(), missing);
}

/// A child that runs out of memory dies in various ways. Its configuration is not to blame if the parent gets no memory
/// either.
bool is_caused_by_shortage(const ChildDeath &death) {
  if (death.shortage) return true;
  if (death.permanent != 0) return false;
  constexpr std::size_t probe_size = std::size_t{1} << 20U;
  void *probe = mmap(nullptr, probe_size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (probe == MAP_FAILED) return true;
  munmap(probe, probe_size);
  return false;
}

}  // namespace

Supervisor::EventLoop::EventLoop() : boost::asio::io_context{1} { value_or_throw(base::prepare_loop(*this)); }

Supervisor::Supervisor(const Options &options, OperatorSockets sockets, base::Log log, SyslogSink *syslog,
                       ServiceManager &manager, std::shared_ptr<Configuration> configuration, Reload::Load load,
                       OperatorApi::Preview preview)
    : options_{options},
      has_own_pid_file_{has_own_pid_file(options)},
      transcript_{log},
      log_{transcript_.log()},
      manager_{manager},
      configurations_{std::move(configuration)},
      signals_{io_, std::array{SIGTERM, SIGINT, SIGHUP, SIGCHLD, SIGUSR1, SIGUSR2, SIGRTMIN + 2, SIGRTMAX - 1},
               [this](const signalfd_siginfo &info) { on_signal(info); }},
      lease_{value_or_throw(vrrp::Lease::create_timer())},
      children_{io_,
                options,
                log_,
                configurations_,
                [this](Child &child, ControlMessage message) { on_message(child, std::move(message)); },
                lease_.borrow()},
      guard_{io_, options, log, configurations_, children_[ChildKind::vrrp], lease_.borrow(), guard_callbacks()},
      reload_{io_, log, log_, manager, configurations_, children_, std::move(load), reload_callbacks()},
      trial_{io_,
             options,
             previous_config_file(sockets.control.path),
             log,
             configurations_,
             reload_,
             {[this](bool is_on_trial) { on_trial_change(is_on_trial); },
              [this](const std::string &text) { operators_.on_undo(text); }}},
      operators_{io_,
                 options,
                 std::move(sockets),
                 log,
                 configurations_,
                 children_,
                 guard_,
                 trial_,
                 std::move(preview),
                 [this](ReloadRule rule) { reload_.request(rule); }},
      restarts_{restart_series_path(options, running().config.process), base::Clock::now()},
      dump_job_{make_dump_job(io_, log, [this] { return write_parent_dump(options_, running()); })},
      overrides_removal_{io_, hung_disk_timeout, [this] { return remove_server_overrides(options_, running()); },
                         [](const std::optional<std::string> &) {}} {
  if (syslog != nullptr) syslog_pump_.emplace(io_, *syslog);
  manager_.when_unsent([this] { manager_retry_.schedule(); });
}

VipGuard::Callbacks Supervisor::guard_callbacks() {
  const auto add_event = [this](const std::string &instance, const std::string &text) {
    operators_.add_event(EventKind::process, instance, text);
  };
  return {.removing = add_event, .idle = [this] { exit_if_alone(); }};
}

Reload::Callbacks Supervisor::reload_callbacks() {
  const auto began = [this] {
    transcript_.begin();
    operators_.on_reload_begin();
  };
  const auto ended = [this](const std::optional<std::string> &failure) {
    const ReloadResult result{!failure, transcript_.end(), failure.value_or("")};
    operators_.on_reload_end(result, reload_.skipped_errors());
    if (!children_.is_stopping()) trial_.on_reload_end(result);
  };
  return {.requested = [this] { trial_.on_ordinary_reload(); },
          .began = began,
          .delayed = [this](const std::string &cause) { operators_.on_reload_delayed(cause); },
          .applying = [this] { recorder_.update(); },
          .settled = [this] { on_configuration_settled(); },
          .ended = ended};
}

ExitStatusOrChildRole Supervisor::run(Callbacks callbacks) {
  callbacks_ = std::move(callbacks);
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  if (options_.handover) service_socket_ = manager_.store_socket();
  if (options_.handover && exit_ends_container(own_process_place(), 0))
    log_.warning("--handover has no effect, because a container ends with its daemon");
  if (restarts_.delays_scripts())
    log_.info("The last restarts had the same timing. The track scripts wait for {:g} s, to see if one asks for them",
              base::in_seconds(restarts_.script_delay()));
  start_children();
  if (auto role = children_.fork_requested()) return with_parent_state(std::move(*role));
  operators_.open();
  announce_start();
  reload_.start();
  watchdog_tick();
  if (auto role = run_loop()) return with_parent_state(std::move(*role));
  clean_up_after_vrrp_crash();
  clean_up_after_checkers_crash();
  recorder_.remove_all();
  return status_;
}

/// Returns nothing in the parent when it has stopped, and the role in a new child. A handler that runs out of memory is
/// abandoned. The children, and with them the VIPs, do not depend on it.
std::optional<ChildRole> Supervisor::run_loop() {
  base::LineLimit lines;
  while (!io_.stopped()) {
    try {
      if (auto role = children_.fork_requested()) return role;
      io_.run_one();
    } catch (const std::bad_alloc &) {
      if (lines.admit(base::Clock::now())) log_.error("The parent process is out of memory, and goes on");
    }
  }
  return std::nullopt;
}

/// Adds what a new child inherits from the parent's other objects, which it is about to destroy.
ChildRole Supervisor::with_parent_state(ChildRole role) const {
  role.configuration->sessions = sessions_;
  role.configuration->overrides = operators_.stored_overrides();
  role.configuration->inherited_script_delay = restarts_.script_delay();
  role.configuration->joins_running_daemon = has_begun_work_;
  if (has_begun_work_) role.joined = configurations_.accepted;
  return role;
}

/// Removes the links, static resources, filter rules, sysctls and pid file of a crashed VRRP process. Its VIPs are gone
/// already.
void Supervisor::clean_up_after_vrrp_crash() {
  if (!guard_.has_crashed()) return;
  vrrp::clean_up(log_, saved_settings_path(options_, running().config.process), vrrp::firewall_table(running().config));
  remove_stale_pid_file(child_pid_path(ChildKind::vrrp, options_, running().config.process));
}

/// While the VRRP process waits for a handover, its VIPs need the services. It removes them if no successor comes.
void Supervisor::clean_up_after_checkers_crash() {
  const auto &crashed_with = children_[ChildKind::checkers].crashed_with();
  if (crashed_with.empty()) return;
  if (options_.handover &&
      HandoverClient::has_socket(child_pid_path(ChildKind::vrrp, options_, running().config.process)))
    return;
  clean_up_after_checkers(log_, options_, running(), crashed_with);
}

/// Returns whether the VRRP and the checker process are both needed, and only one of them has a predecessor.
bool Supervisor::handover_adds_child() const {
  if (!children_.is_needed(ChildKind::vrrp) || !children_.is_needed(ChildKind::checkers)) return false;
  std::vector<std::string> waiting;
  for (const auto kind : {ChildKind::vrrp, ChildKind::checkers})
    if (auto path = child_pid_path(kind, options_, running().config.process); HandoverClient::has_socket(path))
      waiting.push_back(std::move(path));
  if (waiting.size() != 1) return false;
  // Any user can take the name of the socket. Only a connection shows its owner.
  const auto predecessor = HandoverClient::find(waiting.front());
  return predecessor && predecessor->has_value();
}

void Supervisor::start_children() {
  has_begun_work_ = handover_adds_child();
  has_checkers_ = children_.is_needed(ChildKind::checkers);
  if (options_.run_checkers && !has_checkers_) remove_server_overrides(options_, running());
  children_.warn_if_idle();
  on_configuration_settled();
  // If the VRRP process refuses the file, no other child may have taken over from a predecessor that waits on.
  starts_vrrp_first_ = children_.is_needed(ChildKind::vrrp) && !why_unrunnable(running().config).empty();
  for (const auto &child : children_)
    if (!starts_vrrp_first_ || child.kind() == ChildKind::vrrp) children_.start_soon(child);
}

void Supervisor::on_trial_change(bool is_on_trial) {
  operators_.command_children(is_on_trial ? trial_begins_path : trial_ends_path);
  end_overrides_without_checkers();
}

/// An override ends when its real server is removed for good. Without virtual servers no checker process does that.
void Supervisor::end_overrides_without_checkers() {
  if (trial_.is_open()) return;
  const bool had_checkers = std::exchange(has_checkers_, children_.is_needed(ChildKind::checkers));
  if (had_checkers && !has_checkers_) overrides_removal_.request();
}

void Supervisor::on_configuration_settled() {
  recorder_.update();
  end_overrides_without_checkers();
  // The delay leaves the CPU to the children while they start.
  lifeline_.call_after(trim_timer_, std::chrono::seconds{1}, trim_heap);
}

/// Logs and notifies the service manager once, when all children have started.
void Supervisor::announce_start() {
  if (announced_ || children_.any_starting() || children_.is_stopping()) return;
  announced_ = true;
  if (children_.any_running()) log_.info(messages::startup_complete);
  manager_.ready();
  callbacks_.started();
}

void Supervisor::on_signal(const signalfd_siginfo &info) {
  const int number = static_cast<int>(info.ssi_signo);
  if (number == SIGCHLD) return reap();
  if (number == SIGHUP) return reload_.request(ReloadRule::tolerant);
  if (number == SIGINT && options_.ignore_sigint) return;
  if (number == SIGTERM || number == SIGINT) return on_stop_signal(info);
  if (number == SIGUSR1) dump();
  for (const auto &child : children_) child.signal(number);
}

void Supervisor::on_stop_signal(const signalfd_siginfo &info) {
  if (children_.is_stopping()) return;
  const auto sender = static_cast<pid_t>(info.ssi_pid);
  log_stop_signal(log_, static_cast<int>(info.ssi_signo), sender, info.ssi_uid);
  stop(exit_ok, StopCause::signal, sender);
}

void Supervisor::dump() {
  log_.info(messages::printing_parent, getpid());
  dump_job_.request();
}

void Supervisor::reap() {
  int wait_status = 0;
  for (auto pid = waitpid(-1, &wait_status, WNOHANG); pid > 0; pid = waitpid(-1, &wait_status, WNOHANG)) {
    const auto found = std::ranges::find(children_, pid, &Child::pid);
    if (found != children_.end()) on_death(*found, wait_status);
  }
}

/// Takes the state that a child has reported just before its death. Its successor starts from that.
void Supervisor::take_last_messages(Child &child) {
  using enum ControlMessage::Kind;
  for (auto &message : child.channel()->take_arrived())
    if (message.kind == session || message.kind == overrides || message.kind == command_reply ||
        message.kind == events || message.kind == event_history || message.kind == ready ||
        message.kind == start_failed)
      on_message(child, std::move(message));
}

void Supervisor::on_death(Child &child, int wait_status) {
  take_last_messages(child);
  const auto exited = child.on_exit();
  const auto pid = exited.pid;
  operators_.on_death(child);
  if (child.kind() == ChildKind::bfd) bfd_files_.on_gone(pid);
  const auto death = classify_exit(pid, wait_status);
  const auto start_failure = std::exchange(start_failures_[child.kind()], {});
  if (child.kind() == ChildKind::vrrp && !death.text.empty()) guard_.on_crash(exited.had_started);
  if (!death.text.empty()) child.record_crash(configurations_.upcoming());
  if (children_.is_stopping()) {
    if (child.kind() == ChildKind::vrrp) children_.stop_others();
    return exit_if_alone();
  }
  if (!children_.is_needed(child.kind())) return;
  // One reload removed the need for this child, and a later one needs it again.
  if (exited.was_decommissioned) return children_.start_soon(child);
  if (!death.text.empty()) log_.error("{}", death.text);
  operators_.add_event(EventKind::process, std::string{child.facts().pid_file},
                       death.text.empty() ? "has ended" : death.text);
  const bool was_applying_file = !exited.had_started || (configurations_.candidate && options_.respawn);
  if (was_applying_file && is_caused_by_shortage(death)) return child.retry_start();
  if (options_.respawn && reload_.on_death(child, pid, death.permanent != 0)) return;
  if (!announced_ && (death.permanent != 0 || !options_.respawn))
    callbacks_.start_failed(death.permanent, start_failure.empty() ? death.text : start_failure);
  if (death.permanent != 0) return stop(death.permanent, StopCause::failure);
  if (!options_.respawn) {
    log_.error(messages::child_exiting, child.facts().name, pid);
    return stop(exit_ok, StopCause::child_exit);
  }
  child.restart_later(exited);
}

void Supervisor::on_message(Child &child, ControlMessage message) {
  switch (message.kind) {
    case ControlMessage::Kind::started:
      child.on_started();
      if (child.kind() == ChildKind::vrrp) guard_.on_started();
      if (child.kind() == ChildKind::bfd) bfd_files_.on_started(child.pid());
      child.configuration()->has_run = true;
      if (std::exchange(starts_vrrp_first_, false))
        for (const auto &other : children_) children_.start_soon(other);
      if (!children_.any_starting() && std::ranges::none_of(children_, &Child::has_died)) has_begun_work_ = true;
      announce_start();
      // A child that was started with an older configuration has yet to answer the reload.
      if (child.configuration() == configurations_.upcoming()) reload_.on_answer(child, {});
      return;
    case ControlMessage::Kind::start_failed: start_failures_[child.kind()] = std::move(message.text); return;
    case ControlMessage::Kind::reloaded: return reload_.on_answer(child, message.text);
    case ControlMessage::Kind::reload_postponed: return reload_.on_postponed(child, message.text);
    case ControlMessage::Kind::status: return manager_.status(message.text);
    case ControlMessage::Kind::alive: return child.on_alive();
    case ControlMessage::Kind::awaits_script: return on_awaits_script(child);
    case ControlMessage::Kind::first_script_result: return restarts_.on_first_result(base::Clock::now());
    case ControlMessage::Kind::handed_over:
      if (!child.is_handing_over()) return;
      log_.info("{} child process({}) keeps running for a handover", child.facts().name, child.pid());
      operators_.pass_on_events(child);
      if (child.kind() == ChildKind::bfd) bfd_files_.on_gone(child.pid());
      child.on_handed_over();
      if (child.kind() == ChildKind::vrrp) guard_.on_handover();
      return exit_if_alone();
    case ControlMessage::Kind::session: return on_bfd_report(message);
    case ControlMessage::Kind::dump: return bfd_files_.write_dump(std::move(message.body));
    default: return operators_.on_message(child, std::move(message));
  }
}

/// systemd's timeout may be shorter than the wait for a stop script. Its SIGKILL would cut off that script.
void Supervisor::on_awaits_script(Child &child) {
  child.on_awaits_script(children_.stop_timeout());
  if (!children_.is_stopping()) return;
  const auto &timeout = running().config.global.shutdown_script_timeout;
  manager_.extend_timeout(children_.stop_timeout() + timeout.value_or(default_script_timeout));
}

/// Keeps the state of a BFD session for children that start later, and for the event history.
void Supervisor::on_bfd_report(const ControlMessage &message) {
  const auto report = from_bytes<SessionReport>(message.text);
  if (!report) return;
  const auto [known, is_new] = sessions_.try_emplace(report->session, report->event);
  if (!is_new && std::exchange(known->second, report->event) == report->event) return;
  if (report->event == base::BfdEvent::switched_off)
    return operators_.add_event(EventKind::bfd, report->session, "is switched off at the neighbour and counts as up");
  operators_.add_event(EventKind::bfd, report->session, is_good(report->event) ? "is up" : "is down");
}

void Supervisor::watchdog_tick() {
  if (!manager_.is_present()) return;
  const bool has_watchdog = manager_.watchdog() > base::Duration::zero();
  const auto period = has_watchdog ? manager_.watchdog() : base::Duration{default_heartbeat_timeout};
  if (has_watchdog) manager_.alive();
  if (!children_.is_stopping())
    for (auto &child : children_) child.check_heartbeat(period);
  lifeline_.call_after(watchdog_timer_, period / Heartbeat::beats_per_timeout, [this] { watchdog_tick(); });
}

StopFacts Supervisor::stop_facts(StopCause cause, pid_t sender) const {
  const bool has_scripts = !running().commands.empty();
  StopFacts facts{.cause = cause,
                  .ends_container = exit_ends_container(own_process_place(), sender),
                  .has_handover_option = options_.handover.has_value(),
                  .has_own_pid_file = has_own_pid_file_,
                  .has_service_manager = manager_.is_present(),
                  .has_service_socket = static_cast<bool>(service_socket_),
                  .has_track_scripts = has_scripts && !running().config.scripts.empty(),
                  .children = children_.states()};
  if (cause != StopCause::signal) return facts;
  facts.is_final = is_final_stop_announced();
  if (const auto script = has_scripts ? script_behind_stop(sender) : std::nullopt)
    facts.script = pid_with_name(*script);
  if (sender != 0 && sender != getpid()) facts.sender = pid_with_name(sender);
  facts.is_sent_by_systemd = is_systemd(sender);
  return facts;
}

void Supervisor::stop(int status, StopCause cause, pid_t sender) {
  if (children_.is_stopping()) return;
  auto facts = stop_facts(cause, sender);
  const auto now = base::Clock::now();
  facts.series = restarts_.verdict_after_stop(now, facts.script.has_value());
  // A denied probe leaves a line in the audit log, so the parent probes only if nothing else prevents the handover.
  if (plan_stop(facts).hands_over)
    if (const auto probed = probe_for_handover(); !probed) facts.denial = probed.error().message();
  const auto plan = plan_stop(facts);
  if (plan.records_restart) restarts_.on_stop(now, facts.script.has_value());
  if (facts.denial)
    log_.warning("{}", *plan.why_no_handover);
  else if (plan.why_no_handover)
    log_.info("{}", *plan.why_no_handover);
  execute_stop(status, plan);
  callbacks_.stopping(sender);
  exit_if_alone();
}

void Supervisor::execute_stop(int status, const StopPlan &plan) {
  status_ = status;
  if (status == exit_ok)
    log_.info(messages::stopping);
  else
    manager_.failed(status == exit_permission ? EPERM : EINVAL);
  manager_.stopping();
  reload_.abandon();
  operators_.stop(plan);
  // A child answers `hand_over` only after it has read these, so the parent does not exit too early.
  for (auto &child : children_)
    if (plan.hands_over && child.running()) operators_.pass_on_events(child);
  children_.stop(plan, service_socket_.borrow());
}

void Supervisor::exit_if_alone() {
  if (!children_.is_stopping() || children_.any_running()) return;
  guard_.release();
  if (guard_.is_idle()) operators_.save_events([this] { io_.stop(); });
}

}  // namespace sempervivum::daemon
