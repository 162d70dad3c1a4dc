#include "daemon/parent/operator_api.hpp"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <ranges>
#include <string>
#include <utility>
#include <vector>

#include "base/format.hpp"
#include "base/wall_time.hpp"
#include "daemon/api/control_records.hpp"
#include "daemon/api/page.hpp"
#include "daemon/api/script_trial.hpp"
#include "daemon/config/configuration.hpp"
#include "daemon/config/file_check.hpp"
#include "daemon/ipc/command.hpp"
#include "daemon/options/runtime_paths.hpp"
#include "daemon/options/version.hpp"
#include "daemon/parent/unused_configuration.hpp"

namespace sempervivum::daemon {
namespace {

/// This is less than the status process waits between two requests.
constexpr base::Duration min_request_interval = std::chrono::milliseconds{150};
/// Limits the wait for a disk or name service that hangs.
constexpr std::chrono::seconds preview_timeout{30};
/// A daemon that has been ready for this time is in no restart loop.
constexpr std::chrono::seconds stable_run_time{10};

EventRecord stop_event(const StopPlan &plan, double at) {
  EventRecord event{.at = at, .kind = EventKind::process, .name = std::string{parent_process_name}, .text = "stops"};
  if (!plan.asked_by.empty()) event.text += " at the request of " + plan.asked_by;
  if (plan.is_by_script) event.reason = std::string{stop_by_script};
  if (plan.hands_over) {
    event.text += ", and gives up its VIPs unless a new daemon takes over";
    event.reason = std::string{stop_for_handover};
  }
  return event;
}

/// Refuses `keepalivedctl try SCRIPT` for a name that is unknown.
std::optional<CommandReply> trial_refusal(const Configuration &running, const std::string &name) {
  const auto names = running.config.scripts | std::views::transform(&parser::Script::name);
  if (std::ranges::contains(names, name)) return std::nullopt;
  return CommandReply{404, base::format("no vrrp_script is named '{}'; the running configuration has {}\n", name,
                                        names.empty() ? "none" : base::join(names, ", "))};
}

}  // namespace

OperatorApi::OperatorApi(boost::asio::io_context &io, const Options &options, OperatorSockets sockets, base::Log log,
                         const Configurations &configurations, Children &children, const VipGuard &guard,
                         ReloadTrial &trial, Preview preview, std::function<void(ReloadRule)> request_reload)
    : io_{io},
      options_{options},
      sockets_{std::move(sockets)},
      configurations_{configurations},
      children_{children},
      guard_{guard},
      preview_{std::move(preview)},
      commands_{io},
      override_store_{io, log, sockets_.control.path},
      unready_starts_{unready_starts_path(options, configurations.running().config.process)},
      event_store_{io, log, event_file_path(options, configurations.running().config.process), events_},
      files_{io, options, [this] { send_own_status(); }},
      report_writer_{io, configurations, events_},
      status_service_{io, log, [this](const ReportRequest &request) { on_report_request(request); }},
      control_service_{io, log,
                       [this, reload = std::move(request_reload)](ReloadRule rule, ControlService::Reloaded done) {
                         waiting_for_next_.push_back(std::move(done));
                         reload(rule);
                       },
                       [this](ChildKind kind, ControlCommand command, ReplyCallback answer) {
                         execute(kind, std::move(command), std::move(answer));
                       }} {
  control_service_.serve(
      std::string{dry_run_path}, "",
      [this](const HttpRequest &request, const HttpServer::Respond &respond) { this->preview(request, respond); });
  control_service_.serve(running_source_path, "", [this](const HttpRequest &, const HttpServer::Respond &respond) {
    respond({200, std::string{source_of(configurations_.running())}, "application/octet-stream"});
  });
  control_service_.serve(
      std::string{script_trial_path}, "Try",
      [this](const HttpRequest &request, const HttpServer::Respond &respond) { try_script(request, respond); });
  control_service_.serve("/v1/report", "Report", [this](const HttpRequest &, HttpServer::Respond respond) {
    report_writer_.request(children_[ChildKind::vrrp], std::move(respond));
  });
  serve_trials(trial);
}

void OperatorApi::serve_trials(ReloadTrial &trial) {
  const auto handle = [this, &trial](const HttpRequest &request, const HttpServer::Respond &respond) {
    if (children_.is_stopping()) return respond({503, "keepalived is shutting down\n"});
    // The command judges the status that it reads next.
    status_service_.pass_on({ReportKind::outdated});
    respond({200, record::to_json(trial.handle(read_request<ReloadTrialRequest>(request.body))), "application/json"});
  };
  control_service_.serve(std::string{reload_trial_path}, "", handle);
  const auto announce = [this](const HttpRequest &request, const HttpServer::Respond &respond) {
    commands_.submit(ChildKind::vrrp, command_channel(ChildKind::vrrp), {request.target, request.body, {}},
                     [respond](const CommandReply &reply) { respond(to_http(reply)); });
  };
  control_service_.serve(std::string{announce_path}, "", announce);
}

void OperatorApi::open() {
  if (children_.is_needed(ChildKind::vrrp)) unready_starts_.on_start(base::Clock::now());
  status_service_.open(sockets_.status);
  control_service_.open(sockets_.control);
}

void OperatorApi::stop(const StopPlan &plan) {
  previews_.clear();
  stable_timer_.cancel();
  const auto now = base::Clock::now();
  const bool discards = plan.leaves_no_files && !unready_starts_.continues_series();
  // A handover needs no file, because the children carry the events.
  if (discards) event_store_.discard();
  if (plan.hands_over || discards)
    unready_starts_.end();
  else if (children_.is_needed(ChildKind::vrrp))
    unready_starts_.on_stop(now, plan.is_by_script);
  events_.insert(stop_event(plan, base::wall_time(now)));
  on_new_events();
}

void OperatorApi::on_ready() {
  // The stop has settled the count already.
  if (children_.is_stopping()) return;
  unready_starts_.on_ready();
  on_new_events();
  if (unready_starts_.count() == 0) return;
  lifeline_.call_after(stable_timer_, stable_run_time, [this] {
    unready_starts_.end_if_ready();
    on_new_events();
  });
}

void OperatorApi::on_death(const Child &child) {
  commands_.end(child.kind());
  const bool starts_again = options_.respawn && !children_.is_stopping() && children_.is_needed(child.kind());
  if (child.kind() == ChildKind::vrrp && starts_again) unready_starts_.on_start(base::Clock::now());
}

void OperatorApi::on_message(Child &child, ControlMessage message) {
  switch (message.kind) {
    case ControlMessage::Kind::events:
      for (const auto &event : read_events(message.text)) events_.add(event);
      return on_new_events();
    case ControlMessage::Kind::event_history:
      events_.inherit(message.body);
      resends_events_ = true;
      return on_new_events();
    case ControlMessage::Kind::report:
      if (auto report = decode_report(std::move(message))) on_report(child, std::move(*report));
      return;
    case ControlMessage::Kind::ready: return on_ready();
    case ControlMessage::Kind::command_reply: return commands_.on_reply(message);
    case ControlMessage::Kind::overrides:
      // They arrive before the answer to the command that has changed them.
      if (child.kind() != ChildKind::bfd) override_store_.keep(std::move(message.body));
      return;
    default: return;
  }
}

/// If the VRRP process does not answer, the results of its scripts and BFD sessions are unknown.
void OperatorApi::preview(const HttpRequest &request, const HttpServer::Respond &respond) {
  const auto &child = children_[ChildKind::vrrp];
  commands_.submit(ChildKind::vrrp, child.has_started() ? child.channel() : nullptr,
                   {std::string{running_results_path}, {}, {}}, [this, request, respond](const CommandReply &reply) {
                     if (children_.is_stopping()) return respond({503, "keepalived is shutting down\n"});
                     const auto results = record::from_json<vrrp::RunningResults>(reply.body);
                     begin_preview(request, results.value_or(vrrp::RunningResults{}), respond);
                   });
}

void OperatorApi::begin_preview(const HttpRequest &request, const vrrp::RunningResults &results,
                                const HttpServer::Respond &respond) {
  const auto dry_run = read_request<DryRunRequest>(request.body);
  auto answer = [respond](std::optional<std::string> result) {
    if (!result) return respond({503, "the file could not be read in time\n"});
    respond({200, std::move(*result), "application/json"});
  };
  const auto number = ++last_preview_;
  auto begun = SideProcess::begin(
      io_,
      [this, file = dry_run.file, results, rule = reload_rule(dry_run.force)] {
        return preview_(configurations_.running(), file, rule, results);
      },
      preview_timeout,
      [this, number, answer](std::optional<std::string> result) {
        previews_.erase(number);
        answer(std::move(result));
      });
  if (!begun) return respond({503, "cannot " + begun.error().message() + "\n"});
  previews_.emplace(number, std::move(*begun));
}

/// The status process is untrusted, so its requests are validated and rate-limited.
void OperatorApi::on_report_request(const ReportRequest &request) {
  const auto now = base::Clock::now();
  switch (request.kind) {
    case ReportKind::status:
      if (now - status_requested_at_ < min_request_interval) return;
      status_requested_at_ = now;
      files_.update(configurations_.running());
      for (auto &child : children_) child.request_report(request.kind, now);
      return;
    case ReportKind::json_dump: return children_[ChildKind::vrrp].request_report(request.kind, now);
    case ReportKind::events:
      if (events_.last() == 0) status_service_.pass_on({ReportKind::events});
      return await_events(0);
    case ReportKind::newer_events: return await_events(request.after);
    default: return;
  }
}

void OperatorApi::on_report(Child &child, Report report) {
  if (!makes_report(child.kind(), report.kind)) return;
  child.on_report(report.kind);
  if (report.kind == ReportKind::recording) return report_writer_.finish(report.body);
  report.from = child.kind();
  status_service_.pass_on(std::move(report));
}

std::vector<Problem> OperatorApi::problems_with(const Child &child) const {
  auto problems = child.kind() == ChildKind::vrrp ? guard_.problems() : std::vector<Problem>{};
  if (child.has_died())
    problems.push_back({HealthLevel::critical,
                        base::format("the {} process has died, and is not back yet", child.facts().pid_file),
                        ProblemKind::process_died});
  return problems;
}

void OperatorApi::send_own_status() {
  const auto source = source_options(options_);
  ParentReport report{
      .daemon = {.version = std::string{own_version()},
                 .pid = getpid(),
                 .started = base::rounded(reloads_.started.time_of_day()),
                 .config_file = (std::filesystem::path{source.working_directory} / source.file).string(),
                 .config_id = source.built_ins.config_id},
      .reload = {.ok = reloads_.ok,
                 .at = base::rounded(reloads_.at.time_of_day()),
                 .succeeded_at = base::rounded(reloads_.succeeded_at.time_of_day()),
                 .file_is_newer = files_.differs(),
                 .skipped_errors = reloads_.skipped_errors,
                 .delayed_by = reload_delayed_by_,
                 .unused_scripts = configurations_.running().unused_scripts,
                 .errors = configurations_.running().errors.size()}};
  if (files_.is_undone()) report.reload.undone = true;
  auto own_problems =
      unused_configuration(configurations_.running().config, options_, *report.daemon.config_file, built_in_features());
  auto loop = unready_starts_.problem(base::Clock::now());
  if (loop && !unready_starts_.is_ready() && children_.is_needed(ChildKind::vrrp))
    own_problems.push_back(std::move(*loop));
  override_store_.add_problems(own_problems);
  files_.add_problems(own_problems);
  if (!own_problems.empty()) report.daemon.problems = std::move(own_problems);
  if (children_.is_stopping()) report.daemon.stopping = true;
  for (const auto &child : children_) {
    if (!children_.is_needed(child.kind()) && !child.running()) continue;
    report.processes.push_back({std::string{child.facts().pid_file}, child.pid(), child.has_started()});
    if (auto problems = problems_with(child); !problems.empty()) report.processes.back().problems = std::move(problems);
  }
  status_service_.pass_on({.kind = ReportKind::parent_status, .body = record::to_json(report)});
}

ControlChannel *OperatorApi::command_channel(ChildKind kind) const {
  const auto &child = children_[kind];
  const bool runs = child.has_started() && !child.is_decommissioned() && !children_.is_stopping();
  return runs ? child.channel() : nullptr;
}

void OperatorApi::try_script(const HttpRequest &request, const HttpServer::Respond &respond) {
  const auto name = read_request<TrialRequest>(request.body).script;
  const auto answer = [respond](const CommandReply &reply) { respond(to_http(reply)); };
  if (const auto refusal = trial_refusal(configurations_.running(), name)) return answer(*refusal);
  if (!children_.is_needed(ChildKind::vrrp)) return answer({409, untracked_script_text(name)});
  commands_.submit(ChildKind::vrrp, command_channel(ChildKind::vrrp), {request.target, name, {}, request.process},
                   answer);
}

void OperatorApi::execute(ChildKind kind, ControlCommand command, ReplyCallback answer) {
  commands_.submit(kind, command_channel(kind), std::move(command),
                   [this, answer = std::move(answer)](const CommandReply &reply) {
                     status_service_.pass_on({ReportKind::outdated});
                     override_store_.when_written([answer, reply](bool written) {
                       auto result = reply;
                       if (!written && result.status == 200) result.status = status_not_saved;
                       answer(result);
                     });
                   });
}

void OperatorApi::on_reload_begin() {
  reloads_.read_at = base::Moment{};
  waiting_ = std::exchange(waiting_for_next_, {});
  status_service_.restore_socket();
  control_service_.restore_socket();
}

void OperatorApi::on_reload_end(const ReloadResult &result, std::size_t skipped_errors) {
  reload_delayed_by_.reset();
  reloads_.ok = result.taken;
  reloads_.skipped_errors = skipped_errors;
  reloads_.at = base::Moment{};
  if (result.taken) {
    reloads_.succeeded_at = reloads_.read_at;
    files_.reset();
  }
  add_event(EventKind::reload, {}, result.taken ? "reloaded" : "refused: " + result.cause);
  status_service_.pass_on({ReportKind::outdated});
  for (const auto &done : std::exchange(waiting_, {})) done(result);
}

void OperatorApi::command_children(std::string_view path) {
  for (const auto kind : {ChildKind::vrrp, ChildKind::checkers})
    commands_.submit(kind, command_channel(kind), {std::string{path}, {}, {}}, [](const CommandReply &) {});
}

void OperatorApi::on_undo(const std::string &text) {
  files_.reset();
  add_event(EventKind::reload, {}, text);
  status_service_.pass_on({ReportKind::outdated});
}

void OperatorApi::add_event(EventKind kind, const std::string &name, const std::string &text) {
  events_.add({.at = base::Clock::now(), .kind = kind, .name = name, .text = text});
  on_new_events();
}

/// The runs of a restart loop are not stored, because they would soon displace the events that tell how it began.
/// A run that has held a VIP is stored all the same.
void OperatorApi::on_new_events() {
  if (!unready_starts_.problem(base::Clock::now()) || has_been_master()) event_store_.on_change();
  send_new_events();
}

/// A run that takes over from a master has no event that leads to MASTER, but one that leaves it.
bool OperatorApi::has_been_master() const {
  return std::ranges::any_of(events_.after(last_earlier_event_), [](const EventRecord &event) {
    return event.from == vrrp::State::master || event.to == vrrp::State::master;
  });
}

void OperatorApi::pass_on_events(Child &child) {
  const auto known = std::exchange(passed_on_[child.kind()], events_.last());
  child.channel()->send({.kind = ControlMessage::Kind::event_history, .body = events_.lines_after(known)});
}

void OperatorApi::await_events(EventHistory::Id after) {
  awaited_after_ = after;
  send_new_events();
}

/// Sends all new events at once, and no more until the status process asks again.
void OperatorApi::send_new_events() {
  if (!awaited_after_) return;
  const auto known = std::exchange(resends_events_, false) ? 0 : *awaited_after_;
  if (events_.last() <= known) return;
  awaited_after_.reset();
  status_service_.pass_on({.kind = ReportKind::events, .body = events_.lines_after(known)});
}

}  // namespace sempervivum::daemon
