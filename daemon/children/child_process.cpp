#include "daemon/children/child_process.hpp"

#include <signal.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "base/denial.hpp"
#include "base/format.hpp"
#include "base/shortage.hpp"
#include "daemon/api/health.hpp"
#include "daemon/api/record.hpp"
#include "daemon/children/checkers_clean_up.hpp"
#include "daemon/children/checkers_process.hpp"
#include "daemon/ipc/byte_stream.hpp"
#include "daemon/log/messages.hpp"
#include "daemon/options/runtime_paths.hpp"
#include "vrrp/plan/stop_times.hpp"
#include "vrrp/track/file_monitor.hpp"

namespace sempervivum::daemon {
namespace {

std::vector<int> watched_signals() {
  return {SIGTERM, SIGINT, SIGHUP, SIGUSR1, SIGUSR2, SIGXCPU, SIGRTMIN + 2, SIGRTMAX - 1, event::parent_death_signal()};
}

/// This is less than any child_wait_time.
constexpr std::chrono::milliseconds awaited_script_interval{250};

/// The VRRP process tracks every file that is defined, and the checker process only those of its checks.
std::vector<vrrp::FilePlan> tracked_files(const Configuration &configuration, const Options &options) {
  auto files = vrrp::tracker_plan(configuration.config).files;
  if (files.empty() || needs_vrrp(configuration.config, options)) return files;
  if (!needs_checkers(configuration.config, options)) return {};
  std::erase_if(files, [checked = checkers_plan(configuration).files](const vrrp::FilePlan &file) {
    return !std::ranges::contains(checked, file.name, &event::TrackedFile::name);
  });
  return files;
}

/// Applies init_file in a running daemon. Only new files have no value that could be continued. Unless the daemon
/// `restarts`, a file that exists stays as it is.
void initialise_new_files(boost::asio::io_context &io, base::Log log, const Options &options,
                          const Configuration &before, const Configuration &after, bool restarts) {
  auto files = tracked_files(after, options);
  std::erase_if(files, [](const vrrp::FilePlan &file) { return !file.init; });
  if (files.empty()) return;
  std::erase_if(files, [known = tracked_files(before, options)](const vrrp::FilePlan &file) {
    return std::ranges::contains(known, file.path, &vrrp::FilePlan::path);
  });
  for (auto &file : files) file.init->overwrite = file.init->overwrite && restarts;
  vrrp::FileMonitor{io, log, [](const std::string &) {}}.initialise(files);
}

}  // namespace

EngineStart cannot_run(int status, std::string_view reason) {
  return std::unexpected(StartFailure{status, {base::format(messages::cannot_run, reason)}});
}

ChildProcess::ChildProcess(boost::asio::io_context &io, base::Log log, ChildRole role, Engine &engine,
                           ScriptRunner &runner, PidFile &pid_file, const Options &options)
    : io_{io},
      log_{log},
      kind_{role.kind},
      configuration_{std::move(role.configuration)},
      engine_{engine},
      runner_{runner},
      pid_file_{pid_file},
      options_{options},
      signals_{io_, watched_signals(), [this](const signalfd_siginfo &info) { on_signal(info); }},
      channel_{io_, std::move(role.control),
               ControlChannel::Callbacks{[this](ControlMessage message) { on_message(std::move(message)); },
                                         [this] { on_parent_gone(); }}} {
  if (kind_ == ChildKind::bfd) {
    to_vrrp_.emplace(io_, std::move(role.vrrp_feed));
    to_checkers_.emplace(io_, std::move(role.checkers_feed));
  } else {
    from_bfd_.emplace(io_, std::move(kind_ == ChildKind::vrrp ? role.vrrp_feed : role.checkers_feed),
                      [this](const SessionReport &report) { engine_.on_bfd_report(report); });
    if (role.joined) initialise_new_files(io_, log_, options_, *role.joined, *configuration_, false);
  }
  wait_for_reports();
}

EngineStart ChildProcess::run() {
  apply_global_settings();
  if (auto started = engine_.start(*configuration_, parent_callbacks()); !started) return started;
  engine_.when_applied(lifeline_.guard([this] { channel_.send({ControlMessage::Kind::started}); }));
  io_.run();
  // The events of the stop are still queued. After a handover the parent has gone.
  if (auto lines = engine_.unsent_events(); !lines.empty() && !handover_server_)
    channel_.send({.kind = ControlMessage::Kind::event_history, .body = std::move(lines)});
  if (kind_ == ChildKind::vrrp && handover_server_ && stopping_) clean_up_after_checkers_crash();
  log_.info(messages::child_stopped);
  return {};
}

/// No successor has come. Only a checker process that was killed has left its pid file.
void ChildProcess::clean_up_after_checkers_crash() {
  // The parent may kill that process only later. It then finds this socket closed, and cleans up itself.
  handover_server_.reset();
  const auto &config = configuration_->config;
  const auto pid_path = child_pid_path(ChildKind::checkers, options_, config.process);
  if (needs_checkers(config, options_) && access(pid_path.c_str(), F_OK) == 0)
    clean_up_after_checkers(log_, options_, *configuration_, {});
}

ParentCallbacks ChildProcess::parent_callbacks() {
  using Kind = ControlMessage::Kind;
  return {
      .show_status = [this](const std::string &line) { channel_.send_latest({Kind::status, line}); },
      .report_session = [this](const SessionReport &report) { publish(report); },
      .store_overrides =
          [this](const std::string &overrides) { channel_.send_latest({.kind = Kind::overrides, .body = overrides}); },
      .write_dump = [this](std::string text) { channel_.send_latest({.kind = Kind::dump, .body = std::move(text)}); },
      .send_events =
          [this](const std::string &bytes) {
            if (handover_server_ || !channel_.is_idle()) return false;
            channel_.send({Kind::events, bytes});
            return true;
          },
      .inherit_events =
          [this](std::string lines) { channel_.send({.kind = Kind::event_history, .body = std::move(lines)}); },
      .report_ready = [this] { channel_.send({Kind::ready}); },
      .report_first_result = [this] { channel_.send_latest({Kind::first_script_result}); },
      .find_predecessor = [this] { return find_predecessor(); }};
}

// A predecessor stops when it finds that a daemon without handover support has the pid file. That needs no permission.
HandoverClient::Found ChildProcess::find_predecessor() {
  auto found = HandoverClient::find(pid_file_.path());
  if (const auto typed = options_.typed_paths.find(pid_file_.path());
      found && !found->has_value() && typed != options_.typed_paths.end())
    found = HandoverClient::find(typed->second);
  if (found || !base::is_denial(found.error().code)) return found;
  log_.warning("The handover is denied, so the old process has to stop first: {}", found.error().message());
  pid_file_.while_unlocked([this] {
    if (!HandoverClient::wait_until_gone(pid_file_.path())) log_.warning("The old process has not stopped in time");
  });
  return std::nullopt;
}

void ChildProcess::publish(const SessionReport &report) {
  if (report.for_vrrp) to_vrrp_->publish(report);
  if (report.for_checkers) to_checkers_->publish(report);
  channel_.send_latest({ControlMessage::Kind::session, to_bytes(report)}, report.session);
}

void ChildProcess::on_signal(const signalfd_siginfo &info) {
  const int number = static_cast<int>(info.ssi_signo);
  if (number == SIGTERM && info.ssi_code == SI_QUEUE && info.ssi_int == stop_and_end_checks) ends_checks_ = true;
  if (number == SIGTERM || (number == SIGINT && !options_.ignore_sigint)) return stop();
  if (number == event::parent_death_signal()) return on_parent_gone();
  if (number == SIGXCPU) log_.warning("This process ran at realtime priority for longer than rlimit_rttime allows");
  if (const auto kind = dump_of_signal(number)) engine_.dump(*kind);
}

// The next daemon kills a child without a parent after a few seconds, so the stop scripts must not wait.
void ChildProcess::on_parent_gone() {
  if (handover_server_) return;
  end_notify_waits();
  stop();
}

void ChildProcess::on_message(ControlMessage message) {
  if (message.kind == ControlMessage::Kind::hand_over)
    return hand_over(from_bytes<HandOver>(message.text).value_or(HandOver{}), std::move(message.file));
  if (message.kind == ControlMessage::Kind::decommission) return decommission();
  if (message.kind == ControlMessage::Kind::names) return update_names(message.text);
  if (const auto request = decode_request(message)) return report(request->kind);
  if (message.kind == ControlMessage::Kind::command) return execute(message);
  if (message.kind == ControlMessage::Kind::ask) return channel_.send_latest({ControlMessage::Kind::alive});
  if (message.kind == ControlMessage::Kind::reload) return reload(std::move(message));
  if (message.kind == ControlMessage::Kind::event_history) event_history_ += message.body;
}

// Planning looks up interfaces. During a shortage they would seem to be missing.
void ChildProcess::reload(ControlMessage message) {
  if (const auto probe = base::probe_for_shortage(); !probe)
    return channel_.send({ControlMessage::Kind::reload_postponed, probe.error().message()});
  reload(std::move(message.body), DnsResults::deserialise(message.text).value_or(DnsResults{}),
         lifeline_.guard(
             [this](const std::string &refusal) { channel_.send({ControlMessage::Kind::reloaded, refusal}); }));
}

/// Does not call `done` if the process is stopping.
void ChildProcess::reload(std::string snapshot, const DnsResults &names,
                          std::function<void(const std::string &refusal)> done) {
  if (stopping_) return;
  log_.info(messages::child_reloading);
  if (handover_server_ && snapshot == configuration_->snapshot) return done({});
  auto configuration = from_snapshot(std::move(snapshot));
  if (!configuration) return done(configuration.error());
  // The snapshot of a successor comes without results.
  if (const auto &known = configuration_->names; known.is_host_resolved)
    (*configuration)->names.merge({.mail_server = std::nullopt, .host = known.host});
  (*configuration)->names.merge(names);
  if (kind_ != ChildKind::bfd)
    initialise_new_files(io_, log_, options_, *configuration_, **configuration, static_cast<bool>(handover_server_));
  if (const auto accepted = engine_.reload(**configuration); !accepted) return done(accepted.error());
  configuration_ = std::move(*configuration);
  runner_.unrunnable().clear();
  apply_global_settings();
  engine_.when_applied([done = std::move(done)] { done({}); });
}

void ChildProcess::apply_global_settings() {
  const auto &global = configuration_->config.global;
  tuner_.apply(global.*traits(kind_).tuning);
  runner_.starter().configure(global.enable_script_security);
}

void ChildProcess::update_names(const std::string &text) {
  const auto found = DnsResults::deserialise(text);
  if (!found || stopping_) return;
  configuration_->names.merge(*found);
  engine_.update_names(*configuration_);
}

// Even an empty report is sent, because it shows that this process does not hang.
void ChildProcess::report(ReportKind kind) {
  if (kind == ReportKind::status) {
    base::Problems problems;
    engine_.add_problems(problems);
    sort_by_kind(problems.list);
    if (const auto *scripts = engine_.notify_scripts()) scripts->add_problems(problems, base::Clock::now());
    runner_.unrunnable().add_problems(problems);
    send_report(channel_, {.kind = ReportKind::problems, .body = record::to_json(problems.list)});
  }
  engine_.report(
      kind, [reports = reports_, kind](std::string json) { reports->put({.kind = kind, .body = std::move(json)}); });
}

void ChildProcess::wait_for_reports() {
  reports_ready_.when_readable([this] {
    wait_for_reports();
    for (auto &report : reports_->take()) send_report(channel_, std::move(report));
  });
}

/// A damaged message gets no reply. Only the parent writes to this channel.
void ChildProcess::execute(const ControlMessage &message) {
  const auto numbered = decode_command(message);
  if (!numbered) return;
  const ReplyCallback answer = lifeline_.guard([this, number = numbered->number](const CommandReply &reply) {
    channel_.send(to_message(NumberedReply{number, reply}));
  });
  if (stopping_) return answer({503, "this process is shutting down\n"});
  if (is_abandoned(*numbered, base::Clock::now()))
    return answer({503, "this process did not answer in time, so the command is cancelled\n"});
  channel_.send(to_message(NumberedReply{numbered->number, {command_begun, {}}}));
  engine_.execute(numbered->command, answer);
}

void ChildProcess::decommission() {
  if (!stopping_) engine_.decommission();
  stop();
}

/// Keeps running for a successor while the parent exits. The pid file is released so that the successor can write it.
void ChildProcess::hand_over(const HandOver &terms, base::UniqueFd service_socket) {
  if (stopping_ || handover_server_) return;
  ends_checks_ = terms.ends_checks;
  const auto limit = options_.handover.value_or(std::chrono::seconds{0});
  const auto table_delay = terms.stops_after_vrrp ? vrrp::time_to_release(configuration_->config) : base::Duration{};
  auto server =
      HandoverServer::open(io_, pid_file_.path(), limit, std::move(service_socket), handover_callbacks(table_delay));
  if (!server) {
    log_.error("Cannot wait for a handover: {}", server.error().message());
    return stop();
  }
  handover_server_ = std::move(*server);
  if (!ends_checks_) runner_.let_checks_finish();
  if (terms.starts_no_checks) engine_.stop_track_scripts();
  engine_.await_successor();
  prctl(PR_SET_PDEATHSIG, 0);
  pid_file_ = PidFile{};
  log_.info("Waiting up to {} s for a new process to take over", limit.count());
  channel_.send({ControlMessage::Kind::handed_over});
}

/// `delay` is the time for which the IPVS table stays if no successor comes.
HandoverServer::Callbacks ChildProcess::handover_callbacks(base::Duration delay) {
  HandoverServer::Callbacks callbacks;
  callbacks.reload = [this](std::string snapshot, std::function<void(const std::string &)> done) {
    reload(std::move(snapshot), {}, std::move(done));
  };
  callbacks.prepare = [this](std::function<void()> ready) {
    engine_.prepare_hand_over([this, ready = std::move(ready)] {
      if (!stopping_) ready();
    });
  };
  callbacks.handover_state = [this] { return engine_.hand_over(); };
  callbacks.notify_scripts = [this] {
    const auto *scripts = engine_.notify_scripts();
    return scripts == nullptr ? std::vector<event::NotifyEvent>{} : scripts->unfinished();
  };
  callbacks.end_waits = [this] { end_notify_waits(); };
  callbacks.event_history = [this] { return event_history_ + engine_.unsent_events(); };
  callbacks.handed_over = [this](pid_t successor) {
    log_.info("Handed over to process {}", successor);
    if (ends_checks_) runner_.end_checks();
    runner_.let_scripts_outlive_process();
    io_.stop();
  };
  callbacks.unclaimed = [this, path = pid_file_.path(), delay] { on_unclaimed(path, delay); };
  // A stopping VRRP process would remove the filter rules and sysctls of a successor that ran beside it.
  callbacks.is_exclusive = kind_ == ChildKind::vrrp;
  return callbacks;
}

void ChildProcess::end_notify_waits() {
  if (auto *scripts = engine_.notify_scripts()) scripts->end_waits();
}

void ChildProcess::on_unclaimed(const std::string &pid_path, base::Duration delay) {
  log_.info("No new process took over from the {} process: stopping it", traits(kind_).name);
  if (kind_ != ChildKind::checkers) return stop();
  if (is_running(pid_path)) return release_table(pid_path);
  lifeline_.call_after(release_timer_, delay, [this, pid_path] { release_table(pid_path); });
}

/// A checker process that started without a handover has adopted the IPVS table, which must then stay. Otherwise the
/// lock on the pid file makes the next process wait until the table is empty.
void ChildProcess::release_table(const std::string &pid_path) {
  if (stopping_) return;
  if (!is_running(pid_path)) {
    auto written = PidFile::write(pid_path);
    if (written) pid_file_ = std::move(*written);
    if (written || written.error().code != EWOULDBLOCK) return stop();
  }
  log_.info("Another process has the IPVS table now: leaving it as it is");
  stopping_ = true;
  // The other process has read the table from the kernel, and needs no state.
  std::ignore = engine_.hand_over();
  end_notify_waits();
  runner_.let_scripts_outlive_process();
  io_.stop();
}

void ChildProcess::stop() {
  if (stopping_) return;
  stopping_ = true;
  for (const auto &path : runner_.running_checks())
    log_.info("Check script {} is running at the stop, and {}", path, ends_checks_ ? "is ended" : "may finish");
  if (ends_checks_)
    runner_.end_checks();
  else
    runner_.let_checks_finish();
  engine_.stop([this] { io_.stop(); });
  report_awaited_script();
}

void ChildProcess::report_awaited_script() {
  lifeline_.call_after(awaited_script_timer_, awaited_script_interval, [this] {
    const auto *scripts = engine_.notify_scripts();
    if (scripts != nullptr && scripts->is_script_awaited(base::Clock::now()))
      channel_.send_latest({ControlMessage::Kind::awaits_script});
    report_awaited_script();
  });
}

}  // namespace sempervivum::daemon
