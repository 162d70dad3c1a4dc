#include "daemon/children/server_commands.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <fstream>
#include <iterator>
#include <utility>

#include "base/whole_file.hpp"
#include "daemon/api/json.hpp"
#include "parser/output/json.hpp"

namespace sempervivum::daemon {

base::Expected<ServerRequest, std::string> server_request(const ControlCommand &command, double now) {
  const auto value = read_json(command.body);
  const auto &body = as_object(value);
  const auto word = get_string(body, "state");
  const auto state = checkers::admin_state(word);
  if (!state) return base::unexpected(fmt::format("a server can be ready, drain or off, not '{}'", word));
  const auto service = get_string(body, "service");
  const auto server = get_string(body, "server");
  if (service.empty() || server.empty()) return base::unexpected(std::string{"'service' and 'server' are required"});
  if (get_number(body, "until").value_or(now) < now)
    return base::unexpected(std::string{"the command expired before it was received"});
  return ServerRequest{{std::string{service}, std::string{server}, *state, command.by, now},
                       get_bool(body, "force").value_or(false)};
}

std::string server_reply(const checkers::Status &status, const checkers::ServerPlace &place, bool changed) {
  const auto &plan = status.plan->services[place.service];
  const auto &server = status.services[place.service].servers[place.server];
  const auto state = server.admin_override ? server.admin_override->state : checkers::AdminState::ready;
  parser::JsonWriter json;
  json.begin_object().member("service", plan.name).member("server", plan.servers[place.server].name());
  json.member("state", checkers::to_word(state)).key("changed").boolean(changed);
  if (server.admin_override)
    json.member("by", server.admin_override->by).key("at").raw(fmt::format("{:.3f}", server.admin_override->at));
  json.end_object();
  return json.take() + "\n";
}

checkers::RealServerOverrides ServerOverridesFile::read() {
  std::ifstream file{path_};
  text_.assign(std::istreambuf_iterator<char>{file}, {});
  return checkers::RealServerOverrides{text_};
}

// The file is replaced atomically, so a process that starts meanwhile reads either the old or the new one.
base::SystemResult<void> ServerOverridesFile::write(const checkers::RealServerOverrides &overrides) {
  auto text = overrides.text();
  if (text == text_) return {};
  if (text.empty() && unlink(path_.c_str()) != 0 && errno != ENOENT)
    return base::unexpected(base::SystemError{errno, "remove " + path_});
  if (!text.empty())
    if (auto written = base::replace_file(path_, text); !written) return written;
  text_ = std::move(text);
  return {};
}

}  // namespace sempervivum::daemon
