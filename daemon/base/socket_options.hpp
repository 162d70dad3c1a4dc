/// What sockets of any kind are told alike (socket(7)).
#pragma once

#include <linux/filter.h>

#include <cstddef>
#include <span>

#include "base/expected.hpp"
#include "base/fd.hpp"

namespace sempervivum::base {

/// How much may wait to be read, in bytes. More than the system's limit needs
/// CAP_NET_ADMIN; without it that limit has to do.
void set_receive_buffer(Fd socket, std::size_t bytes);
/// Sets how long a datagram that is sent may be. The system's limit applies in the same way.
void set_send_buffer(Fd socket, std::size_t bytes);

/// Has the kernel ask `program` (classic BPF, see packet(7)) of every packet from now on.
/// `action` is what a failure is said to be of.
SystemResult<void> attach_filter(Fd socket, std::span<const sock_filter> program, const char *action);

}  // namespace sempervivum::base
