/// The process that answers operators over status.sock.
///
/// It is what strangers' bytes reach: a program of its own start, so that nothing of the
/// parent's memory is in it, as nobody and without capabilities (parent/status_service.hpp).
/// It begins with the first question and ends when nobody has asked for a minute, or with
/// the parent.
#pragma once

#include <span>

namespace sempervivum::daemon {

/// Its argv[0]; behind it stand two descriptors: the socket that listens, and the line to the parent.
/// The name lacks "keepalived", so that monitoring which counts processes by that name is not misled.
inline constexpr const char *status_server_name = "vrrp_status";

bool is_status_server(std::span<char *const> argv);
/// Returns the exit status.
int run_status_server(std::span<char *const> argv);

}  // namespace sempervivum::daemon
