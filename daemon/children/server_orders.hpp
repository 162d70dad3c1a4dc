/// What operators say of real servers: POST /v1/server and its answer, and the file that remembers it.
///
///     {"state":"drain","service":"10.0.0.100:443","server":"10.0.1.13:443","force":false,"until":1797042845}
///
/// `until`: later nobody waits for it any more, and it does not count.
#pragma once

#include <string>

#include "base/expected.hpp"
#include "checkers/plan/server_choice.hpp"
#include "checkers/server_orders.hpp"
#include "checkers/status.hpp"
#include "daemon/ipc/order.hpp"

namespace sempervivum::daemon {

struct ServerRequest {
  checkers::ServerOrder order;
  bool forced = false;
};

/// Or what is wrong with it.
base::Expected<ServerRequest, std::string> server_request(const ControlOrder &order, double now);

/// {"service":"[10.0.0.100]:tcp:443","server":"[10.0.1.13]:tcp:443","state":"drain","changed":true,
/// "by":"root (login anna)","at":1797042840}
std::string answer_to(const checkers::Status &status, const checkers::ServerPlace &place, bool changed);

/// Where the checkers process keeps what operators have said of real servers, for the next one:
/// in /run, which a reboot empties.
///
/// Thread: the loop's; the file is small and in memory.
class ServerOrdersFile {
 public:
  ServerOrdersFile() = default;
  explicit ServerOrdersFile(std::string path) : path_{std::move(path)} {}

  checkers::ServerOrders read();
  /// Only if it has changed; without orders there is no file.
  base::SystemResult<void> write(const checkers::ServerOrders &orders);

 private:
  std::string path_;
  std::string text_;
};

}  // namespace sempervivum::daemon
