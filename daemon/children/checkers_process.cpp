#include "daemon/children/checkers_process.hpp"

#include <unistd.h>

#include <boost/asio/post.hpp>
#include <cerrno>
#include <utility>

#include "base/format.hpp"
#include "checkers/engine/check_log.hpp"
#include "checkers/plan/messages.hpp"
#include "checkers/plan/names.hpp"
#include "checkers/plan/probe_name.hpp"
#include "daemon/api/record.hpp"
#include "daemon/api/reload_trial.hpp"
#include "daemon/children/server_commands.hpp"
#include "daemon/dump/checkers_dump.hpp"
#include "daemon/dump/global_dump.hpp"
#include "daemon/host/heap.hpp"
#include "daemon/host/ipvs_access.hpp"
#include "daemon/log/messages.hpp"
#include "daemon/options/exit_code.hpp"
#include "daemon/options/runtime_paths.hpp"
#include "parser/source/snapshot.hpp"

namespace sempervivum::daemon {
namespace {

constexpr std::chrono::seconds first_check_round{5};
/// The predecessor first brings the kernel's table up to date, which may have thousands of entries.
constexpr std::chrono::seconds table_claim_timeout{5};

/// The engine's state, and what this process adds to it.
struct CheckersHandover : checkers::HandoverState {
  /// See ProbationRunner::on_probation().
  std::vector<std::string> scripts_on_probation{};
};
BOOST_DESCRIBE_STRUCT(CheckersHandover, (checkers::HandoverState), (scripts_on_probation))

std::vector<checkers::Plan> checkers_plans(const ConfigurationSet &configurations) {
  std::vector<checkers::Plan> plans;
  for (const auto &configuration : configurations) plans.push_back(checkers_plan(*configuration));
  return plans;
}

StartFailure failure_without_ipvs(const base::SystemError &error) {
  StartFailure failure{exit_status_for(error.code), {base::format(checkers::messages::no_ipvs, error.message())}};
  if (error.code == ENOENT) failure.lines.emplace_back(checkers::messages::no_ipvs_hint);
  return failure;
}

}  // namespace

checkers::Plan checkers_plan(const Configuration &configuration, checkers::Marking marking) {
  const auto resolve = [&](const auto &command, const auto &user) {
    return configuration.commands.find(command, user);
  };
  return checkers::make_plan(configuration.config, resolve, marking);
}

CheckersProcess::CheckersProcess(boost::asio::io_context &io, base::Log log, base::ScriptRunner &runner,
                                 Messenger &messenger, const Options &options, const ConfigurationSet &crashed_with)
    : io_{io},
      log_{log},
      runner_{runner, log},
      messenger_{messenger},
      options_{options},
      former_plans_{checkers_plans(crashed_with)},
      trim_timer_{io},
      observer_{io, log, options,
                CheckersObserver::Callbacks{[this] { return engine_->status(); },
                                            [this](std::size_t service, std::size_t server, std::int32_t weight) {
                                              engine_->set_weight(service, server, weight);
                                            }}} {}

EngineStart CheckersProcess::start(const Configuration &configuration, ParentCallbacks parent) {
  events_.send_with(std::move(parent.send_events));
  auto predecessor = parent.find_predecessor();
  if (!predecessor) return cannot_run(exit_shortage, predecessor.error().message());
  runner_.configure(configuration.commands.probations());
  const auto inherited = *predecessor ? take_over(**predecessor, configuration) : std::nullopt;
  if (*predecessor) parent.inherit_events((*predecessor)->take_event_history());
  if (inherited) sync_.inherit();
  auto engine = open(configuration);
  if (!engine) return std::unexpected(failure_without_ipvs(engine.error()));
  engine_ = std::move(*engine);
  if (*predecessor)
    engine_->notify_scripts().inherit(configuration.commands.with_groups((*predecessor)->take_notify_scripts()));
  apply_configuration(configuration);
  overrides_file_ = ServerOverridesFile{server_overrides_path(options_, configuration.config.process)};
  if (auto stored = overrides_file_.read())
    engine_->set_stored_overrides(std::move(*stored));
  else
    log_.error("The saved states of real servers cannot be applied: {}", stored.error().message());
  for (const auto &former : std::exchange(former_plans_, {})) engine_->inherit_services(former);
  auto configured = checkers_plan(configuration);
  engine_->inherit_services(configured);
  auto plan = marker_.start(configuration.config, std::move(configured),
                            child_pid_path(ChildKind::checkers, options_, configuration.config.process));
  engine_->inherit_services(marker_.take_former_services());
  engine_->start(plan ? std::move(*plan) : plan_without_marks(), inherited);
  log_configuration();
  save_overrides();
  trim_heap_later();
  return {};
}

/// Waits until the predecessor has exited. The IPVS table must not be read before that.
std::optional<checkers::HandoverState> CheckersProcess::take_over(HandoverClient &client,
                                                                  const Configuration &configuration) {
  observer_.set_predecessor(client.predecessor());
  std::optional<CheckersHandover> state;
  if (client.send_configuration(configuration.snapshot))
    state = record::from_json<CheckersHandover>(client.claim(table_claim_timeout));
  if (state && state->version != checkers::HandoverState::current_version) state.reset();
  if (state) runner_.restore(state->scripts_on_probation);
  if (state)
    log_.info("Taking over from process {}: {} virtual servers keep their state", client.predecessor(),
              state->services.size());
  else
    log_.warning(messages::not_taken_over, client.predecessor());
  client.wait_for_exit();
  return state;
}

void CheckersProcess::prepare_hand_over(const std::function<void()> &done) { engine_->when_settled(done); }

checkers::Plan CheckersProcess::plan_without_marks() const {
  return checkers_plan(*configuration_, checkers::Marking::unavailable);
}

void CheckersProcess::run_without_marks() { engine_->reload(plan_without_marks()); }

std::string CheckersProcess::hand_over() {
  messenger_.keep_fifos();
  marker_.halt();
  return record::to_json(CheckersHandover{engine_->hand_over(), runner_.on_probation()});
}

base::SystemResult<std::unique_ptr<checkers::Engine>> CheckersProcess::open(const Configuration &configuration) {
  const checkers::Engine::Dependencies dependencies{
      io_,
      log_,
      runner_,
      messenger_,
      fetcher_,
      [this](const checkers::ReportStateChange &change) { on_state_change(change); },
      [this](const checkers::CheckLocation &location, const checkers::ProbeReport &report) {
        on_check_changed(location, report);
      },
      [this](const std::string &subject, const std::string &text) {
        events_.add({.at = base::Clock::now(), .kind = EventKind::notify, .name = subject, .text = text});
      }};
  const checkers::Engine::Options options{.keep_table_at_stop = !options_.release_ipvs,
                                          .notify_wait = options_.notify_wait,
                                          .initialises_files = !configuration.joins_running_daemon};
  return open_for_ipvs(configuration.config, [&] { return checkers::Engine::open(dependencies, options); });
}

void CheckersProcess::on_state_change(const checkers::ReportStateChange &change) {
  observer_.on_state_change(change);
  if (change.stopping) return;
  const auto &service = *change.service;
  const auto name = change.server ? service.servers[*change.server].name() : service.name;
  const auto text = change.server ? base::format("{} in {}", change.up ? "up" : "down", service.name)
                                  : base::format("quorum {}", change.up ? "reached" : "lost");
  events_.add({.at = base::Clock::now(), .kind = EventKind::server, .name = name, .text = text});
}

void CheckersProcess::on_check_changed(const checkers::CheckLocation &location, const checkers::ProbeReport &report) {
  const auto name = checkers::probe_name(location.check.probe).log;
  const auto text =
      report.up ? base::format("{} succeeds", name) : base::format("{} fails: {}", name, report.outcome.why);
  events_.add({.at = base::Clock::now(), .kind = EventKind::check, .name = std::string{location.server}, .text = text});
}

std::expected<void, std::string> CheckersProcess::reload(const Configuration &configuration) {
  apply_configuration(configuration);
  runner_.configure(configuration.commands.probations());
  auto plan = marker_.reload(configuration.config, checkers_plan(configuration));
  engine_->inherit_services(marker_.take_former_services());
  engine_->reload(plan ? std::move(*plan) : plan_without_marks());
  log_configuration();
  save_overrides();
  trim_heap_later();
  return {};
}

/// Frees the memory used by the startup or reload and by the first round of checks, which logs a line per server.
void CheckersProcess::trim_heap_later() {
  engine_->when_settled([this] {
    trim_timer_.expires_after(first_check_round);
    trim_timer_.async_wait([](const boost::system::error_code &error) {
      if (!error) trim_heap();
    });
  });
}

void CheckersProcess::dump(DumpKind kind) {
  if (kind != DumpKind::data) return;
  log_.info(messages::printing_checkers, getpid());
  dumps_.write(dump_path(kind, "_check", options_, configuration_->config), dump_text(),
               parser::files_in_snapshot(source_of(*configuration_)));
}

std::string CheckersProcess::dump_text() const {
  const auto &config = configuration_->config;
  const auto details = engine_->details();
  return global_dump(*configuration_, options_, false) + topology_dump(config, details) + checks_dump(config, details);
}

void CheckersProcess::log_configuration() const {
  if (options_.dump_conf) log_dump(log_, dump_text());
}

void CheckersProcess::report(ReportKind, const ReportCallback &to) {
  reporter_.report(configuration_->config, engine_->status(), engine_->record_changes(), to);
}

void CheckersProcess::add_problems(base::Problems &problems) const {
  engine_->add_problems(problems);
  fetcher_.add_problems(problems);
  sync_.add_problems(problems);
  marker_.add_problems(problems);
  runner_.add_problems(problems);
  messenger_.add_problems(problems);
  observer_.add_problems(problems);
}

/// Saves the overrides of real servers. Until that succeeds they apply only for as long as this process runs.
void CheckersProcess::save_overrides() {
  const auto kept = overrides_file_.write(engine_->overrides());
  if (kept) return save_retry_.reset();
  if (!save_retry_.is_failing())
    log_.warning("Overrides of real servers will be lost at a restart: cannot {}", kept.error().message());
  save_retry_.schedule();
}

/// Replies once the kernel has applied the change.
void CheckersProcess::execute(const ControlCommand &command, const ReplyCallback &answer) {
  if (command.path == trial_begins_path || command.path == trial_ends_path) {
    engine_->set_on_trial(command.path == trial_begins_path);
    save_overrides();
    return answer({});
  }
  const auto parsed = parse_server_command(command, base::seconds_since_1970());
  if (!parsed) return answer({400, parsed.error() + "\n"});
  const auto result = engine_->execute(parsed->entry, parsed->forced);
  if (!result) return answer({result.error().unknown ? 404U : 409U, result.error().why + "\n"});
  save_overrides();
  engine_->when_settled(
      [answer, reply = server_reply(engine_->status(), result->location, result->changed)] { answer(reply); });
}

void CheckersProcess::apply_configuration(const Configuration &configuration) {
  configuration_ = &configuration;
  messenger_.configure(messenger_settings(configuration, configuration.config.global.lvs_notify_fifo, true));
  observer_.configure(configuration);
  sync_.configure(configuration.config, {});
  for (const auto &[session, event] : known_sessions(configuration, options_))
    engine_->on_bfd_state(session, is_good(event));
}

void CheckersProcess::update_names(const Configuration &configuration) {
  messenger_.configure_mail(mail_settings(configuration));
  observer_.update_names();
}

void CheckersProcess::on_bfd_report(const SessionReport &report) {
  log_session(report, log_);
  if (engine_) engine_->on_bfd_state(report.session, is_good(report.event));
}

void CheckersProcess::stop(std::function<void()> done) {
  trim_timer_.cancel();
  const auto one_has_stopped = [running = std::make_shared<int>(3), done = std::move(done)] {
    if (--*running == 0) done();
  };
  sync_.stop(one_has_stopped);
  marker_.halt();
  if (options_.release_ipvs)
    marker_.remove(one_has_stopped);
  else
    one_has_stopped();
  if (engine_) return engine_->stop(one_has_stopped);
  boost::asio::post(io_, one_has_stopped);
}

}  // namespace sempervivum::daemon
