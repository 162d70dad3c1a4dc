/// Overrides of real servers: the request POST /v1/server, its reply, and the file that stores them.
///
///     {"state":"drain","service":"10.0.0.100:443","server":"10.0.1.13:443","force":false,"until":1797042845}
///
/// `until` is the time at which the client stops waiting. A request that arrives later is refused.
#pragma once

#include <string>

#include "base/expected.hpp"
#include "checkers/plan/server_choice.hpp"
#include "checkers/server_overrides.hpp"
#include "checkers/status.hpp"
#include "daemon/ipc/command.hpp"

namespace sempervivum::daemon {

struct ServerRequest {
  checkers::RealServerOverride entry;
  bool forced = false;
};

/// Parses the request, or returns an error message.
base::Expected<ServerRequest, std::string> server_request(const ControlCommand &command, double now);

/// Returns the reply, such as {"service":"[10.0.0.100]:tcp:443","server":"[10.0.1.13]:tcp:443","state":"drain",
/// "changed":true,"by":"root (login anna)","at":1797042840}
std::string server_reply(const checkers::Status &status, const checkers::ServerPlace &place, bool changed);

/// Stores the overrides of real servers for the next checker process. The file is in /run, so a reboot clears it.
///
/// Thread: that of the io_context. The file is small and on a memory file system, so access does not block.
class ServerOverridesFile {
 public:
  ServerOverridesFile() = default;
  explicit ServerOverridesFile(std::string path) : path_{std::move(path)} {}

  checkers::RealServerOverrides read();
  /// Writes the file only if the overrides have changed, and removes it if there are none.
  base::SystemResult<void> write(const checkers::RealServerOverrides &overrides);

 private:
  std::string path_;
  std::string text_;
};

}  // namespace sempervivum::daemon
