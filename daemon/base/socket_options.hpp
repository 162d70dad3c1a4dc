/// Options that apply to any kind of socket (socket(7)).
#pragma once

#include <linux/filter.h>

#include <cstddef>
#include <span>

#include "base/fd.hpp"
#include "base/system_error.hpp"

namespace sempervivum::base {

/// Sets the size of the receive buffer. Without CAP_NET_ADMIN the size is capped at the system's limit.
void set_receive_buffer(Fd socket, std::size_t bytes);
/// Sets the size of the send buffer, which limits the length of a datagram. The size is capped in the same way.
void set_send_buffer(Fd socket, std::size_t bytes);

/// Attaches a classic BPF filter (see packet(7)) to the socket. `action` names the operation in the error.
SystemResult<void> attach_filter(Fd socket, std::span<const sock_filter> program, const char *action);

}  // namespace sempervivum::base
