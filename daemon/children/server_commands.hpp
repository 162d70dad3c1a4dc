/// Overrides of real servers: the request POST /v1/server and its reply (api/control_records.hpp), and the file that
/// stores them.
#pragma once

#include <expected>
#include <string>

#include "base/system_error.hpp"
#include "checkers/plan/server_choice.hpp"
#include "checkers/service/server_overrides.hpp"
#include "checkers/service/status.hpp"
#include "daemon/ipc/command.hpp"

namespace sempervivum::daemon {

struct ServerCommand {
  checkers::RealServerOverride entry;
  bool forced = false;
};

/// Parses the request, or returns an error message.
std::expected<ServerCommand, std::string> parse_server_command(const ControlCommand &command, double now);

CommandReply server_reply(const checkers::Status &status, const checkers::ServerIndex &location, bool changed);

/// Stores the overrides of real servers for the next checker process. The file is in /run, so a reboot clears it.
///
/// Thread: that of the io_context. The file is small and on a memory file system, so access does not block.
class ServerOverridesFile {
 public:
  ServerOverridesFile() = default;
  explicit ServerOverridesFile(std::string path) : path_{std::move(path)} {}

  base::SystemResult<checkers::RealServerOverrides> read();
  /// Writes the file only if the overrides have changed, and removes it if there are none.
  base::SystemResult<void> write(const checkers::RealServerOverrides &overrides);

 private:
  std::string path_;
  std::string text_;
};

}  // namespace sempervivum::daemon
