/// Decides whether `keepalivedctl try SCRIPT` names a script that may run. Only the parent knows why one may not.
#pragma once

#include <optional>
#include <string>

#include "daemon/config/configuration.hpp"
#include "daemon/ipc/command.hpp"

namespace sempervivum::daemon {

/// Returns the reply for a name that is unknown, or whose script is missing, insecure or has an unknown user.
std::optional<CommandReply> trial_refusal(const Configuration &running, const std::string &name);

}  // namespace sempervivum::daemon
