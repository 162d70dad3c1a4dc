#include <signal.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>
#include <thread>
#include <utility>
#include <vector>

#include "base/format.hpp"
#include "base/problem.hpp"
#include "base/process_identity.hpp"
#include "base/system_error.hpp"
#include "daemon/api/control_records.hpp"
#include "daemon/api/fixed_texts.hpp"
#include "daemon/ctl/common/client.hpp"
#include "daemon/ctl/common/output_file.hpp"
#include "daemon/ctl/control/actions.hpp"
#include "daemon/ctl/control/reload_preview.hpp"
#include "daemon/ctl/control/reload_remarks.hpp"

namespace sempervivum::ctl {
namespace {

/// Several times the daemon's own timeout for disks and name services.
constexpr std::chrono::minutes reload_timeout{10};

/// The liveness probe waits longer under a service manager, which has its own timeout and does not retry a reload.
constexpr std::chrono::seconds service_probe_timeout{30};

/// Sends SIGHUP to an older daemon or one without a socket. The result of the reload is then not known.
int signal_instead(pid_t process) {
  if (!base::is_keepalived(process)) return fail_with(exit_no_answer, not_running);
  if (kill(process, SIGHUP) != 0)
    return fail_with(exit_no, base::format("cannot signal process {}: {}", process, base::errno_text(errno)));
  print(base::format("sent SIGHUP to keepalived ({}); its log has the result of the reload\n", process));
  return exit_yes;
}

/// The dry run before a reload only explains the result, so it is not worth a long wait.
constexpr std::chrono::seconds explanation_timeout{10};
/// The longest wait for the first results of new and changed checks.
constexpr std::chrono::seconds first_result_timeout{5};
constexpr std::chrono::milliseconds result_poll_pause{100};

Reply request_preview(const std::string &socket, bool force) {
  return send_after_probe({.socket = socket,
                           .target = std::string{daemon::dry_run_path},
                           .method = "POST",
                           .limit = explanation_timeout,
                           .body = daemon::request_body(daemon::DryRunRequest{.force = force})});
}

std::optional<daemon::StatusPage> read_page(const std::string &socket) {
  return status_page_in(request_status(status_socket(socket)));
}

/// What is known before the reload. Under a service manager it is empty, because the reload must not be slower there.
struct Expectation {
  std::optional<daemon::ReloadPreview> preview{};
  std::optional<daemon::StatusPage> page{};
};

/// The last of the daemon's `problems` is the reason. A service manager gets them as they were logged.
void print_refusal(std::vector<std::string> problems, const daemon::ReloadPreview &preview) {
  if (!problems.empty() && !service_pid()) {
    if (preview.why == problems.back() && !preview.findings.empty()) {
      print_error(preview.findings);
      problems.erase(problems.begin(), problems.end() - 1);
    }
    if (auto &why = problems.back(); why.starts_with(daemon::reload_refusal_prefix))
      why.erase(0, daemon::reload_refusal_prefix.size());
  }
  for (const auto &problem : problems) print_error(problem + "\n");
  if (!std::ranges::contains(problems, daemon::reload_cancelled_line))
    print_error("refused: the configuration that ran before still runs\n");
}

/// What the status shows after the reload. It is empty if the status cannot be read.
struct Observation {
  std::optional<ReloadOutcome> outcome{};
  std::vector<std::string> ignored_files{};
};

Observation await_first_results(const Expectation &expected, const std::string &socket) {
  if (!expected.page) return {};
  const PlannedReload planned{*expected.page, expected.preview.value_or(daemon::ReloadPreview{})};
  const auto checks = planned.preview.checks.value_or(daemon::ChangedChecks{});
  const auto began = base::Clock::now();
  for (;; std::this_thread::sleep_for(result_poll_pause)) {
    const auto page = read_page(socket);
    if (!page) return {};
    const auto elapsed = base::Clock::now() - began;
    auto outcome = evaluate_reload(planned, checks, *page, elapsed);
    if (outcome.has_first_results() || elapsed + result_poll_pause >= first_result_timeout)
      return {std::move(outcome), ignored_file_warnings(*page)};
  }
}

/// Standard output has only "reloaded", because scripts compare it.
void print_success(const daemon::ReloadReply &result, const Expectation &expected, const std::string &socket) {
  for (const auto &problem : result.problems) print_error(problem + "\n");
  print("reloaded\n");
  if (service_pid()) return;
  std::fflush(stdout);
  print_error(advert_remarks(expected.preview));
  const auto seen = await_first_results(expected, socket);
  print_error(warning_lines(seen.ignored_files));
  print_error(outcome_remarks(expected.preview.value_or(daemon::ReloadPreview{}), seen.outcome));
}

void print_success_as_json(const daemon::ReloadReply &result, const Expectation &expected, const std::string &socket) {
  const auto seen = await_first_results(expected, socket);
  ReloadSummary summary{result};
  if (expected.preview) summary.changed_adverts = changed_adverts(*expected.preview);
  if (seen.outcome) {
    summary.checks = seen.outcome->checks;
    summary.critical = seen.outcome->critical;
    summary.ignored_files = seen.ignored_files;
  }
  print(daemon::reply_body(summary));
}

int print_result(const Invocation &invocation, const Reply &reply, const Expectation &expected,
                 const std::string &socket) {
  const auto result = record::from_json<daemon::ReloadReply>(reply.body);
  if (!result) return fail_with(exit_no, reply.body);
  const bool is_text = invocation.format == Format::text;
  if (!result->ok) {
    if (is_text)
      print_refusal(result->problems, expected.preview.value_or(daemon::ReloadPreview{}));
    else
      print(reply.body);
    return exit_no;
  }
  if (is_text)
    print_success(*result, expected, socket);
  else
    print_success_as_json(*result, expected, socket);
  return exit_yes;
}

/// Longer than the daemon's timeout for disks and name services.
constexpr std::chrono::seconds dry_run_timeout{35};

/// Returns FILE as an absolute path, because the daemon has another working directory.
std::string absolute_file_argument(const Invocation &invocation) {
  if (invocation.arguments.empty()) return {};
  std::error_code none;
  return std::filesystem::absolute(invocation.arguments.front(), none).string();
}

/// `reload --dry-run [FILE]`.
int dry_run(const Invocation &invocation) {
  for (const auto &file : invocation.arguments)
    if (file == "-" || is_stream(file))
      return fail_with(
          exit_usage,
          base::format("the daemon reads FILE itself, and cannot see {}: save the text in a file, and name that",
                       file));
  const daemon::DryRunRequest request{.file = absolute_file_argument(invocation), .force = invocation.force};
  const auto reply = send_command(
      {.path = daemon::dry_run_path, .body = daemon::request_body(request), .limit = dry_run_timeout}, invocation);
  if (!reply) return reply.error();
  daemon::ReloadPreview preview;
  record::read(*reply, preview);
  const auto status = preview.ok ? exit_yes : exit_no;
  const auto page = (preview.ok ? read_page(invocation.socket) : std::nullopt).value_or(daemon::StatusPage{});
  const bool is_amended = add_restored_services(preview, page);
  if (invocation.format != Format::text) {
    if (is_amended)
      print(record::to_json(preview));
    else
      print_json(*reply);
    return status;
  }
  print_error(preview.findings);
  if (!preview.ok) return fail_with(status, preview.why);
  if (invocation.arguments.empty()) print_error(warning_lines(ignored_file_warnings(page)));
  print(preview_text(preview, page));
  return status;
}

/// The control socket of the service's daemon, whatever -p, `instance` or `net_namespace` it has.
std::string socket_of_service(pid_t service) {
  for (const auto &one : running_daemons())
    if (one.pid == service) return one.sockets.control;
  return daemon::system_sockets().control;
}

/// Returns the health message if a child process hangs, because a reload would wait for that child. Returns nothing if
/// all processes reply, or if the daemon has no status socket.
std::optional<std::string> hanging_child(const std::string &socket) {
  auto reply = send_request({.socket = status_socket(socket), .target = "/livez"});
  const bool hangs = reply.status == 503 && reply.body.starts_with(to_string(base::HealthLevel::critical));
  return hangs ? std::optional{std::move(reply.body)} : std::nullopt;
}

}  // namespace

int reload(const Invocation &invocation) {
  if (invocation.dry_run) return dry_run(invocation);
  if (!invocation.arguments.empty())
    return fail_with(exit_usage, "reload takes a FILE only with --dry-run; otherwise the daemon reads its own file");
  const auto service = service_pid();
  const auto socket =
      service && invocation.socket.empty() ? socket_of_service(*service) : control_socket(invocation.socket);
  if (const auto why = service || invocation.force ? std::nullopt : hanging_child(socket))
    return fail_with(exit_no_answer, "nothing was reloaded: " + *why);
  Expectation expected;
  if (!service) {
    const auto dry = request_preview(socket, invocation.force);
    if (dry.kind == Reply::Kind::hung) return report_undelivered(dry, socket);
    expected.preview = record::from_json<daemon::ReloadPreview>(dry.body);
    expected.page = read_page(socket);
  }
  daemon::ReloadRequest request{.force = invocation.force};
  if (service) request.service = true;
  const DaemonRequest question{.socket = socket,
                               .target = std::string{daemon::reload_path},
                               .method = "POST",
                               .limit = reload_timeout,
                               .daemon = service.value_or(0),
                               .body = daemon::request_body(request)};
  const auto reply = service ? send_after_probe(question, service_probe_timeout) : send_after_probe(question);
  switch (reply.kind) {
    case Reply::Kind::answered: return print_result(invocation, reply, expected, socket);
    case Reply::Kind::hung:
    case Reply::Kind::forbidden: return report_undelivered(reply, socket);
    case Reply::Kind::timed_out:
      return fail_with(exit_no_answer, "keepalived did not report the result of the reload: see its log");
    case Reply::Kind::no_listener:
    case Reply::Kind::other_daemon: break;
  }
  const auto process = question.daemon != 0 ? question.daemon : daemon_pid_for(socket);
  return process == 0 ? report_undelivered(reply, socket) : signal_instead(process);
}

}  // namespace sempervivum::ctl
