#include "daemon/children/vrrp_commands.hpp"

#include <algorithm>
#include <optional>
#include <string_view>

#include "base/format.hpp"
#include "daemon/api/control_records.hpp"

namespace sempervivum::daemon {
namespace {

using vrrp::OperatorCommand;

/// Refuses unknown keys, null, and values of another type.
template <class Request>
std::expected<Request, std::string> read_strictly(const ControlCommand &command) {
  Request request;
  if (command.body.empty()) return request;
  const auto body = read_json(command.body);
  if (!body.is_object()) return std::unexpected(std::string{"the request body must be a JSON object"});
  for (const auto &given : body.get_object()) {
    const std::string_view key{given.key().data(), given.key().size()};
    std::optional<bool> fits;
    base::for_each_member(request, [&](std::string_view name, auto &member) {
      if (name == key) fits = !given.value().is_null() && record::read(given.value(), member);
    });
    if (!fits) return std::unexpected(base::format("{} does not accept the key '{}'", command.path, key));
    if (!*fits) return std::unexpected(base::format("'{}' cannot be {}", key, boost::json::serialize(given.value())));
  }
  return request;
}

std::expected<OperatorCommand, std::string> parse_failover(const ControlCommand &command) {
  const auto request = read_strictly<FailoverRequest>(command);
  if (!request) return std::unexpected(request.error());
  return OperatorCommand{.kind = request->back ? OperatorCommand::Kind::back : OperatorCommand::Kind::failover,
                         .names = request->names,
                         .forced = request->force};
}

std::expected<OperatorCommand, std::string> parse_maintenance(const ControlCommand &command) {
  const auto request = read_strictly<MaintenanceRequest>(command);
  if (!request) return std::unexpected(request.error());
  if (!request->on) return std::unexpected(std::string{"'on' is missing"});
  return OperatorCommand{
      .kind = *request->on ? OperatorCommand::Kind::maintenance : OperatorCommand::Kind::end_maintenance,
      .names = request->names,
      .forced = request->force,
      .until = request->until.value_or(0)};
}

InstanceResult instance_result(const vrrp::Outcome &outcome) {
  InstanceResult result{.instance = outcome.instance, .done = outcome.done, .text = outcome.text};
  if (outcome.no_successor) result.no_successor = true;
  if (outcome.ended) result.reset = outcome.ended->reset;
  if (outcome.ended && outcome.ended->not_reset > 0) result.not_reset = outcome.ended->not_reset;
  if (outcome.yields_to_standby)
    result.warning =
        "the role check says that this node is the primary, and its weight lets the VIPs go to a standby; unless "
        "notify_master promotes that node, change the primary in the database";
  return result;
}

}  // namespace

std::expected<OperatorCommand, std::string> parse_vrrp_command(const ControlCommand &command) {
  auto parsed = command.path == maintenance_path ? parse_maintenance(command) : parse_failover(command);
  if (!parsed) return parsed;
  parsed->by = command.by;
  parsed->logins = vrrp::parse_ssh_logins(command.ssh_logins);
  return parsed;
}

CommandReply to_reply(const std::vector<vrrp::Outcome> &outcomes) {
  VrrpReply reply{.ok = std::ranges::all_of(outcomes, &vrrp::Outcome::done)};
  for (const auto &outcome : outcomes) reply.outcomes.push_back(instance_result(outcome));
  return json_reply(reply_body(reply), reply.ok ? 200U : 409U);
}

}  // namespace sempervivum::daemon
