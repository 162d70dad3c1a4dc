#include <fmt/format.h>
#include <signal.h>

#include <boost/json/serialize.hpp>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <optional>
#include <system_error>

#include "base/expected.hpp"
#include "base/process_identity.hpp"
#include "daemon/api/json.hpp"
#include "daemon/ctl/actions.hpp"
#include "daemon/ctl/client.hpp"
#include "daemon/ctl/reload_preview.hpp"

namespace sempervivum::ctl {
namespace {

/// As long as the daemon itself waits for disks and name services, several times over.
constexpr std::chrono::minutes longest_reload{10};

/// A service manager has a time limit of its own, and nobody repeats its reload.
constexpr std::chrono::seconds service_patience{30};

/// An older daemon, or one that has no socket: nobody will tell how it went.
int signal_instead(pid_t process) {
  if (!base::is_keepalived(process)) return give_up(exit_no_answer, not_running);
  if (kill(process, SIGHUP) != 0)
    return give_up(exit_no, fmt::format("cannot signal process {}: {}", process, base::errno_text(errno)));
  print(fmt::format("keepalived ({}) has been told to reload by SIGHUP; its log has the result\n", process));
  return exit_yes;
}

int print_result(const Invocation &invocation, const Reply &reply) {
  const auto value = read_json(reply.body);
  const auto &result = as_object(value);
  const bool taken = truth_of(result, "ok").value_or(false);
  if (result.empty()) return give_up(exit_no, reply.body);
  if (invocation.format != Format::text) return print(reply.body), taken ? exit_yes : exit_no;
  for (const auto &problem : array_of(result, "problems"))
    if (const auto *line = problem.if_string()) complain(fmt::format("{}\n", line->c_str()));
  taken ? print("reloaded\n") : complain("refused: the configuration that ran before still runs\n");
  return taken ? exit_yes : exit_no;
}

/// More than the daemon gives disks and name services.
constexpr std::chrono::seconds longest_preview{35};

/// The daemon stands elsewhere.
std::string whole_path(const Invocation &invocation) {
  if (invocation.arguments.empty()) return {};
  std::error_code none;
  return std::filesystem::absolute(invocation.arguments.front(), none).string();
}

daemon::StatusPage page_now(const Invocation &invocation) {
  const auto reply = ask({.socket = status_socket(invocation.socket), .target = "/v1/status"});
  if (reply.kind != Reply::Kind::answered || reply.status != 200) return {};
  return record::from_json<daemon::StatusPage>(reply.body).value_or(daemon::StatusPage{});
}

/// `reload --dry-run [FILE]`.
int dry_run(const Invocation &invocation) {
  const auto reply = give({.path = "/v1/reload/dry-run",
                           .body = {{"file", whole_path(invocation)}, {"force", invocation.force}},
                           .limit = longest_preview},
                          invocation);
  if (!reply) return reply.error();
  daemon::ReloadPreview preview;
  record::read(*reply, preview);
  const auto status = preview.ok ? exit_yes : exit_no;
  if (invocation.format != Format::text) {
    print_json(*reply);
    return status;
  }
  complain(preview.findings);
  if (!preview.ok) return give_up(status, preview.why);
  print(preview_text(preview, page_now(invocation)));
  return status;
}

/// The control socket of the service's daemon, whatever -p, `instance` or `net_namespace` it has.
std::string socket_of_service(pid_t service) {
  for (const auto &one : running_daemons())
    if (one.pid == service) return one.sockets.control;
  return daemon::usual_sockets().control;
}

/// What `health` says if a child process hangs, for which a reload would wait. Nothing if all answer, or if the daemon
/// has no status socket.
std::optional<std::string> hanging_child(const std::string &socket) {
  auto reply = ask({.socket = status_socket(socket), .target = "/livez"});
  const bool hangs = reply.status == 503 && reply.body.starts_with("CRITICAL");
  return hangs ? std::optional{std::move(reply.body)} : std::nullopt;
}

}  // namespace

int reload(const Invocation &invocation) {
  if (invocation.dry_run) return dry_run(invocation);
  if (!invocation.arguments.empty())
    return give_up(exit_usage, "reload reads the daemon's own file; another one only with --dry-run");
  const auto service = service_pid();
  const auto socket =
      service && invocation.socket.empty() ? socket_of_service(*service) : control_socket(invocation.socket);
  if (const auto why = service ? std::nullopt : hanging_child(socket))
    return give_up(exit_no_answer, "nothing was reloaded: " + *why);
  const Question question{.socket = socket,
                          .target = "/v1/reload",
                          .method = "POST",
                          .limit = longest_reload,
                          .daemon = service.value_or(0),
                          .body = boost::json::serialize(boost::json::object{{"force", invocation.force}})};
  const auto reply = service ? ask_patiently(question, service_patience) : ask_patiently(question);
  switch (reply.kind) {
    case Reply::Kind::answered: return print_result(invocation, reply);
    case Reply::Kind::hung:
    case Reply::Kind::forbidden: return unheard(reply, socket);
    case Reply::Kind::silent: return give_up(exit_no_answer, "keepalived has not said how the reload went");
    case Reply::Kind::nobody:
    case Reply::Kind::stranger: break;
  }
  const auto process = question.daemon != 0 ? question.daemon : daemon_behind(socket);
  return process == 0 ? unheard(reply, socket) : signal_instead(process);
}

}  // namespace sempervivum::ctl
