#include "daemon/parent/control_service.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <utility>

#include "daemon/api/json.hpp"
#include "daemon/log/messages.hpp"
#include "parser/output/json.hpp"

namespace sempervivum::daemon {
namespace {

/// The timeout is long because a reload may wait for disks, name services and an earlier reload.
constexpr HttpLimits limits{.connections = 8, .per_user = 8, .time = std::chrono::minutes{10}};

/// After this a command goes on with uids in place of names.
constexpr std::chrono::milliseconds user_lookup_timeout{500};
constexpr std::string_view reload_path = "/v1/reload";

/// A command that a child process executes.
struct CommandRoute {
  std::string_view path;
  /// The command's name in the log.
  std::string_view name;
  ChildKind kind;
};
constexpr std::array command_routes{
    CommandRoute{"/v1/failover", "Failover", ChildKind::vrrp},
    CommandRoute{"/v1/maintenance", "Maintenance", ChildKind::vrrp},
    CommandRoute{"/v1/server", "Server", ChildKind::checkers},
};

/// Returns the command as it was typed, so that the log tells opposite commands apart: "Maintenance off".
std::string command_name(const CommandRoute &route, const HttpRequest &request) {
  const auto value = read_json(request.body);
  const auto &body = as_object(value);
  std::string name{route.name};
  if (const auto on = get_bool(body, "on")) name += *on ? " on" : " off";
  if (const auto state = get_string(body, "state"); !state.empty()) name += fmt::format(" {}", state);
  for (const auto *key : {"back", "force"})
    if (get_bool(body, key).value_or(false)) name += fmt::format(" --{}", key);
  return name;
}

/// Returns the login uid of a process, which sudo and su do not change, or "none".
std::string login_of(pid_t process) {
  std::ifstream file{fmt::format("/proc/{}/loginuid", process)};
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
  return login == "none" || login == user ? user : fmt::format("{} (login {})", user, login);
}

/// Needs no file.
std::string root_or_number(const std::string &user) { return user == "0" ? "root" : user; }

}  // namespace

ReloadRule reload_rule(const HttpRequest &request) {
  const auto body = read_json(request.body);
  return get_bool(as_object(body), "force").value_or(false) ? ReloadRule::tolerant : ReloadRule::strict;
}

HttpAnswer to_http(const CommandReply &reply) {
  return {reply.status, reply.body, reply.body.starts_with('{') ? "application/json" : "text/plain; charset=utf-8"};
}

std::string to_json(const ReloadResult &result) {
  parser::JsonWriter json;
  json.begin_object().key("ok").boolean(result.taken).key("problems").begin_array();
  for (const auto &line : result.problems) json.string(line);
  json.end_array().end_object();
  return json.take() + "\n";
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
    take(request, std::move(respond));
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

void ControlService::take(const HttpRequest &request, HttpServer::Respond respond) {
  const auto other = others_.find(request.target);
  if (request.method == "POST" && other != others_.end()) {
    if (!other->second.name.empty())
      log_.info(messages::command_received, other->second.name, request.user, login_of(request.process),
                request.process);
    return other->second.handler(request, std::move(respond));
  }
  const auto *route = std::ranges::find(command_routes, request.target, &CommandRoute::path);
  const bool reloads = request.target == reload_path;
  if (!reloads && route == command_routes.end()) return respond({404, "there is no such order\n"});
  if (request.method != "POST") return respond(method_not_allowed("POST"));
  log_.info(messages::command_received, reloads ? std::string{"Reload"} : command_name(*route, request), request.user,
            login_of(request.process), request.process);
  if (!reloads)
    return name_client(request, [this, route, request, respond](std::string client) {
      execute_(route->kind, {request.target, request.body, std::move(client), request.process, request.ssh_logins},
               [respond](const CommandReply &answer) { respond(to_http(answer)); });
    });
  reload_(reload_rule(request), [respond = std::move(respond)](const ReloadResult &result) {
    respond({result.taken ? 200U : 409U, to_json(result), "application/json"});
  });
}

}  // namespace sempervivum::daemon
