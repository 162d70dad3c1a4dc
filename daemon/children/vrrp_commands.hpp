/// Converts the control socket's VRRP commands from JSON to vrrp::OperatorCommand, and their results to JSON.
///
///     POST /v1/failover     {"names":["VI_1"],"force":true} or {"back":true}
///     POST /v1/maintenance  {"on":true,"names":["VI_1"],"force":true,"until":1797565331}
///
/// Without `names` a command applies to all instances. Unknown keys are refused, because a typo such as
/// `{"name":"VI_1"}` would otherwise fail over every instance.
#pragma once

#include "base/expected.hpp"
#include "daemon/ipc/command.hpp"
#include "vrrp/engine/command_runner.hpp"

namespace sempervivum::daemon {

/// Parses the command, or returns an error message.
base::Expected<vrrp::OperatorCommand, std::string> parse_vrrp_command(const ControlCommand &command);

/// {"ok":true,"outcomes":[{"instance":"VI_1","done":true,"text":"...","reset":12}]}
/// The keys "reset" and "no_successor" are present only where they apply.
CommandReply to_reply(const std::vector<vrrp::Outcome> &outcomes);

}  // namespace sempervivum::daemon
