#include "daemon/parent/control_service.hpp"

#include <algorithm>
#include <array>
#include <fstream>
#include <utility>

#include "base/format.hpp"
#include "daemon/api/control_records.hpp"
#include "daemon/api/fixed_texts.hpp"
#include "daemon/log/messages.hpp"

namespace sempervivum::daemon {
namespace {

/// The timeout is long because a reload may wait for disks, name services and an earlier reload.
constexpr HttpLimits limits{.connections = 8, .per_user = 8, .time = std::chrono::minutes{10}};

/// After this a command goes on with uids in place of names.
constexpr std::chrono::milliseconds user_lookup_timeout{500};

std::string_view force_flag(bool force) { return force ? " --force" : ""; }

std::string failover_log_name(std::string_view body) {
  const auto request = read_request<FailoverRequest>(body);
  return base::format("Failover{}{}", request.back ? " --back" : "", force_flag(request.force));
}

std::string maintenance_log_name(std::string_view body) {
  const auto request = read_request<MaintenanceRequest>(body);
  std::string name{"Maintenance"};
  if (request.on) name += *request.on ? " on" : " off";
  return base::format("{}{}", name, force_flag(request.force));
}

std::string server_log_name(std::string_view body) {
  const auto request = read_request<ServerRequest>(body);
  return base::format("Server{}{}{}", request.state.empty() ? "" : " ", request.state, force_flag(request.force));
}

/// A command that a child process executes.
struct CommandRoute {
  std::string_view path;
  /// Returns the command as it was typed, so that the log tells opposite commands apart: "Maintenance off".
  std::string (*log_name)(std::string_view body);
  ChildKind kind;
};
constexpr std::array command_routes{
    CommandRoute{failover_path, failover_log_name, ChildKind::vrrp},
    CommandRoute{maintenance_path, maintenance_log_name, ChildKind::vrrp},
    CommandRoute{server_path, server_log_name, ChildKind::checkers},
};

/// Returns the login uid of a process, which sudo and su do not change, or "none".
std::string login_of(pid_t process) {
  std::ifstream file{base::format("/proc/{}/loginuid", process)};
  std::string user;
  constexpr std::string_view unset_loginuid = "4294967295";
  return file >> user && user != unset_loginuid ? user : "none";
}

/// Looks up a uid in /etc/passwd, because a name service could block. Returns the uid if it is not listed.
std::string name_of(const std::string &user) {
  std::ifstream file{"/etc/passwd"};
  for (std::string line; std::getline(file, line);) {
    const auto name_end = line.find(':');
    const auto number = line.find(':', name_end + 1) + 1;
    if (number > 0 && line.substr(number, line.find(':', number) - number) == user) return line.substr(0, name_end);
  }
  return user;
}

/// "root (login anna)"
std::string describe_client(const std::string &user, const std::string &login) {
  return login == "none" || login == user ? user : base::format("{} (login {})", user, login);
}

/// Needs no file.
std::string root_or_number(const std::string &user) { return user == "0" ? "root" : user; }

}  // namespace

ReloadRule reload_rule(bool force) { return force ? ReloadRule::tolerant : ReloadRule::strict; }

HttpAnswer to_http(const CommandReply &reply) {
  return {reply.status, reply.body, reply.is_json ? "application/json" : "text/plain; charset=utf-8"};
}

ControlService::ControlService(boost::asio::io_context &io, base::Log log, Reload reload, Execute execute)
    : io_{io},
      log_{log},
      reload_{std::move(reload)},
      execute_{std::move(execute)},
      opener_{io, log, "Cannot open the control socket, so keepalivedctl can only send signals",
              [this](base::UniqueFd listener) { on_opened(std::move(listener)); }} {}

void ControlService::on_opened(base::UniqueFd listener) {
  server_.emplace(io_, std::move(listener), limits, [this](const HttpRequest &request, HttpServer::Respond respond) {
    on_request(request, std::move(respond));
  });
}

/// /etc/passwd is on a disk, so a side process reads it.
void ControlService::name_client(const HttpRequest &request, const std::function<void(std::string name)> &done) {
  const auto user = std::to_string(request.user);
  const auto login = login_of(request.process);
  const auto by_number = describe_client(root_or_number(user), root_or_number(login));
  if (by_number == "root") return done(by_number);
  const auto number = ++last_lookup_;
  auto begun = SideProcess::begin(
      io_, [&] { return describe_client(name_of(user), name_of(login)); }, user_lookup_timeout,
      [this, number, by_number, done](const std::optional<std::string> &name) {
        lookups_.erase(number);
        done(name.value_or(by_number));
      });
  if (!begun) return done(by_number);
  lookups_.emplace(number, std::move(*begun));
}

void ControlService::on_request(const HttpRequest &request, HttpServer::Respond respond) {
  const auto other = others_.find(request.target);
  if (request.method == "POST" && other != others_.end()) {
    if (!other->second.name.empty())
      log_.info(messages::command_received, other->second.name, request.user, login_of(request.process),
                request.process);
    return other->second.handler(request, std::move(respond));
  }
  const auto *route = std::ranges::find(command_routes, request.target, &CommandRoute::path);
  const bool reloads = request.target == reload_path;
  if (!reloads && route == command_routes.end()) return respond({404, std::string{unknown_path_reply}});
  if (request.method != "POST") return respond(method_not_allowed("POST"));
  log_.info(messages::command_received, reloads ? std::string{"Reload"} : route->log_name(request.body), request.user,
            login_of(request.process), request.process);
  if (!reloads)
    return name_client(request, [this, route, request, respond](std::string client) {
      execute_(route->kind, {request.target, request.body, std::move(client), request.process, request.ssh_logins},
               [respond](const CommandReply &answer) { respond(to_http(answer)); });
    });
  const auto wanted = read_request<ReloadRequest>(request.body);
  const auto rule = wanted.force && wanted.service.value_or(false) ? ReloadRule::service : reload_rule(wanted.force);
  reload_(rule, [respond = std::move(respond)](const ReloadResult &result) {
    respond({result.taken ? 200U : 409U, reply_body(ReloadReply{result.taken, result.problems}), "application/json"});
  });
}

}  // namespace sempervivum::daemon
