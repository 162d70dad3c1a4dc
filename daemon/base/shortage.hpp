/// Tells a shortage of the host's resources from other errors.
///
/// A shortage says nothing about the subject of the failed call: the file may be good, and the server healthy. It ends
/// without a notification, so the caller keeps what it knows and tries again (retry.hpp).
#pragma once

#include <cerrno>

#include "base/system_error.hpp"

namespace sempervivum::base {

/// Returns whether an errno value means a lack of memory, buffers, descriptors, tasks, watches, locks or disk space.
constexpr bool is_shortage(int code) {
  return code == ENOMEM || code == ENOBUFS || code == EMFILE || code == ENFILE || code == EAGAIN || code == ENOSPC ||
         code == EDQUOT || code == ENOLCK;
}

/// Opens and reads a file and opens a socket, and fails if a shortage prevents that. It is for code that calls
/// libraries such as the name service, which report a shortage as "not found".
SystemResult<void> probe_for_shortage();

}  // namespace sempervivum::base
