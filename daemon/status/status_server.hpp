/// The status process, which serves queries on status.sock.
///
/// It parses untrusted input. So it is started by exec, which leaves none of the parent's memory in it, and runs as
/// an unprivileged user without capabilities (parent/status_service.hpp). It starts with the first connection, and
/// exits after a minute without requests or when the parent exits.
#pragma once

#include <span>

namespace sempervivum::daemon {

/// The argv[0] of the process. Its arguments are two descriptors: the listening socket and the socket to the parent.
/// The name lacks "keepalived", so that monitoring which counts processes by that name is not misled.
inline constexpr const char *status_server_name = "vrrp_status";

bool is_status_server(std::span<char *const> argv);
/// Returns the exit status.
int run_status_server(std::span<char *const> argv);

}  // namespace sempervivum::daemon
