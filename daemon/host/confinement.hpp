/// Confines a process that parses what another host sends.
///
/// A confined process can compute, and use the descriptors that it has or is given. It can open no file and no socket,
/// connect nowhere, start no program and signal nobody. A forbidden call fails with EPERM, so that a library which
/// tries a new call kills nothing.
#pragma once

#include "base/system_error.hpp"

namespace sempervivum::daemon {

#ifdef __SANITIZE_ADDRESS__
inline constexpr bool has_sanitizers = true;
#elif defined(__has_feature)
inline constexpr bool has_sanitizers = __has_feature(address_sanitizer);
#else
inline constexpr bool has_sanitizers = false;
#endif

/// The parts of the confinement that depend on the host.
struct Confinement {
  /// The process may not change its user, as in a container with few capabilities.
  bool is_root = false;
  /// False if the kernel or the architecture has no seccomp filter.
  bool has_filter = false;
};

/// Changes from root to the unprivileged account (account.hpp), drops all capabilities, forbids tracing, and sets
/// no_new_privs and a seccomp filter. Call it from the only thread, once the libraries have opened their files.
base::SystemResult<Confinement> confine();

/// Flushes the streams and exits. It runs no exit handlers, because those of libraries may need forbidden calls.
[[noreturn]] void exit_confined(int status);

}  // namespace sempervivum::daemon
