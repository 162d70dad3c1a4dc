/// The parent's side of control.sock: what root has the daemon do, and how that ended.
///
/// The socket is root's alone, so the parent answers itself. Each order is logged with who
/// gave it.
///
/// Thread: that of the io_context.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/log.hpp"
#include "daemon/api/http_server.hpp"
#include "daemon/api/listen.hpp"
#include "daemon/config/configuration.hpp"
#include "daemon/ipc/order.hpp"
#include "daemon/options/child.hpp"

namespace sempervivum::daemon {

struct ReloadResult {
  /// Whether the new configuration runs.
  bool taken = false;
  /// Warnings and errors, as the log has them.
  std::vector<std::string> problems;
};

class ControlService {
 public:
  using Reloaded = std::function<void(const ReloadResult &)>;
  /// Begins a reload, or queues one behind that under way, and calls back when it is over.
  using Reload = std::function<void(ReloadRule, Reloaded)>;

  /// Has the process that it concerns carry an order out.
  using Obey = std::function<void(ChildKind kind, ControlOrder order, AnswerTo answer)>;

  ControlService(boost::asio::io_context &io, base::Log log, Reload reload, Obey obey);

  /// What else can be had, by its path; `name` is for the log, which has no question that changes nothing (empty).
  void serve(std::string path, std::string name, HttpServer::Handler handler) {
    others_[std::move(path)] = {std::move(name), std::move(handler)};
  }
  /// What cannot be is logged, and the daemon does without.
  void open(const SocketPlace &place);

 private:
  void take(const HttpRequest &request, HttpServer::Respond respond);

  boost::asio::io_context &io_;
  base::Log log_;
  Reload reload_;
  Obey obey_;
  struct Other {
    std::string name;
    HttpServer::Handler handler;
  };
  std::map<std::string, Other> others_;
  SocketFile file_;
  std::optional<HttpServer> server_;
};

/// The rule that a request for a reload or a dry run asks for: tolerant with {"force":true}.
ReloadRule reload_rule(const HttpRequest &request);

/// {"ok":true,"problems":[]}
std::string to_json(const ReloadResult &result);

}  // namespace sempervivum::daemon
