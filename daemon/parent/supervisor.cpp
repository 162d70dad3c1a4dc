#include "daemon/parent/supervisor.hpp"

#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <utility>

#include "daemon/host/heap.hpp"
#include "daemon/ipc/byte_stream.hpp"
#include "daemon/log/messages.hpp"
#include "daemon/options/exit_code.hpp"
#include "daemon/options/runtime_paths.hpp"

namespace sempervivum::daemon {
namespace {

constexpr int beats_per_watchdog = 3;

}  // namespace

Supervisor::Supervisor(const Options &options, OperatorSockets sockets, base::Log log, const ServiceManager &manager,
                       std::shared_ptr<Configuration> configuration, Reload::Load load, Dump dump,
                       OperatorApi::Preview preview)
    : options_{options},
      transcript_{log},
      log_{transcript_.log()},
      manager_{manager},
      configurations_{std::move(configuration)},
      dump_{std::move(dump)},
      signals_{io_, std::array{SIGTERM, SIGINT, SIGHUP, SIGCHLD, SIGUSR1, SIGUSR2, SIGRTMIN + 2, SIGRTMAX - 1},
               [this](const signalfd_siginfo &info) { on_signal(info); }},
      children_{io_,
                options,
                log_,
                configurations_,
                [this](Child &child, ControlMessage message) { on_message(child, std::move(message)); },
                [this] { stop(exit_fatal); }},
      reload_{io_,
              log,
              log_,
              manager,
              configurations_,
              children_,
              std::move(load),
              {.began =
                   [this] {
                     transcript_.begin();
                     operators_.on_reload_begin();
                   },
               .settled = [this] { on_configuration_settled(); },
               .ended =
                   [this](bool succeeded) {
                     operators_.on_reload_end({succeeded, transcript_.end()}, reload_.skipped_errors());
                   }}},
      operators_{io_,
                 options,
                 std::move(sockets),
                 log,
                 configurations_,
                 children_,
                 std::move(preview),
                 [this](ReloadRule rule) { reload_.request(rule); }} {}

Outcome Supervisor::run() {
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  if (options_.handover) service_socket_ = manager_.store_socket();
  start_children();
  auto &role = children_.role();
  if (!role) {
    announce_start();
    reload_.start();
    watchdog_tick();
    operators_.open();
    io_.run();
  }
  if (!role) return status_;
  role->configuration->sessions = sessions_;
  role->configuration->orders = operators_.stored_orders();
  return std::move(*role);
}

void Supervisor::start_children() {
  children_.warn_if_idle();
  on_configuration_settled();
  for (const auto kind : {ChildKind::checkers, ChildKind::vrrp, ChildKind::bfd})
    if (children_.is_needed(kind) && !children_.role()) children_.spawn(children_[kind]);
}

void Supervisor::on_configuration_settled() {
  // An override ends when its real server is removed. Without virtual servers no checker process runs to do that.
  if (options_.run_checkers && !children_.is_needed(ChildKind::checkers))
    unlink(server_overrides_path(options_, configurations_.running().config.process).c_str());
  // The delay leaves the CPU to the children while they start.
  lifeline_.call_after(trim_timer_, std::chrono::seconds{1}, trim_heap);
}

/// Logs and notifies the service manager once, when all children have started.
void Supervisor::announce_start() {
  const bool waiting =
      std::ranges::any_of(children_, [](const Child &child) { return child.running() && !child.started; });
  if (announced_ || waiting || children_.is_stopping()) return;
  announced_ = true;
  if (children_.any_running()) log_.info(messages::startup_complete);
  manager_.ready();
}

void Supervisor::on_signal(const signalfd_siginfo &info) {
  const int number = static_cast<int>(info.ssi_signo);
  if (number == SIGCHLD) return reap();
  if (number == SIGHUP) return reload_.request(ReloadRule::tolerant);
  if (number == SIGINT && options_.ignore_sigint) return;
  if (number == SIGTERM || number == SIGINT) return stop(exit_ok);
  if (number == SIGUSR1) dump_(configurations_.running());
  for (const auto &child : children_)
    if (child.running()) kill(child.pid, number);
}

void Supervisor::reap() {
  int wait_status = 0;
  for (auto pid = waitpid(-1, &wait_status, WNOHANG); pid > 0; pid = waitpid(-1, &wait_status, WNOHANG)) {
    const auto found = std::ranges::find(children_, pid, &Child::pid);
    if (found != children_.end()) on_death(*found, wait_status);
    if (children_.role()) return;
  }
}

void Supervisor::on_death(Child &child, int wait_status) {
  const auto pid = std::exchange(child.pid, 0);
  child.channel.reset();
  child.timer.cancel();
  operators_.on_death(child);
  if (children_.is_stopping()) {
    if (child.kind == ChildKind::vrrp) children_.stop_others();
    return exit_if_alone();
  }
  if (!children_.is_needed(child.kind)) return;
  // One reload removed the need for this child, and a later one needs it again.
  if (child.retired) return children_.spawn(child);
  const auto death = classify_exit(pid, wait_status);
  if (!death.text.empty()) log_.error("{}", death.text);
  operators_.add_event(EventKind::process, std::string{child.facts().pid_file},
                       death.text.empty() ? "has ended" : death.text);
  if (options_.respawn && reload_.on_death(child, pid, death.permanent != 0)) return;
  if (death.permanent != 0) return stop(death.permanent);
  if (!options_.respawn) {
    log_.error(messages::child_exiting, child.facts().name, pid);
    return stop(exit_ok);
  }
  children_.respawn(child, pid);
}

void Supervisor::on_message(Child &child, ControlMessage message) {
  switch (message.kind) {
    case ControlMessage::Kind::started:
      child.started = true;
      child.configuration->has_run = true;
      announce_start();
      // A child that was started with an older configuration has yet to answer the reload.
      if (child.configuration == configurations_.upcoming()) reload_.on_answer(child, {});
      return;
    case ControlMessage::Kind::reloaded: return reload_.on_answer(child, message.text);
    case ControlMessage::Kind::status: return manager_.status(message.text);
    case ControlMessage::Kind::alive: return child.heartbeat.answered();
    case ControlMessage::Kind::handed_over:
      if (!children_.is_stopping()) return;
      log_.info("{} child process({}) keeps running for a handover", child.facts().name, child.pid);
      child.pid = 0;
      return exit_if_alone();
    case ControlMessage::Kind::session: return forward_bfd_report(message);
    default: return operators_.on_message(child, std::move(message));
  }
}

/// Passes the new state of a BFD session to the children that track it.
void Supervisor::forward_bfd_report(const ControlMessage &message) {
  const auto report = from_bytes<SessionReport>(message.text);
  if (!report) return;
  for (const auto &[kind, wanted] :
       {std::pair{ChildKind::vrrp, report->for_vrrp}, std::pair{ChildKind::checkers, report->for_checkers}}) {
    const auto &child = children_[kind];
    if (wanted && child.running()) child.channel->send({message.kind, message.text, {}});
  }
  sessions_[report->session] = report->event;
  if (report->event == base::BfdEvent::switched_off)
    return operators_.add_event(EventKind::bfd, report->session, "is switched off at the neighbour and counts as up");
  operators_.add_event(EventKind::bfd, report->session, is_good(report->event) ? "is up" : "is down");
}

void Supervisor::watchdog_tick() {
  const auto period = manager_.watchdog();
  if (period == base::Duration::zero()) return;
  manager_.alive();
  for (auto &child : children_) children_.check_heartbeat(child, period);
  lifeline_.call_after(watchdog_timer_, period / beats_per_watchdog, [this] { watchdog_tick(); });
}

void Supervisor::stop(int status) {
  if (children_.is_stopping()) return;
  status_ = status;
  if (status == exit_ok)
    log_.info(messages::stopping);
  else
    manager_.failed(status == exit_permission ? EPERM : EINVAL);
  manager_.stopping();
  reload_.abandon();
  operators_.stop();
  children_.stop(status == exit_ok, service_socket_.borrow());
  exit_if_alone();
}

void Supervisor::exit_if_alone() {
  if (!children_.any_running()) io_.stop();
}

}  // namespace sempervivum::daemon
