#include "daemon/process/supervisor.hpp"

#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <system_error>

#include "daemon/host/heap.hpp"
#include "daemon/log/messages.hpp"
#include "daemon/options/exit_code.hpp"
#include "daemon/options/runtime_paths.hpp"
#include "vrrp/plan/stop_hold.hpp"

namespace sempervivum::daemon {
namespace {

constexpr int beats_per_watchdog = 3;

constexpr std::array supervised_signals{SIGTERM, SIGINT, SIGHUP, SIGCHLD, SIGUSR1, SIGUSR2};

/// Signals a child answers with a dump.
std::vector<int> all_watched() {
  std::vector<int> numbers{supervised_signals.begin(), supervised_signals.end()};
  numbers.insert(numbers.end(), {SIGRTMIN + 2, SIGRTMAX - 1});
  return numbers;
}

}  // namespace

Supervisor::Supervisor(const Options &options, OperatorSockets sockets, base::Log log, const ServiceManager &manager,
                       std::shared_ptr<Configuration> configuration, Load load, Dump dump, Preview preview)
    : options_{options},
      sockets_{std::move(sockets)},
      transcript_{log},
      log_{transcript_.log()},
      manager_{manager},
      accepted_{std::move(configuration)},
      dump_{std::move(dump)},
      preview_{std::move(preview)},
      io_{1},
      stop_timer_{io_},
      watchdog_timer_{io_},
      rest_timer_{io_},
      reload_clock_{io_, log, [this] { request_reload(ReloadRule::tolerant); }},
      names_{io_, log, [this] { take_names(); }},
      reading_{io_, [this, read = std::move(load)] { return read(running()); },
               [this](ConfigReading::Result loaded) { take_reading(std::move(loaded)); }},
      order_store_{io_, log, sockets_.control.path},
      report_limit_{io_},
      status_service_{io_, log, [this](const std::string &what) { ask_for_reports(what); }},
      control_service_{io_, log,
                       [this](ReloadRule rule, ControlService::Reloaded done) {
                         waiting_for_next_.push_back(std::move(done));
                         request_reload(rule);
                       },
                       [this](ChildKind kind, ControlOrder order, AnswerTo answer) {
                         obey(kind, std::move(order), std::move(answer));
                       }} {
  control_service_.serve("/v1/reload/dry-run", "", [this](const HttpRequest &request, HttpServer::Respond respond) {
    this->preview(request, std::move(respond));
  });
  control_service_.serve("/v1/report", "Report", [this](const HttpRequest &, HttpServer::Respond respond) {
    write_report(std::move(respond));
  });
  signals_.emplace(io_, all_watched(), [this](const signalfd_siginfo &info) { on_signal(info); });
  for (const auto &row : child_table) children_.push_back(std::make_unique<Child>(row.kind, io_));
}

Outcome Supervisor::run() {
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  if (options_.handover) line_ = manager_.line();
  start_all();
  guard();
  if (!role_) {
    status_service_.open(sockets_.status);
    control_service_.open(sockets_.control);
    io_.run();
  }
  if (role_) return std::move(*role_);
  return status_;
}

bool Supervisor::needs(ChildKind kind) const {
  const auto &config = upcoming()->config;
  if (kind == ChildKind::bfd) return options_.run_bfd && !config.bfd_instances.empty();
  if (kind == ChildKind::checkers)
    return options_.run_checkers && (options_.run_all || !config.virtual_servers.empty());
  const bool has_statics =
      !config.static_addresses.empty() || !config.static_routes.empty() || !config.static_rules.empty();
  return options_.run_vrrp && (options_.run_all || !config.instances.empty() || has_statics);
}

void Supervisor::warn_if_idle() const {
  if (std::ranges::none_of(children_, [this](const auto &child) { return needs(child->kind); }))
    log_.warning(messages::nothing_to_run);
}

/// An override ends with its real server. Without virtual servers there is no checkers' process to see to that.
void Supervisor::drop_server_orders() const {
  if (options_.run_checkers && !needs(ChildKind::checkers))
    unlink(server_orders_path(options_, running().config.process).c_str());
}

void Supervisor::start_all() {
  warn_if_idle();
  drop_server_orders();
  for (const auto kind : {ChildKind::checkers, ChildKind::vrrp, ChildKind::bfd}) {
    if (needs(kind)) spawn(*find(kind));
    if (role_) return;
  }
  trim_heap_later();
  announce_start();
  reload_clock_.follow(running().config.global.files);
  names_.follow(running().config.global);
}

/// The delay leaves the CPU to the children while they start.
void Supervisor::trim_heap_later() { lifeline_.call_after(rest_timer_, std::chrono::seconds{1}, trim_heap); }

void Supervisor::spawn(Child &child) {
  auto ends = make_channel();
  if (!ends) {
    log_.error(messages::child_not_started, child.facts().name, ends.error().message());
    return stop(exit_fatal);
  }
  const auto parent = getpid();
  io_.notify_fork(boost::asio::execution_context::fork_prepare);
  const auto pid = fork();
  const int error = errno;
  if (pid == 0) return become(child, std::move(ends->second), parent);
  io_.notify_fork(boost::asio::execution_context::fork_parent);
  if (pid > 0) return attach(child, std::move(ends->first), pid);
  log_.error(messages::child_not_started, child.facts().name, std::generic_category().message(error));
  respawn(child, 0);
}

// In the child. notify_fork gives us a reactor of our own, so that destroying
// the parent's objects does not unregister anything from the parent's.
void Supervisor::become(const Child &child, base::UniqueFd control, pid_t parent) {
  io_.notify_fork(boost::asio::execution_context::fork_child);
  prctl(PR_SET_PDEATHSIG, SIGTERM);
  if (getppid() != parent) raise(SIGTERM);
  role_ = ChildRole{child.kind, std::move(control), upcoming()};
  role_->configuration->sessions = sessions_;
  role_->configuration->orders = order_store_.text();
  io_.stop();
}

void Supervisor::attach(Child &child, base::UniqueFd control, pid_t pid) {
  child.pid = pid;
  child.started = false;
  child.retired = false;
  child.configuration = upcoming();
  child.heartbeat.answered();
  child.reports_due.clear();
  child.channel = std::make_unique<ControlChannel>(
      io_, std::move(control),
      ControlChannel::Handlers{[this, &child](ControlMessage message) { on_message(child, std::move(message)); },
                               [] {}});
  log_.info(messages::starting_child, child.facts().name, pid);
}

Supervisor::Child *Supervisor::find(ChildKind kind) {
  const auto found = std::ranges::find_if(children_, [kind](const auto &child) { return child->kind == kind; });
  return found->get();
}

bool Supervisor::any_running() const {
  return std::ranges::any_of(children_, [](const auto &child) { return child->running(); });
}

/// Says once that everything that should run has started.
void Supervisor::announce_start() {
  const bool waiting =
      std::ranges::any_of(children_, [](const auto &child) { return child->running() && !child->started; });
  if (announced_ || waiting || stopping_) return;
  announced_ = true;
  if (any_running()) log_.info(messages::startup_complete);
  manager_.ready();
}

void Supervisor::on_signal(const signalfd_siginfo &info) {
  const int number = static_cast<int>(info.ssi_signo);
  if (number == SIGCHLD) return reap();
  if (number == SIGHUP) return request_reload(ReloadRule::tolerant);
  if (number == SIGTERM || (number == SIGINT && !options_.ignore_sigint)) return stop(exit_ok);
  if (number == SIGUSR1) dump_(running());
  if (number != SIGINT) forward(number);
}

void Supervisor::forward(int number) {
  for (const auto &child : children_) {
    if (child->running()) kill(child->pid, number);
  }
}

void Supervisor::reap() {
  int wait_status = 0;
  for (auto pid = waitpid(-1, &wait_status, WNOHANG); pid > 0; pid = waitpid(-1, &wait_status, WNOHANG)) {
    const auto found = std::ranges::find_if(children_, [pid](const auto &child) { return child->pid == pid; });
    if (found != children_.end()) on_death(**found, wait_status);
    if (role_) return;
  }
}

void Supervisor::on_death(Child &child, int wait_status) {
  const auto pid = std::exchange(child.pid, 0);
  child.channel.reset();
  child.timer.cancel();
  orders_.end(child.kind);
  if (stopping_ && child.kind == ChildKind::vrrp) end_others();
  if (stopping_) return finish_if_alone();
  if (!needs(child.kind)) return;
  // It was needed no longer, and is again.
  if (child.retired) return spawn(child);
  const auto death = judge_death(pid, wait_status);
  if (!death.text.empty()) log_.error("{}", death.text);
  note_event(EventKind::process, std::string{child.facts().pid_file}, death.text.empty() ? "has ended" : death.text);
  if (options_.respawn && restart_in_reload(child, pid, death.permanent != 0)) return;
  if (death.permanent != 0) return stop(death.permanent);
  if (!options_.respawn) {
    log_.error(messages::child_exiting, child.facts().name, pid);
    return stop(exit_ok);
  }
  respawn(child, pid);
}

void Supervisor::respawn(Child &child, pid_t died) {
  const auto delay = child.delay.next();
  if (died != 0) log_.error(messages::child_respawning, child.facts().name, died);
  log_.info(messages::child_delayed, child.facts().name, delay.count());
  lifeline_.call_after(child.timer, delay, [this, &child] {
    if (!stopping_ && !child.running()) spawn(child);
  });
}

void Supervisor::on_message(Child &child, ControlMessage message) {
  switch (message.kind) {
    case ControlMessage::Kind::started:
      child.started = true;
      child.configuration->proven = true;
      announce_start();
      // Else it has still to answer what it was asked after its start.
      return child.configuration == upcoming() ? answer(child, {}) : void();
    case ControlMessage::Kind::reloaded: return answer(child, message.text);
    case ControlMessage::Kind::status: return manager_.status(message.text);
    case ControlMessage::Kind::alive: return child.heartbeat.answered();
    case ControlMessage::Kind::handed_over: return let_go(child);
    case ControlMessage::Kind::session: return pass_on(message);
    case ControlMessage::Kind::events: return take_events(message.text);
    case ControlMessage::Kind::report: return take_report(child, message.text, std::move(message.file));
    case ControlMessage::Kind::order_answer: return orders_.take(message);
    case ControlMessage::Kind::standing_orders: return keep_orders(message);
    default: return;  // never from a child
  }
}

/// What BFD says, to those who track the session, and to those who are started later.
void Supervisor::pass_on(const ControlMessage &message) {
  const auto report = deserialise_report(message.text);
  if (!report) return;
  for (const auto &[kind, wanted] :
       {std::pair{ChildKind::vrrp, report->for_vrrp}, std::pair{ChildKind::checkers, report->for_checkers}}) {
    const auto &child = *find(kind);
    if (wanted && child.running()) child.channel->send({message.kind, message.text, {}});
  }
  sessions_[report->session] = report->event;
  if (report->event == base::BfdEvent::switched_off)
    return note_event(EventKind::bfd, report->session, "is switched off at the neighbour and counts as up");
  note_event(EventKind::bfd, report->session, is_good(report->event) ? "is up" : "is down");
}

/// One beat of the watchdog, and the next.
void Supervisor::guard() {
  if (role_ || manager_.watchdog() == base::Duration::zero()) return;
  manager_.alive();
  for (const auto &child : children_) check_heartbeat(*child);
  lifeline_.call_after(watchdog_timer_, manager_.watchdog() / beats_per_watchdog, [this] { guard(); });
}

void Supervisor::check_heartbeat(Child &child) {
  if (!child.running() || !child.started || stopping_) return;
  switch (child.heartbeat.beat(base::Clock::now(), manager_.watchdog())) {
    case Heartbeat::Need::nothing: return;
    case Heartbeat::Need::question: child.channel->send({ControlMessage::Kind::ask}); return;
    case Heartbeat::Need::end: break;
  }
  log_.error(messages::child_hangs, child.facts().name, child.pid, base::in_seconds(manager_.watchdog()));
  kill(child.pid, SIGKILL);
}

void Supervisor::stop(int status) {
  if (stopping_) return;
  stopping_ = true;
  status_ = status;
  if (status == exit_ok) log_.info(messages::stopping);
  if (status != exit_ok) manager_.failed(status == exit_permission ? EPERM : EINVAL);
  manager_.stopping();
  reading_.abandon();
  previews_.clear();
  for (const auto &child : children_) child->timer.cancel();
  end_in_order(status == exit_ok);
  lifeline_.call_after(stop_timer_, child_wait(), [this] { kill_leftovers(); });
  finish_if_alone();
}

/// What comes to an address that VRRP still answers for is balanced as long as that, and
/// neighbours that watch us by BFD are not to fail with us while one of them takes over.
void Supervisor::end_in_order(bool may_stay) {
  auto &vrrp = *find(ChildKind::vrrp);
  if (may_stay) hand_over(vrrp, {});
  if (may_stay && (vrrp.stays || !vrrp.running()))
    hand_over(*find(ChildKind::checkers), vrrp.stays ? stops_after_vrrp : "");
  if (!vrrp.running() || vrrp.stays) return end_others();
  kill(vrrp.pid, SIGTERM);
  auto &limit = find(ChildKind::checkers)->timer;
  lifeline_.call_after(limit, vrrp::time_to_release(running().config), [this] { end_others(); });
}

void Supervisor::end_others() {
  for (const auto &child : children_)
    if (child->running() && child->kind != ChildKind::vrrp && !child->stays) kill(child->pid, SIGTERM);
}

/// Tells the child to stay for a successor, if it can.
void Supervisor::hand_over(Child &child, std::string_view text) {
  if (!options_.handover || !child.running() || !child.started || child.retired) return;
  base::UniqueFd line{fcntl(line_.number(), F_DUPFD_CLOEXEC, 0)};
  child.stays = child.channel->send({ControlMessage::Kind::hand_over, std::string{text}, std::move(line)});
}

/// It stays, and is no longer ours.
void Supervisor::let_go(Child &child) {
  if (!stopping_) return;
  log_.info("{} child process({}) stays for a successor", child.facts().name, child.pid);
  child.pid = 0;
  finish_if_alone();
}

base::Duration Supervisor::child_wait() const { return vrrp::child_wait(running().config); }

void Supervisor::end_by_force(const Child &child) {
  log_.error("{} child process({}) did not stop within {} s: killed", child.facts().name, child.pid,
             std::chrono::duration_cast<std::chrono::seconds>(child_wait()).count());
  kill(child.pid, SIGKILL);
}

void Supervisor::kill_leftovers() {
  for (const auto &child : children_)
    if (child->running()) end_by_force(*child);
}

void Supervisor::finish_if_alone() {
  if (!any_running()) io_.stop();
}

}  // namespace sempervivum::daemon
