#include "daemon/children/vrrp_commands.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "daemon/api/json.hpp"
#include "parser/output/json.hpp"

namespace sempervivum::daemon {
namespace {

namespace json = boost::json;
using vrrp::OperatorCommand;

constexpr std::string_view maintenance_path = "/v1/maintenance";

struct Member {
  std::string_view key;
  /// The command that accepts this key. It is empty if all commands do.
  std::string_view path;
  bool (*is_valid)(const json::value &value);
};

bool is_boolean(const json::value &value) { return value.is_bool(); }
bool is_number(const json::value &value) { return value.is_number(); }
bool is_list_of_names(const json::value &value) {
  return value.is_array() &&
         std::ranges::all_of(value.get_array(), [](const json::value &one) { return one.is_string(); });
}

constexpr std::array members{
    Member{"names", "", is_list_of_names},        Member{"force", "", is_boolean},
    Member{"back", "/v1/failover", is_boolean},   Member{"on", maintenance_path, is_boolean},
    Member{"until", maintenance_path, is_number},
};

/// Returns an error message, or an empty string if the body is valid.
std::string validate_body(const json::object &body, std::string_view path) {
  for (const auto &[key, value] : body) {
    const std::string_view name{key.data(), key.size()};
    const auto *known = std::ranges::find(members, name, &Member::key);
    if (known == members.end() || (!known->path.empty() && known->path != path))
      return fmt::format("{} does not accept the key '{}'", path, name);
    if (!known->is_valid(value)) return fmt::format("'{}' cannot be {}", name, json::serialize(value));
  }
  if (path == maintenance_path && !body.contains("on")) return "'on' is missing";
  return {};
}

}  // namespace

base::Expected<OperatorCommand, std::string> parse_vrrp_command(const ControlCommand &command) {
  const auto value = command.body.empty() ? json::value(json::object{}) : read_json(command.body);
  if (!value.is_object()) return base::unexpected(std::string{"the request body must be a JSON object"});
  const auto &body = value.get_object();
  if (auto error = validate_body(body, command.path); !error.empty()) return base::unexpected(std::move(error));
  using Kind = OperatorCommand::Kind;
  const bool on = get_bool(body, "on").value_or(false);
  const auto move = get_bool(body, "back").value_or(false) ? Kind::back : Kind::failover;
  OperatorCommand read{.kind = command.path != maintenance_path ? move
                               : on                             ? Kind::maintenance
                                                                : Kind::end_maintenance,
                       .names = {},
                       .forced = get_bool(body, "force").value_or(false),
                       .by = command.by,
                       .until = get_number(body, "until").value_or(0),
                       .logins = vrrp::parse_ssh_logins(command.ssh_logins)};
  for (const auto &name : get_array(body, "names")) read.names.emplace_back(name.get_string().c_str());
  return read;
}

CommandReply to_reply(const std::vector<vrrp::Outcome> &outcomes) {
  const bool all = std::ranges::all_of(outcomes, &vrrp::Outcome::done);
  parser::JsonWriter json;
  json.begin_object().key("ok").boolean(all).key("outcomes").begin_array();
  for (const auto &outcome : outcomes) {
    json.begin_object().member("instance", outcome.instance).key("done").boolean(outcome.done);
    json.member("text", outcome.text);
    if (outcome.no_successor) json.key("no_successor").boolean(true);
    if (outcome.ended) json.key("reset").raw(std::to_string(outcome.ended->reset));
    if (outcome.ended && outcome.ended->not_reset > 0)
      json.key("not_reset").raw(std::to_string(outcome.ended->not_reset));
    json.end_object();
  }
  json.end_array().end_object();
  return {all ? 200U : 409U, json.take() + "\n"};
}

}  // namespace sempervivum::daemon
