#include "daemon/children/server_commands.hpp"

#include <unistd.h>

#include <cerrno>
#include <utility>

#include "base/format.hpp"
#include "base/wall_time.hpp"
#include "base/whole_file.hpp"
#include "daemon/api/control_records.hpp"

namespace sempervivum::daemon {

std::expected<ServerCommand, std::string> parse_server_command(const ControlCommand &command, double now) {
  const auto request = read_request<ServerRequest>(command.body);
  const auto state = checkers::admin_state(request.state);
  if (!state) return std::unexpected(base::format("a server can be ready, drain or off, not '{}'", request.state));
  if (request.service.empty() || request.server.empty())
    return std::unexpected(std::string{"'service' and 'server' are required"});
  if (request.until.value_or(now) < now)
    return std::unexpected(std::string{"the command expired before it was received"});
  return ServerCommand{{request.service, request.server, *state, command.by, now}, request.force};
}

CommandReply server_reply(const checkers::Status &status, const checkers::ServerIndex &location, bool changed) {
  const auto &plan = status.plan->services[location.service];
  const auto &server = status.services[location.service].servers[location.server];
  const auto state = server.admin_override ? server.admin_override->state : checkers::AdminState::ready;
  ServerReply reply{.service = plan.name,
                    .server = plan.servers[location.server].name(),
                    .state = std::string{checkers::to_string(state)},
                    .changed = changed};
  if (server.admin_override) {
    reply.by = server.admin_override->by;
    reply.at = base::rounded(server.admin_override->at);
  }
  return json_reply(reply_body(reply));
}

base::SystemResult<checkers::RealServerOverrides> ServerOverridesFile::read() {
  auto text = base::read_optional_file(path_);
  if (!text) return std::unexpected(text.error());
  text_ = std::move(*text);
  return checkers::RealServerOverrides{text_};
}

// The file is replaced atomically, so a process that starts meanwhile reads either the old or the new one.
base::SystemResult<void> ServerOverridesFile::write(const checkers::RealServerOverrides &overrides) {
  auto text = overrides.text();
  if (text == text_) return {};
  auto written = text.empty() ? base::remove_file(path_)
                              : base::replace_file(path_, text, {.mode = base::owner_only, .sync = true});
  if (written) text_ = std::move(text);
  return written;
}

}  // namespace sempervivum::daemon
