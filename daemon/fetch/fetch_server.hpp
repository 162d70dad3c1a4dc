/// The main function of a fetch process, which speaks HTTP and TLS on the sockets that the checker process gives it.
///
/// Its standard input is the channel (fetch_messages.hpp). It confines itself (host/confinement.hpp) before it takes
/// the first socket, and exits when the channel ends. It enforces the timeout of each step of a probe.
#pragma once

#include <span>

#include "daemon/fetch/fetch_messages.hpp"

namespace sempervivum::daemon {

/// The name of the process. `pgrep keepalived` and `killall keepalived` must not find it.
inline constexpr const char *fetch_server_name = "lvs_fetch";

bool is_fetch_server(std::span<char *const> argv);

[[noreturn]] void run_fetch_server(FetchOrigin origin);

}  // namespace sempervivum::daemon
