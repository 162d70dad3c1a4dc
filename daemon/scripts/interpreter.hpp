/// Finds out from its first line whether a script has an interpreter on this host.
#pragma once

#include <string>

#include "daemon/host/system_view.hpp"
#include "parser/check/script_facts.hpp"

namespace sempervivum::daemon {

/// `path` is an executable file. A binary, and a file that cannot be read, have no problem.
parser::InterpreterFacts find_interpreter(const SystemView &system, const std::string &path);

/// Returns whether /bin/sh is known to lack the /dev/tcp and /dev/udp of bash and ksh.
bool shell_lacks_connections(const SystemView &system);

}  // namespace sempervivum::daemon
