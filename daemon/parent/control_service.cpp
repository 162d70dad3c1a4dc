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

/// A reload may have to wait for disks and name services, and for one before it.
constexpr HttpLimits limits{.connections = 8, .per_user = 8, .time = std::chrono::minutes{10}};

constexpr std::string_view reload_path = "/v1/reload";

/// What child processes do.
struct OrderRoute {
  std::string_view path;
  /// In the log.
  std::string_view name;
  ChildKind kind;
};
constexpr std::array order_routes{
    OrderRoute{"/v1/failover", "Failover", ChildKind::vrrp},
    OrderRoute{"/v1/maintenance", "Maintenance", ChildKind::vrrp},
    OrderRoute{"/v1/server", "Server", ChildKind::checkers},
};

/// Who has logged in, whatever he has become since: what sudo hides.
std::string login_of(pid_t process) {
  std::ifstream file{fmt::format("/proc/{}/loginuid", process)};
  std::string user;
  constexpr std::string_view nobody = "4294967295";
  return file >> user && user != nobody ? user : "none";
}

/// The name of a user by the files of this host: no name service is asked. Else the number.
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
std::string words_for(const HttpRequest &request) {
  const auto login = login_of(request.process);
  const auto user = name_of(std::to_string(request.user));
  return login == "none" || name_of(login) == user ? user : fmt::format("{} (login {})", user, name_of(login));
}

}  // namespace

ReloadRule reload_rule(const HttpRequest &request) {
  const auto body = read_json(request.body);
  return truth_of(as_object(body), "force").value_or(false) ? ReloadRule::tolerant : ReloadRule::strict;
}

std::string to_json(const ReloadResult &result) {
  parser::JsonWriter json;
  json.begin_object().key("ok").boolean(result.taken).key("problems").begin_array();
  for (const auto &line : result.problems) json.string(line);
  json.end_array().end_object();
  return json.take() + "\n";
}

ControlService::ControlService(boost::asio::io_context &io, base::Log log, Reload reload, Obey obey)
    : io_{io}, log_{log}, reload_{std::move(reload)}, obey_{std::move(obey)} {}

void ControlService::open(const SocketPlace &place) {
  if (place.path.empty()) return;
  auto socket = listen_at(place);
  if (!socket) return log_.warning("keepalivedctl can only send this daemon signals: {}", socket.error().message());
  file_ = SocketFile{place.path};
  server_.emplace(io_, std::move(*socket), limits, [this](const HttpRequest &request, HttpServer::Respond respond) {
    take(request, std::move(respond));
  });
}

void ControlService::take(const HttpRequest &request, HttpServer::Respond respond) {
  const auto other = others_.find(request.target);
  if (request.method == "POST" && other != others_.end()) {
    if (!other->second.name.empty())
      log_.info(messages::ordered, other->second.name, request.user, login_of(request.process), request.process);
    return other->second.handler(request, std::move(respond));
  }
  const auto *route = std::ranges::find(order_routes, request.target, &OrderRoute::path);
  const bool reloads = request.target == reload_path;
  if (!reloads && route == order_routes.end()) return respond({404, "there is no such order\n"});
  if (request.method != "POST") return respond(method_not_allowed("POST"));
  log_.info(messages::ordered, reloads ? "Reload" : route->name, request.user, login_of(request.process),
            request.process);
  if (!reloads)
    return obey_(route->kind, {request.target, request.body, words_for(request), request.process},
                 [respond = std::move(respond)](const OrderAnswer &answer) {
                   const bool told = answer.body.starts_with('{');
                   respond({answer.status, answer.body, told ? "application/json" : "text/plain; charset=utf-8"});
                 });
  reload_(reload_rule(request), [respond = std::move(respond)](const ReloadResult &result) {
    respond({result.taken ? 200U : 409U, to_json(result), "application/json"});
  });
}

}  // namespace sempervivum::daemon
