/// Converts the requests of `failover` and `maintenance` (api/control_records.hpp) to vrrp::OperatorCommand, and the
/// outcomes to the reply.
///
/// Without `names` a command applies to all instances. Unknown keys are refused, because a typo such as
/// `{"name":"VI_1"}` would otherwise fail over every instance.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "daemon/ipc/command.hpp"
#include "vrrp/driver/command_executor.hpp"

namespace sempervivum::daemon {

/// Parses the command, or returns an error message.
std::expected<vrrp::OperatorCommand, std::string> parse_vrrp_command(const ControlCommand &command);

/// Returns a VrrpReply, with the status 409 unless the command is done for every instance.
CommandReply to_reply(const std::vector<vrrp::Outcome> &outcomes);

}  // namespace sempervivum::daemon
