/// A node's part in the commands with --hosts.
#pragma once

#include "daemon/ctl/common/invocation.hpp"

namespace sempervivum::ctl {

/// Reads a NodeRequest (request.hpp) from standard input, prints the reply, and returns the exit status.
int answer_node_request(const Invocation &invocation);

}  // namespace sempervivum::ctl
