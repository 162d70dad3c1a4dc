/// Serves control.sock, on which root sends commands to the daemon.
///
/// Only root can connect, so the parent serves the socket itself. Each command is logged with the user who sent it.
///
/// Thread: that of the io_context.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/log.hpp"
#include "daemon/api/http_server.hpp"
#include "daemon/config/configuration.hpp"
#include "daemon/ipc/command.hpp"
#include "daemon/ipc/side_process.hpp"
#include "daemon/options/child.hpp"
#include "daemon/parent/socket_opener.hpp"

namespace sempervivum::daemon {

struct ReloadResult {
  /// The new configuration is running.
  bool taken = false;
  /// The warnings and errors that were logged during the reload.
  std::vector<std::string> problems;
  /// Why it is not running. Unlike the problems, this does not quote the configuration.
  std::string cause;
};

class ControlService {
 public:
  using Reloaded = std::function<void(const ReloadResult &)>;
  /// Starts a reload, or queues it behind the current one, and calls back when it has finished.
  using Reload = std::function<void(ReloadRule, Reloaded)>;

  /// Forwards a command to the child that executes it.
  using Execute = std::function<void(ChildKind kind, ControlCommand command, ReplyCallback answer)>;

  ControlService(boost::asio::io_context &io, base::Log log, Reload reload, Execute execute);

  /// Registers a handler for another path. Requests are logged under `name`; leave it empty for those that change
  /// nothing.
  void serve(std::string path, std::string name, HttpServer::Handler handler) {
    others_[std::move(path)] = {std::move(name), std::move(handler)};
  }
  void open(const SocketSpec &spec) { opener_.open(spec); }
  void restore_socket() { opener_.restore(); }

 private:
  void on_opened(base::UniqueFd listener);
  void on_request(const HttpRequest &request, HttpServer::Respond respond);
  void name_client(const HttpRequest &request, const std::function<void(std::string name)> &done);

  boost::asio::io_context &io_;
  base::Log log_;
  Reload reload_;
  Execute execute_;
  struct Other {
    std::string name;
    HttpServer::Handler handler;
  };
  std::map<std::string, Other> others_;
  /// The side processes that look up a client's name, by a running number.
  std::map<unsigned, std::unique_ptr<SideProcess>> lookups_;
  unsigned last_lookup_ = 0;
  SocketOpener opener_;
  std::optional<HttpServer> server_;
};

/// Returns the rule for a reload or dry run request, which is tolerant with `force`.
ReloadRule reload_rule(bool force);

HttpAnswer to_http(const CommandReply &reply);

}  // namespace sempervivum::daemon
