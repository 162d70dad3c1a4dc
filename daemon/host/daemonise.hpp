/// Detaches the daemon from the process that started it.
///
/// The daemon may be started from anywhere, even from a check script of the daemon that it replaces, so it must inherit
/// none of its caller's state.
#pragma once

#include <sys/types.h>

namespace sempervivum::daemon {

inline constexpr mode_t default_umask = 0177;

/// Resets what survives an exec: descriptors above 2, blocked and ignored signals, and interval timers. The signals
/// that the daemon handles stay blocked. Call this before opening anything.
void drop_inherited_state();

/// Points the standard streams at /dev/null.
void detach_streams();

}  // namespace sempervivum::daemon
